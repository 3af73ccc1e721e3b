package io.cusinart.log;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Stages;
import io.cusinart.core.services.Scheduler;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the computation of a processor on the cluster, and knows what outages have done to its
 * tasks. Thread-safe.
 */
final class RecordTasks<O> {

  private static final long PROBE_MILLIS = 1_000;

  private final ExecutionEngine engine;
  private final DistributedComputation<CommitLogRecord, O> computation;
  private final Options options;
  private final boolean keyOrder;
  private final OutageDetector outages;
  private final AbandonedAttempts abandoned;

  RecordTasks(
      ConsumerGroup group,
      ExecutionEngine engine,
      DistributedComputation<CommitLogRecord, O> computation) {
    this.engine = engine;
    this.computation = computation;
    this.options = group.settings.taskOptions();
    this.keyOrder = group.settings.keyOrder();
    CommitLogs logs = group.log.logs();
    Scheduler scheduler = logs.client().scheduler();
    this.outages =
        new OutageDetector(() -> answersPromptly(logs), () -> suspectsOf(engine), scheduler);
    this.abandoned = new AbandonedAttempts(() -> suspectsOf(engine), scheduler);
  }

  private static Set<Long> suspectsOf(ExecutionEngine engine) {
    return engine.nodes().stream()
        .filter(each -> each.worker() && each.state() == NodeState.SUSPECTED)
        .map(NodeInfo::incarnation)
        .collect(Collectors.toSet());
  }

  /** Asks the leaders of all shards, which need their quorums to answer. */
  private static boolean answersPromptly(CommitLogs logs) {
    return Stages.join(
        logs.client()
            .list()
            .handle((_, failed) -> failed == null)
            .toCompletableFuture()
            .completeOnTimeout(false, PROBE_MILLIS, TimeUnit.MILLISECONDS));
  }

  /** Returns the outcomes of a job for these records. The stream must be closed. */
  Stream<InputOutcome<CommitLogRecord, O>> stream(Iterable<CommitLogRecord> records) {
    return engine.stream(computation, records, options);
  }

  /**
   * Notes the end of a task, and returns false if an outage may have caused its outcome. May block
   * for a probe.
   */
  boolean onOutcome(Outcome<?> outcome) {
    if (keyOrder) {
      synchronized (abandoned) {
        abandoned.addFrom(outcome.receipt());
      }
    }
    return outages.isDecided(outcome);
  }

  /** Returns false while a silent worker may still run a record of any key. */
  boolean mayStart() {
    synchronized (abandoned) {
      return !abandoned.mayStillRun();
    }
  }
}
