package io.cusinart.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.events.EventDetails;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.node.NodeControl;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.healing.plan.HealingSettings;
import io.cusinart.healing.plan.ProvisionedNode;
import io.cusinart.healing.plan.ProvisionedNode.Phase;
import io.cusinart.healing.plan.ProvisionedNodes;
import io.cusinart.healing.plan.RecoveryStep;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A platform for real reconcilers on a simulated cluster, whose workers have a load that tests set.
 */
final class SimulatedPlatform implements NodeProvisioner {

  final SimulatedCluster cluster;
  final List<Worker> workers = new ArrayList<>();
  final List<String> applied = new ArrayList<>();
  double busyProcessors;
  long backlogNanos;
  int requested;

  /** The time for which a restarted node is away; with 0, it is back at once. */
  int startSeconds;

  /** The phase in which added nodes stay until {@link #startOrder}; empty if they start. */
  Optional<Phase> withoutCapacity = Optional.empty();

  /** The nodes that were added and have not started. */
  final List<ProvisionedNode> orders = new ArrayList<>();

  /** The position of the orders among the nodes, since a later order may start first. */
  int workersBeforeOrders = Integer.MAX_VALUE;

  /** True if submitters send a retiring worker no new blocking tasks, so that its own end. */
  boolean submittersSpareRetiring;

  boolean restartsByExit;
  String missingCopies = "";

  /**
   * Called on the reconciler's node with each event about it, which for a step is just before it is
   * applied.
   */
  Consumer<String> onEvent = _ -> {};

  Consumer<RecoveryStep> beforeApply = _ -> {};

  private final HealingSettings settings;
  private long version;

  SimulatedPlatform(int nodes, String toml) {
    this(nodes, toml, 1);
  }

  SimulatedPlatform(int nodes, String toml, long seed) {
    this.cluster = new SimulatedCluster(nodes, seed);
    this.settings = ClusterToml.parse("test", toml).of(HealingSettings::from);
    cluster.nodes().forEach(node -> workers.add(new Worker(node, nodes)));
    advance(20);
  }

  void advance(int seconds) {
    for (int second = 0; second < seconds; second++) {
      cluster.advance(Duration.ofSeconds(1));
      workers.forEach(Worker::continueStart);
      workers.stream()
          .filter(each -> submittersSpareRetiring && each.isRetiring())
          .forEach(each -> each.blockingTasks = 0);
    }
  }

  Worker worker(int number) {
    return workers.get(number - 1);
  }

  void startOrder() {
    orders.removeFirst();
    version++;
    workers.add(new Worker(cluster.addWorker(), worker(1).size));
  }

  @Override
  public ProvisionedNodes observeNodes() {
    Stream<ProvisionedNode> started =
        workers.stream()
            .map(
                each -> new ProvisionedNode(each.name(), each.phase, each.restarts, each.restarts));
    var nodes = new ArrayList<>(started.toList());
    nodes.addAll(Math.min(nodes.size(), workersBeforeOrders), orders);
    return new ProvisionedNodes(Long.toString(version), nodes, 0, requested, restartsByExit);
  }

  @Override
  public boolean applyStep(String planned, RecoveryStep step) {
    beforeApply.accept(step);
    if (!planned.equals(Long.toString(version))) {
      return false;
    }
    version++;
    applied.add(step.describe());
    if (step instanceof AddNode) {
      int count = workers.size() + orders.size() + 1;
      assertThat(workers)
          .as("the size goes up first")
          .allMatch(each -> !each.node.isRunning() || each.size == count);
      return withoutCapacity.isPresent()
          ? orders.add(new ProvisionedNode("node-" + count, withoutCapacity.get(), 0, 0))
          : workers.add(new Worker(cluster.addWorker(), count));
    }
    if (orders.stream().anyMatch(each -> each.name().equals(step.node()))) {
      orders.removeIf(each -> step instanceof RemoveNode && each.name().equals(step.node()));
      return true;
    }
    Worker target =
        workers.stream().filter(each -> each.name().equals(step.node())).findFirst().orElseThrow();
    if (step instanceof RemoveNode) {
      target.kill();
      workers.remove(target);
    } else {
      target.restart();
    }
    return true;
  }

  /** A node with the state that the kernel keeps in a real one. */
  final class Worker implements NodeControl, Membership {
    final SimulatedNode node;
    final List<String> events = new ArrayList<>();
    Phase phase = Phase.RUNNING;
    SelfHealingCluster healing;
    boolean stuck;
    int blockingTasks;
    double blockingShare;
    int shortTasks;
    int longTasks;
    int longBlockingTasks;

    /** The health issues, which a restart ends unless they are incurable. */
    final List<HealthIssue> issues = new ArrayList<>();

    boolean incurable;
    Optional<String> objection = Optional.empty();
    List<String> losses = List.of();
    Optional<String> handover = Optional.empty();
    int size;
    int restarts;
    private final List<Consumer<MembershipView>> listeners = new ArrayList<>();
    private int replicatedAtSize;
    private long readNanos = cluster.now().toNanos();
    private long busyNanos;
    private long startedNanos = readNanos;
    private int secondsAway;

    Worker(SimulatedNode node, int size) {
      this.node = node;
      this.size = size;
      this.healing = startHealing();
    }

    private SelfHealingCluster startHealing() {
      return new SelfHealingCluster(services(), this, SimulatedPlatform.this, () -> settings);
    }

    Reconciler startSecondReconciler() {
      var second =
          new Reconciler(services(), healing.agents(), SimulatedPlatform.this, () -> settings);
      second.scheduleCycle(Duration.ZERO);
      return second;
    }

    /** Replaces the membership of the simulation, whose size is fixed. */
    private KernelServices services() {
      KernelServices simulated = node.services();
      return (KernelServices)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {KernelServices.class},
              (_, method, arguments) -> {
                try {
                  return method.getName().equals("membership")
                      ? this
                      : method.invoke(simulated, arguments);
                } catch (InvocationTargetException thrown) {
                  throw Objects.requireNonNull(thrown.getCause());
                }
              });
    }

    String name() {
      return node.id().value();
    }

    boolean isRetiring() {
      return node.healthIssues().stream().anyMatch(each -> each.check().equals("retiring"));
    }

    List<String> eventsOf(String kind) {
      return events.stream()
          .filter(each -> each.startsWith(kind + " "))
          .map(each -> each.substring(kind.length() + 1).replaceAll("(:| is done).*", ""))
          .toList();
    }

    void kill() {
      if (node.isRunning()) {
        node.kill();
      }
    }

    void restart() {
      kill();
      secondsAway = startSeconds;
      phase = Phase.STARTING;
      version++;
      continueStart();
    }

    private void continueStart() {
      if (phase != Phase.STARTING || secondsAway-- > 0) {
        return;
      }
      // Like every live setting for all nodes, the size reaches a node that was away.
      size =
          workers.stream()
              .filter(each -> each.node.isRunning())
              .mapToInt(each -> each.size)
              .max()
              .orElse(size);
      var _ = node.start();
      phase = Phase.RUNNING;
      startedNanos = cluster.now().toNanos();
      readNanos = startedNanos;
      busyNanos = 0;
      issues.removeIf(_ -> !incurable);
      stuck = false;
      restarts++;
      listeners.clear();
      version++;
      healing = startHealing();
    }

    @Override
    public MembershipView now() {
      MembershipView view = node.services().membership().now();
      return new MembershipView(view.self(), view.joined(), view.nodes(), size);
    }

    @Override
    public Registration onChange(Consumer<MembershipView> listener) {
      listeners.add(listener);
      return node.services().membership().onChange(_ -> listener.accept(now()));
    }

    @Override
    public Optional<PoolUsage> poolUsage() {
      long now = cluster.now().toNanos();
      long working = workers.stream().filter(each -> each.issues.isEmpty()).count();
      double share = issues.isEmpty() ? busyProcessors / (double) working : 0;
      busyNanos += (long) ((now - readNanos) * Math.min(2, share));
      readNanos = now;
      return Optional.of(
          new PoolUsage(2, now - startedNanos, busyNanos, backlogNanos, stuck, blockingTasks));
    }

    @Override
    public int countRunningTasks() {
      return longTasks + blockingTasks + shortTasks;
    }

    @Override
    public int countLongTasks() {
      return longTasks;
    }

    @Override
    public double blockingShare() {
      return blockingShare;
    }

    @Override
    public int countLongBlockingTasks() {
      return longBlockingTasks;
    }

    @Override
    public List<HealthIssue> healthIssuesOf(PeerId peer) {
      return workers.stream()
          .filter(each -> each.node.id().equals(peer.id()))
          .flatMap(each -> each.issues.stream())
          .toList();
    }

    @Override
    public Optional<String> findObjection() {
      return objection;
    }

    @Override
    public List<String> previewLoss() {
      return losses;
    }

    @Override
    public void recordEvent(EventDetails event) {
      events.add(event.kind() + " " + event.text());
      if (event.node().equals(name())) {
        onEvent.accept(events.getLast());
      }
    }

    @Override
    public void setClusterSize(int newSize, String by) {
      if (newSize != size) {
        assertThat(newSize)
            .isIn(size - 1, size + 1)
            .isGreaterThanOrEqualTo(workers.size() + orders.size());
        assertThat(replicatedAtSize).as("state is copied before each change").isEqualTo(size);
      }
      size = newSize;
      listeners.forEach(each -> each.accept(now()));
    }

    @Override
    public CompletionStage<Void> whenReplicated(boolean shrinking) {
      if (shrinking && !missingCopies.isEmpty()) {
        throw new IllegalStateException(missingCopies);
      }
      replicatedAtSize = size;
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public Optional<String> handOver() {
      return handover;
    }

    @Override
    public void rejectTasks() {
      applied.add("rejects " + name());
    }

    @Override
    public void startClosing() {
      applied.add("exits " + name());
      var _ = node.services().scheduler().after(Duration.ofMillis(50), this::restart);
    }
  }
}
