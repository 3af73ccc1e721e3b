package io.cusinart.core.node;

import io.cusinart.core.events.EventDetails;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.health.HealthReports;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The control of a started node, which lasts through all its incarnations. Thread-safe. */
record RunningNodeControl(RejoinState state, Supplier<Incarnation> current, NodeShutdown shutdown)
    implements NodeControl {

  private static final long MIN_OVERRUN_NANOS = Duration.ofSeconds(1).toNanos();

  @Override
  public Optional<PoolUsage> poolUsage() {
    return current.get().components().pools().map(WorkerPools::usage);
  }

  @Override
  public int countRunningTasks() {
    return current.get().components().pools().map(WorkerPools::countRunningTasks).orElse(0);
  }

  @Override
  public int countLongTasks() {
    return current.get().components().pools().map(WorkerPools::countLongTasks).orElse(0);
  }

  @Override
  public int countLongBlockingTasks() {
    return (int)
        current.get().components().pools().stream()
            .flatMap(pools -> pools.attempts().stream())
            .filter(each -> each.request().blocking() && each.thread().isPresent())
            .filter(this::mayOutlastDrain)
            .count();
  }

  @Override
  public double blockingShare() {
    DoubleSummaryStatistics bytes =
        current.get().components().pools().stream()
            .flatMap(pools -> pools.attempts().stream())
            .filter(each -> each.request().blocking())
            .mapToDouble(each -> (double) each.request().memoryBytes())
            .summaryStatistics();
    return Math.max(
        (double) bytes.getCount() / state.live().kernel().execution().blockingThreads(),
        bytes.getSum() / (double) Runtime.getRuntime().maxMemory());
  }

  /** The rule of the cpu pool: a task that is far beyond its prediction may take any time. */
  private boolean mayOutlastDrain(RunningAttempt attempt) {
    long ran = System.nanoTime() - attempt.startedNanos();
    long predicted = attempt.request().predictedNanos();
    Duration limit = state.live().kernel().execution().drainTimeout();
    return Duration.ofNanos(Math.max(ran, predicted)).compareTo(limit) > 0
        || (ran > MIN_OVERRUN_NANOS && ran / 2 > predicted);
  }

  @Override
  public List<HealthIssue> healthIssuesOf(PeerId node) {
    HealthReports reports = state.diagnostics().healthReports();
    return node.equals(state.membership().now().self())
        ? reports.reasons().get()
        : reports.others().reasonsOf(node.incarnation());
  }

  @Override
  public Optional<String> findObjection() {
    return state.handover().findObjection();
  }

  @Override
  public List<String> previewLoss() {
    return state.handover().previewLoss();
  }

  @Override
  public void recordEvent(EventDetails event) {
    state.diagnostics().recordEvent(event);
  }

  @Override
  public void setClusterSize(int size, String by) {
    state.live().shared().setForAllNodes("Membership::Size", Integer.toString(size), by);
  }

  @Override
  public CompletionStage<Void> whenReplicated(boolean shrinking) {
    return state.membership().whenReplicated(shrinking);
  }

  @Override
  public void rejectTasks() {
    current.get().components().pools().ifPresent(pools -> pools.drain(Duration.ZERO));
  }

  @Override
  public Optional<String> handOver() {
    return state.handover().proceed();
  }

  @Override
  public void startClosing() {
    Thread.ofPlatform().daemon(false).name("cusinart-close").start(shutdown::close);
  }
}
