package io.cusinart.benchmarks.placement;

import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.ExecutorRoute;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A simulated connection between a submitter and a worker, which keeps the order of messages. Not
 * thread-safe.
 */
final class ModelLink implements ExecutorRoute {

  private static final long LOCAL_NANOS = 10_000;
  private static final int JITTER_DIVISOR = 10;

  final ModelWorker worker;
  private final SubmitterNode submitter;
  private final EventClock clock;

  /** The workers whose networks the messages cross. */
  private final List<WorkerPlan> ends;

  /** The attempts that were neither cancelled, nor ended by a reply while their task was open. */
  final Map<AttemptKey, List<InputRun>> openAttempts = new HashMap<>();

  private long freeNanos;
  private long lastRequestNanos;
  private long lastReplyNanos;

  ModelLink(SubmitterNode submitter, ModelWorker worker) {
    this.submitter = submitter;
    this.worker = worker;
    this.clock = submitter.cluster.clock;
    ModelWorker home = submitter.home;
    if (home == null) {
      ends = List.of(worker.plan);
    } else {
      ends = home.equals(worker) ? List.of() : List.of(worker.plan, home.plan);
    }
  }

  long drawDelay() {
    long nanos = LOCAL_NANOS;
    for (WorkerPlan end : ends) {
      nanos = Math.max(nanos, end.delayNanos());
    }
    return nanos + clock.random().nextLong(nanos / JITTER_DIVISOR);
  }

  @Override
  public void send(Request request) {
    freeNanos = Math.max(freeNanos, clock.nanoTime());
    if (request instanceof Request.RunTask task) {
      freeNanos += task.input().size() * worker.plan.nanosPerByte();
      List<InputRun> inputs = submitter.cluster.inputsOf(task);
      var sent =
          new InputRun.Sent(
              worker.index,
              clock.nanoTime(),
              task.predictedNanos(),
              inputs.getFirst().isMeasured());
      inputs.forEach(input -> input.sent.add(sent));
      openAttempts.put(task.key(), inputs);
    } else if (request instanceof Request.Cancel(AttemptKey key)) {
      openAttempts.remove(key);
    }
    lastRequestNanos =
        deliver(
            Math.max(lastRequestNanos, freeNanos + drawDelay()),
            () -> worker.receive(request, this));
  }

  void reply(Reply reply) {
    lastReplyNanos =
        deliver(Math.max(lastReplyNanos, clock.nanoTime() + drawDelay()), () -> receive(reply));
  }

  private void receive(Reply reply) {
    if (endsAttempt(reply)
        && openAttempts.getOrDefault(reply.key(), List.of()).stream()
            .anyMatch(input -> input.outcome == null)) {
      openAttempts.remove(reply.key());
    }
    submitter.receive(reply);
  }

  private static boolean endsAttempt(Reply reply) {
    return switch (reply) {
      case Reply.Partial _, Reply.Reported _, Reply.Capacity _ -> false;
      case Reply.Recalled recalled -> recalled.kept() == 0;
      default -> true;
    };
  }

  /** Schedules the arrival of a message unless it is lost, and returns its time. */
  private long deliver(long earliestNanos, Runnable arrival) {
    long nanos = earliestNanos;
    boolean lost = submitter.home != null && !submitter.home.isAlive();
    for (WorkerPlan end : ends) {
      nanos = end.endOf(WorkerPlan.Kind.CUT_OFF, nanos);
      lost |= end.has(WorkerPlan.Kind.LOSSY, nanos);
    }
    if (!lost) {
      clock.after(nanos - clock.nanoTime(), arrival);
    }
    return nanos;
  }
}
