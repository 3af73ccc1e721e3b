package io.cusinart.core.engine;

import io.cusinart.api.Outcome;
import io.cusinart.core.submission.TaskBatch;
import io.cusinart.core.submission.task.TaskOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Turns the replies to a batch into outcomes of its elements. All results of one reply are decoded
 * on the same thread.
 *
 * @param decoder decodes the results
 * @param executor runs the decoding and the sink
 * @param sink receives the outcomes
 */
record BatchResultSink<O>(
    OutcomeDecoder decoder, Executor executor, Consumer<List<Outcome<O>>> sink)
    implements TaskBatch.Sink {

  @Override
  public void elementsEnded(
      TaskBatch.ElementResults answered, TaskBatch.Receipts completed, TaskBatch.Receipts failed) {
    executor.execute(() -> sink.accept(decoder.ofElements(answered, completed, failed)));
  }

  @Override
  public void ended(TaskOutcome outcome, int[] elements, TaskBatch.Receipts receipts) {
    if (elements.length > 0) {
      executor.execute(() -> sink.accept(outcomesOf(outcome, elements, receipts)));
    }
  }

  private List<Outcome<O>> outcomesOf(
      TaskOutcome outcome, int[] elements, TaskBatch.Receipts receipts) {
    var outcomes = new ArrayList<Outcome<O>>(elements.length);
    for (int element : elements) {
      outcomes.add(decoder.withoutResult(outcome, receipts.of(element)));
    }
    return outcomes;
  }
}
