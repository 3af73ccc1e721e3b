package io.cusinart.core.health;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.serialization.LocalMessage;
import io.cusinart.core.serialization.WireMessage;
import io.cusinart.core.settings.HealthSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Checks the health of all workers: asks each for its load periodically, answers the same request
 * of others, and tells the {@link NodeManager} which nodes to suspect.
 *
 * <p>Each round checks every worker that is up; a worker that has not answered by the next round
 * has failed the check. Answers also go to {@code reports} for placement, and the node's report
 * about itself goes to the {@link HealthReports}.
 *
 * <p>A check is a call over a channel. If the call fails or takes half a round, the check is sent
 * as the actor message {@link AskLoad}, so that a worker is not suspected for a broken channel.
 */
public final class HealthMonitor extends AbstractMatchingBehavior<HealthMonitor.Command> {

  /** The name of this actor, by which other nodes address it. */
  public static final String NAME = "health-monitor";

  public sealed interface Command {}

  /** Requests the load of this node. Answered with a {@link LoadReport}. */
  public record AskLoad(ActorRef<LoadReport> replyTo) implements Command, WireMessage {

    public AskLoad {
      requireNonNull(replyTo, "replyTo");
    }
  }

  private record Answered(LoadReport report) implements Command, LocalMessage {}

  private record Called(CompletableFuture<LoadReport> reply) implements Command, LocalMessage {}

  private record CallFailed(long incarnation) implements Command, LocalMessage {}

  private record NodesChanged(List<NodeInfo> nodes) implements Command, LocalMessage {}

  private enum Round implements Command, LocalMessage {
    INSTANCE
  }

  /** The state of one monitored worker. */
  private static final class MonitoredNode {
    final NodeInfo info;
    NodeHealth health = NodeHealth.NEW;
    boolean awaitingReply;
    long askedMillis;

    MonitoredNode(NodeInfo info) {
      this.info = info;
    }
  }

  /**
   * The collaborators of a monitor. Other nodes and placement are functions, so that tests can
   * replace them.
   */
  public record Collaborators(
      NodeManager nodes,
      MetricsCollector metrics,
      Function<NodeInfo, ActorRef<Command>> monitorOf,
      Consumer<LoadReport> reports,
      HealthReports healthReports) {}

  private final Supplier<HealthSettings> settings;
  private final TimerScheduler<Command> timers;
  private Duration interval;
  private final Collaborators collaborators;
  private final BiFunction<NodeInfo, Duration, CompletionStage<LoadReport>> call;
  private final ActorRef<LoadReport> loadReportAdapter;
  private final NodeDirectory.Listening nodeListener;
  private final Map<Long, MonitoredNode> monitored = new HashMap<>();

  /**
   * Creates a monitor, whose first round starts after one interval. Settings are read in each
   * round, so a new interval applies after the current one. It restarts immediately and without
   * limit; the counts of answered and unanswered checks then start from zero. Without a monitor,
   * the node would appear dead to all others.
   */
  public static Behavior<Command> create(
      Supplier<HealthSettings> settings, Collaborators collaborators) {
    return create(
        settings,
        collaborators,
        (_, _) -> CompletableFuture.failedStage(new UnsupportedOperationException("no channels")));
  }

  /**
   * Creates a monitor that prefers calls to actor messages.
   *
   * @param call checks a worker; its stage fails if there is no reply within the given time
   */
  public static Behavior<Command> create(
      Supplier<HealthSettings> settings,
      Collaborators collaborators,
      BiFunction<NodeInfo, Duration, CompletionStage<LoadReport>> call) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(context ->
                Behaviors.withTimers(
                    timers -> new HealthMonitor(context, timers, settings, collaborators, call))))
        .onFailure(SupervisorStrategy.restart());
  }

  /**
   * Answers the call of another node. The actor completes the stage, so a node whose actors hang
   * fails the check.
   */
  public static CompletionStage<LoadReport> answerCall(ActorRef<Command> monitor) {
    var reply = new CompletableFuture<LoadReport>();
    monitor.tell(new Called(reply));
    return reply;
  }

  private HealthMonitor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Supplier<HealthSettings> settings,
      Collaborators collaborators,
      BiFunction<NodeInfo, Duration, CompletionStage<LoadReport>> call) {
    super(context);
    this.call = call;
    this.timers = timers;
    this.settings = settings;
    this.interval = settings.get().checkInterval();
    timers.startTimerWithFixedDelay(Round.INSTANCE, interval);
    this.collaborators = collaborators;
    this.loadReportAdapter = context.messageAdapter(LoadReport.class, Answered::new);
    ActorRef<Command> self = context.getSelf();
    this.nodeListener = collaborators.nodes().onChange(nodes -> self.tell(new NodesChanged(nodes)));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    return switch (command) {
      case AskLoad(ActorRef<LoadReport> replyTo) -> onAskLoad(replyTo);
      case Answered(LoadReport report) -> onAnswered(report);
      case Called(CompletableFuture<LoadReport> reply) -> onCalled(reply);
      case CallFailed(long incarnation) -> onCallFailed(incarnation);
      case NodesChanged(List<NodeInfo> nodes) -> onNodesChanged(nodes);
      case Round _ -> onRound();
    };
  }

  /** Removes the node listener when the actor stops or restarts. */
  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PreRestart || signal instanceof PostStop) {
      nodeListener.close();
    }
    return this;
  }

  private Behavior<Command> onAskLoad(ActorRef<LoadReport> replyTo) {
    replyTo.tell(ownReport());
    return this;
  }

  private Behavior<Command> onCalled(CompletableFuture<LoadReport> reply) {
    // Runs here, and fails the call if the report cannot be created.
    var _ = reply.completeAsync(this::ownReport, Runnable::run);
    return this;
  }

  private LoadReport ownReport() {
    return collaborators.metrics().read().with(collaborators.healthReports().own());
  }

  private Behavior<Command> onAnswered(LoadReport report) {
    MonitoredNode node = monitored.get(report.incarnation());
    if (node != null) {
      node.awaitingReply = false;
      updateHealth(node, node.health.recordSuccess(settings.get()));
      storeHealthReport(report, node);
      collaborators.reports().accept(report.with(null));
    }
    return this;
  }

  /**
   * Stores the node's report about itself. This node's own report is skipped, and older versions
   * send none.
   */
  private void storeHealthReport(LoadReport report, MonitoredNode node) {
    HealthReport own = report.self();
    if (own != null && report.incarnation() != collaborators.metrics().incarnation()) {
      HealthReports healthReports = collaborators.healthReports();
      long skew =
          HealthRules.skewMillis(
              node.askedMillis, healthReports.clock().millis(), own.wallMillis());
      healthReports.others().put(report.incarnation(), own, skew);
    }
  }

  private Behavior<Command> onNodesChanged(List<NodeInfo> nodes) {
    var stillMonitored = new HashMap<Long, MonitoredNode>();
    for (NodeInfo node : nodes) {
      if (node.worker() && node.state() != NodeState.JOINING && node.state() != NodeState.DOWN) {
        MonitoredNode known = monitored.get(node.incarnation());
        stillMonitored.put(node.incarnation(), known == null ? startMonitoring(node) : known);
      }
    }
    monitored.clear();
    monitored.putAll(stillMonitored);
    collaborators.healthReports().others().retainAll(monitored.keySet());
    return this;
  }

  /**
   * Starts to monitor a worker, which is trusted at first. This clears a suspicion from before a
   * restart, which nothing else would remove. The first check is an actor message, because a worker
   * that has just joined may not accept calls yet.
   */
  private MonitoredNode startMonitoring(NodeInfo node) {
    collaborators.nodes().trust(node.incarnation(), Suspicion.UNHEALTHY);
    var monitoredNode = new MonitoredNode(node);
    startCheck(monitoredNode);
    sendAskLoad(monitoredNode);
    return monitoredNode;
  }

  private Behavior<Command> onRound() {
    updateInterval();
    for (MonitoredNode node : monitored.values()) {
      if (node.awaitingReply) {
        updateHealth(node, node.health.recordFailure(settings.get()));
      }
      startCheck(node);
      callWorker(node);
    }
    return this;
  }

  /** Restarts the timer if the interval in the settings has changed. */
  private void updateInterval() {
    Duration now = settings.get().checkInterval();
    if (!now.equals(interval)) {
      interval = now;
      timers.startTimerWithFixedDelay(Round.INSTANCE, now);
    }
  }

  private void startCheck(MonitoredNode node) {
    // The time of the oldest unanswered request. An answer may belong to any request since then, so
    // the comparison of clocks becomes less precise with time.
    if (!node.awaitingReply) {
      node.askedMillis = collaborators.healthReports().clock().millis();
    }
    node.awaitingReply = true;
  }

  private void callWorker(MonitoredNode node) {
    long incarnation = node.info.incarnation();
    if (incarnation == collaborators.metrics().incarnation()) {
      sendAskLoad(node);
      return;
    }
    ActorRef<Command> self = getContext().getSelf();
    var _ =
        call.apply(node.info, interval.dividedBy(2))
            .whenComplete((report, failed) ->
                self.tell(failed == null ? new Answered(report) : new CallFailed(incarnation)));
  }

  private Behavior<Command> onCallFailed(long incarnation) {
    MonitoredNode node = monitored.get(incarnation);
    if (node != null) {
      sendAskLoad(node);
    }
    return this;
  }

  private void sendAskLoad(MonitoredNode node) {
    collaborators.monitorOf().apply(node.info).tell(new AskLoad(loadReportAdapter));
  }

  private void updateHealth(MonitoredNode node, NodeHealth newHealth) {
    boolean before = node.health.trusted();
    node.health = newHealth;
    if (before && !newHealth.trusted()) {
      getContext()
          .getLog()
          .warn(
              "Node [{}] did not answer [{}] health checks and is suspected",
              node.info.id(),
              settings.get().failures());
      collaborators.nodes().suspect(node.info.incarnation(), Suspicion.UNHEALTHY);
    } else if (!before && newHealth.trusted()) {
      getContext()
          .getLog()
          .info("Node [{}] answers health checks again and is no longer suspected", node.info.id());
      collaborators.nodes().trust(node.info.incarnation(), Suspicion.UNHEALTHY);
    }
  }
}
