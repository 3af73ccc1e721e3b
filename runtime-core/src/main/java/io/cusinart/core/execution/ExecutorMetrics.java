package io.cusinart.core.execution;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.services.Metrics;

/**
 * The metrics of a worker's pools and of the attempts in them, which are read from the replies.
 * Each element of a batch that has run counts as a task; times, rejections and cancellations are
 * recorded once for the batch. Thread-safe.
 */
final class ExecutorMetrics {

  private final Metrics metrics;
  private final Metrics.Counter completed;
  private final Metrics.Counter failed;
  private final Metrics.Counter rejected;
  private final Metrics.Counter cancelled;
  private final Metrics.Timer queued;
  private final Metrics.Timer ran;

  ExecutorMetrics(Metrics metrics, WorkerPool cpu, WorkerPool blocking) {
    this.metrics = metrics;
    completed = counterOf("completed");
    failed = counterOf("failed");
    rejected = counterOf("rejected");
    cancelled = counterOf("cancelled");
    queued = metrics.timer("cusinart_executor_queue_seconds", "Time of an attempt in the queue");
    ran = metrics.timer("cusinart_executor_run_seconds", "Run time of an attempt");
    addGauges(cpu, "pool", "cpu");
    addGauges(blocking, "pool", "blocking");
  }

  private Metrics.Counter counterOf(String outcome) {
    return metrics.counter(
        "cusinart_executor_tasks_total",
        "Tasks that have ended on this worker",
        "outcome",
        outcome);
  }

  private void addGauges(WorkerPool pool, String... labels) {
    var _ =
        metrics.gauge(
            "cusinart_executor_queued", "Attempts that wait", () -> pool.counts().queued(), labels);
    var _ =
        metrics.gauge(
            "cusinart_executor_running",
            "Attempts that run",
            () -> pool.counts().running(),
            labels);
    var _ =
        metrics.gauge(
            "cusinart_executor_stuck",
            "Tasks that ignore their cancellation",
            () -> pool.counts().stuck(),
            labels);
  }

  /** Returns a sender that records each reply and passes it on. */
  ReplySender observe(ReplySender replies) {
    if (metrics.equals(Metrics.NONE)) {
      return replies;
    }
    return new ReplySender() {
      @Override
      public void tell(Reply reply) {
        recordReply(reply);
        replies.tell(reply);
      }

      @Override
      public void tellAndFlush(Reply reply) {
        recordReply(reply);
        replies.tellAndFlush(reply);
      }
    };
  }

  private void recordReply(Reply reply) {
    switch (reply) {
      case Reply.Completed result -> {
        completed.increment();
        recordTimes(result.timing());
      }
      case Reply.Threw threw -> {
        failed.increment();
        recordTimes(threw.timing());
      }
      case Reply.Finished finished -> {
        recordElements(finished.results());
        recordTimes(finished.timing());
      }
      case Reply.Partial partial -> recordElements(partial.results());
      case Reply.WithWrites both -> recordReply(both.reply());
      case Reply.Unusable _ -> failed.increment();
      case Reply.Refused _, Reply.Foreign _ -> rejected.increment();
      case Reply.GivenUp _ -> cancelled.increment();
      case Reply.Missing _, Reply.Reported _, Reply.Located _ -> {}
      case Reply.Recalled _, Reply.Capacity _, Reply.HeapWarning _ -> {}
    }
  }

  private void recordElements(Reply.Results results) {
    failed.add(results.flaws().size());
    completed.add(results.count() - results.flaws().size());
  }

  private void recordTimes(Reply.Timing timing) {
    queued.recordNanos(timing.queuedNanos());
    ran.recordNanos(timing.ranNanos());
  }
}
