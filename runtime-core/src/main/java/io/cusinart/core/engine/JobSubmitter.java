package io.cusinart.core.engine;

import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.submission.PendingTask.Start;
import io.cusinart.core.submission.PendingTask.Terms;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.TaskGroup;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connection of one job to the engine of its node, through all incarnations. A job that a task
 * has started ends with that task's incarnation. Thread-safe.
 */
final class JobSubmitter {
  private static final Duration MAX_REJOIN_TIME = Duration.ofMinutes(2);

  private record Rejoin(ClusterExecutionEngine left, CompletableFuture<Boolean> succeeded) {}

  final TaskGroup group;
  final @Nullable CallingBody parent;
  private final long rejoinNanos;
  private volatile ClusterExecutionEngine engine;
  private @Nullable Rejoin rejoin;

  JobSubmitter(
      ClusterExecutionEngine engine,
      TaskGroup.Kind kind,
      Options options,
      @Nullable CallingBody parent) {
    this.engine = engine;
    this.group = new TaskGroup(kind);
    this.parent = parent;
    this.rejoinNanos = Math.min(options.timeout().toNanos(), MAX_REJOIN_TIME.toNanos());
  }

  /** Returns the terms of one of the job's tasks. */
  Terms termsOf(Set<NodeId> holders, @Nullable InputGate inputs) {
    return new Terms(group, NestedTasks.depthBelow(parent), holders, inputs, Start.NORMAL);
  }

  /** Returns the codec for the job's values. */
  UserObjectCodec codec() {
    return engine.submitters.codecsOf(parent).values();
  }

  /** Returns the engine of the latest incarnation. */
  ClusterExecutionEngine engine() {
    ClusterExecutionEngine latest = engine;
    while (parent == null
        && latest.successor.isDone()
        && latest.successor.resultNow().isPresent()) {
      latest = latest.successor.resultNow().get();
      engine = latest;
    }
    return latest;
  }

  /** Completes with true when the node is a member, or with false if it does not rejoin in time. */
  synchronized CompletableFuture<Boolean> whenMember() {
    ClusterExecutionEngine latest = engine();
    if (!latest.pendingTasks.hasLeftCluster() || parent != null) {
      return CompletableFuture.completedFuture(!latest.pendingTasks.hasLeftCluster());
    }
    if (rejoin == null || !rejoin.left().equals(latest)) {
      rejoin =
          new Rejoin(
              latest,
              latest
                  .successor
                  .thenApply(Optional::isPresent)
                  .completeOnTimeout(false, rejoinNanos, TimeUnit.NANOSECONDS));
    }
    return rejoin.succeeded().copy();
  }

  /** Returns why the job cannot submit further tasks, or empty if it can now or after a rejoin. */
  Optional<RuntimeFailure> closed() {
    ClusterExecutionEngine latest = engine();
    Optional<RuntimeFailure> closed = latest.closed();
    return closed.isPresent() && latest.pendingTasks.hasLeftCluster() && whenMember().getNow(true)
        ? Optional.empty()
        : closed;
  }

  /**
   * Tests if a map may read another input. If not, {@code wake} is run when that may have changed.
   */
  boolean hasCapacity(Runnable wake) {
    PendingTasks tasks = engine().pendingTasks;
    if (tasks.hasLeftCluster()) {
      var _ = whenMember().thenRunAsync(wake, tasks.completions());
      return false;
    }
    return (parent != null && NestedTasks.mayExceedLimit(parent)) || tasks.hasCapacity(wake);
  }

  /** Records that the caller of a stream has read all results, which may let held tasks start. */
  void resultsRead() {
    if (group.resultsRead()) {
      engine().pendingTasks.requestDispatch();
    }
  }
}
