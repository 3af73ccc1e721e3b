package io.cusinart.core.submission;

import static io.cusinart.core.submission.SteppedSubmitter.COST;
import static io.cusinart.core.submission.SteppedSubmitter.MILLI;
import static io.cusinart.core.submission.SteppedSubmitter.NAME;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.SteppedSubmitter.Sent;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.TaskOutcome;
import java.time.Duration;
import java.util.Set;

/** A {@link SteppedSubmitter} that starts with one worker, and whose tasks belong to one job. */
abstract class SweepFixture {
  static final Options PLAIN = Options.DEFAULT.withTimeout(Duration.ofSeconds(100));
  static final Reply.Pool QUEUE = new Reply.Pool(2, 0, 5);

  final SteppedSubmitter submitter = new SteppedSubmitter(1);
  PendingTask.Terms terms = termsOf(TaskGroup.Kind.MAP);
  ComputationCost cost = COST;

  private record IgnoredOutcomes() implements TaskBatch.Sink {
    @Override
    public void elementsEnded(
        TaskBatch.ElementResults results,
        TaskBatch.Receipts completed,
        TaskBatch.Receipts failed) {}

    @Override
    public void ended(TaskOutcome outcome, int[] elements, TaskBatch.Receipts receipts) {}
  }

  static PendingTask.Terms termsOf(TaskGroup.Kind kind) {
    return new PendingTask.Terms(new TaskGroup(kind), 0, Set.of(), null, PendingTask.Start.NORMAL);
  }

  final PendingTask create(Options options) {
    return submitter.create(
        EncodedTask.single(NAME, Payload.EMPTY, Payload.EMPTY, cost, options), terms);
  }

  final Sent send(Options options) {
    return send(create(options));
  }

  private Sent send(PendingTask entry) {
    submitter.tick();
    submitter.requests.clear();
    submitter.tasks.submit(entry);
    submitter.tasks.dispatchHeld();
    return new Sent(entry, submitter.sent().getFirst());
  }

  final Sent sendBatchOfTwo(Options options) {
    var task = new EncodedTask(NAME, Payload.EMPTY, new Payload(new byte[2]), cost, options, 2);
    return send(
        submitter.tasks.createBatch(
            task, terms, new TaskBatch(new PendingElements(2), new IgnoredOutcomes())));
  }

  /** Lets the submitter know the run time of the tasks. */
  final void measure(long millis) {
    for (int i = 0; i < 10; i++) {
      submitter.costs.observe(NAME, 1, cost, 1, millis * MILLI);
    }
  }

  final void sweepAfter(long millis) {
    submitter.pass(millis);
    submitter.tasks.sweep(submitter.tick());
  }

  /** Lets worker 1 report a queue, after the 200 ms in which the submitter asks for reports. */
  final void reportQueue() {
    sweepAfter(200);
    submitter.report(1, QUEUE);
  }
}
