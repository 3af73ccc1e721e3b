package io.cusinart.healing;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.console.AtomicSettings;
import io.cusinart.core.console.LiveSetting;
import io.cusinart.core.console.RecordConfigurator;
import io.cusinart.core.health.HealthReports;
import io.cusinart.core.node.NodeControl;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.healing.plan.HealingSettings;
import io.cusinart.healing.plan.HealingSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Self-healing and scaling on one node. Must be started on every worker of the provisioner, after
 * the services that keep data. Closed with the node, if not before. Thread-safe.
 */
public final class SelfHealingCluster implements AutoCloseable {

  /** Name of the service whose command {@code status} returns a {@link HealingStatus} as JSON. */
  public static final String SERVICE = "healing";

  private final HealingAgent agent;
  private final HealingAgents agents;
  private final Reconciler reconciler;
  private final List<Registration> registrations = new CopyOnWriteArrayList<>();

  /** Completes when requests of other nodes may use the reconciler. */
  private final CompletableFuture<Reconciler> started = new CompletableFuture<>();

  SelfHealingCluster(
      KernelServices services,
      NodeControl node,
      NodeProvisioner provisioner,
      Supplier<HealingSettings> settings) {
    var retirement = new RetirementNotice(services.scheduler()::nanoTime);
    this.agent = new HealingAgent(services.membership(), node, retirement);
    var peers = services.peers().register(HealingRequest.PROTOCOL, new RequestHandler());
    this.agents = new HealingAgents(services, agent, peers);
    this.reconciler = new Reconciler(services, agents, provisioner, settings);
    started.complete(reconciler);
    VerbTable verbs =
        VerbTable.refusingWith("healing has no command [%s]; it has %s")
            .withQuery("status", _ -> CommandJson.write(status()));
    registrations.addAll(
        List.of(
            reconciler,
            peers,
            services.membership().onChange(agent.joined()::add),
            services.admin().register(SERVICE, verbs),
            services.addHealthCheck(HealthReports.RETIRING_CHECK, retirement::findIssue),
            services.addHealthCheck(SERVICE, reconciler::findIssue)));
    registrations.add(services.beforeLeaving(this::close));
    reconciler.scheduleCycle(Duration.ofSeconds(1));
  }

  /**
   * Starts self-healing with the settings from this JVM's configuration.
   *
   * @throws RuntimeFailure.Invalid if the node is a client
   * @throws IllegalArgumentException if a setting is invalid, or self-healing was started on this
   *     node before
   */
  public static SelfHealingCluster start(Cusinart node, NodeProvisioner provisioner) {
    return start(node, provisioner, HealingSettings.defaults());
  }

  /** Like {@link #start(Cusinart, NodeProvisioner)}, with these settings. */
  public static SelfHealingCluster start(
      Cusinart node, NodeProvisioner provisioner, HealingSettings settings) {
    if (!node.self().worker()) {
      throw new RuntimeFailure.Invalid(
          "node %s is a client, and only workers heal the cluster; start it on the workers"
              .formatted(node.self().id()));
    }
    var live = new AtomicSettings<>(settings);
    node.configurators()
        .register(new RecordConfigurator<>("Healing", live, List.of(modeSetting())));
    return new SelfHealingCluster(
        node.services(), node.services().service(NodeControl.class), provisioner, live::now);
  }

  private static LiveSetting<HealingSettings> modeSetting() {
    return LiveSetting.<HealingSettings>word(
            "Mode",
            "extent to which the reconciler acts, to be set on all nodes",
            Stream.of(Mode.values()).map(Mode::word).toList())
        .in(
            settings -> settings.mode().word(),
            (settings, word) -> settings.withMode(Mode.of(word)));
  }

  /**
   * Returns the next step of the reconciler, on whichever node it leads, or why there is none.
   * Blocks for some seconds if nodes do not reply.
   *
   * @throws RuntimeFailure.Unavailable if the leader stops replying meanwhile
   */
  public HealingStatus status() {
    PeerId leader = agents.findLeader();
    return leader.equals(agents.self()) ? reconciler.explain() : agents.askStatus(leader);
  }

  HealingAgents agents() {
    return agents;
  }

  /** Stops self-healing on this node. To the reconciler of another node, it then seems to hang. */
  @Override
  public void close() {
    registrations.forEach(Registration::close);
  }

  private final class RequestHandler implements PeerHandler<HealingRequest, Record> {
    @Override
    public CompletionStage<Record> onRequest(PeerId from, HealingRequest request) {
      return request instanceof HealingRequest.Explain
          ? started.thenApply(Reconciler::explain)
          : CompletableFuture.completedStage(agent.replyTo(from, request));
    }

    @Override
    public void onMessages(PeerId from, List<HealingRequest> messages) {
      messages.forEach(each -> agent.handleRequest(from, each));
    }

    @Override
    public boolean blocks() {
      return true;
    }
  }
}
