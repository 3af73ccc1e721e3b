package io.cusinart.core.engine;

import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.submission.EncodedTask;
import io.cusinart.core.submission.PendingTask;
import io.cusinart.core.submission.task.TaskOutcome;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the end of one task into its outcome. Thread-safe.
 *
 * <p>Constructors of results and callbacks are the application's code, so they run on the executor.
 * If there are none, the calling thread completes the handle, which saves a change of threads.
 *
 * @param single the task, if it belongs to no job, so that a crash can name its input
 * @param direct the task's handle, if the sink does nothing but complete it
 */
record TaskResultSink<O>(
    OutcomeDecoder decoder,
    Executor executor,
    Consumer<Outcome<O>> sink,
    @Nullable EncodedTask single,
    @Nullable ClusterTaskHandle<O> direct)
    implements PendingTask.Sink {

  /** The calling thread is often an event loop, which a long string would delay. */
  private static final int MAX_DIRECT_BYTES = 1_024;

  @Override
  public void ended(TaskOutcome outcome, Payload result, Receipt receipt) {
    if (direct != null
        && direct.needsNoThread()
        && outcome instanceof TaskOutcome.Completed
        && result.size() <= MAX_DIRECT_BYTES
        && UserObjectCodec.isScalar(result)
        && direct.completeUnlessObserved(decoder.of(outcome, result, receipt))) {
      return;
    }
    executor.execute(() -> {
      Outcome<O> end = decoder.of(outcome, result, receipt);
      sink.accept(single == null ? end : decoder.nameInput(end, single, CrashedInputs.NO_INDEX));
    });
  }
}
