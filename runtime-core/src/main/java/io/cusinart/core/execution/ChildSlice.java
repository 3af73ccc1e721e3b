package io.cusinart.core.execution;

import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.BatchEncoder;
import io.cusinart.core.serialization.Payload;
import java.util.List;

/**
 * Runs a {@link ChildJvms.Slice} in a child JVM, each element as a single task would run. Used by
 * the thread of the attempt.
 *
 * <p>A result has left the process before the next element starts, so a crash loses none, and the
 * worker knows which element has caused it.
 */
final class ChildSlice {
  private static final Reply.Timing NO_TIME = new Reply.Timing(0, 0);

  private final TaskAttempt attempt;
  private final Request.Elements elements;
  private final ThreadStateSnapshot threadState = ThreadStateSnapshot.of(Thread.currentThread());
  private final long endNanos = System.nanoTime() + ChildJvms.Slice.DURATION.toNanos();

  ChildSlice(TaskAttempt attempt, Request.Elements elements) {
    this.attempt = attempt;
    this.elements = elements;
  }

  /** Returns the reply of the last element that has run, or {@code Finished} if that was sent. */
  Reply run() {
    var key = attempt.task().key();
    BatchCursor cursor = attempt.cursor();
    attempt.tell(new Reply.Partial(key, noResults(), NO_TIME));
    long resultBytes = 0;
    try (BatchDecoder inputs = attempt.context().codec().reader(attempt.task().input())) {
      for (int position = 0; cursor.start(position) && inputs.next(); position++) {
        Reply reply = runElement(position, inputs.encoded());
        if (!(reply instanceof Reply.Completed done)) {
          // The failure may have been a full heap, after which the child must run nothing else.
          return reply;
        }
        resultBytes += done.result().size();
        if (cursor.isAtLast() || resultBytes >= BatchEncoder.FULL_BYTES) {
          return reply;
        }
        attempt.tell(new Reply.Partial(key, EncodedResults.of(done, position), done.timing()));
        // The clock must be read after the write, because the worker relies on that order.
        if (System.nanoTime() - endNanos >= 0) {
          break;
        }
      }
    } finally {
      cursor.setRecallListener(null);
    }
    return new Reply.Finished(key, noResults(), NO_TIME, null);
  }

  private Reply runElement(int position, Payload input) {
    // No cancellation is lost with the interrupt status, because it sets its flag first.
    threadState.restore();
    if (attempt.cancelled()) {
      return new Reply.GivenUp(attempt.task().key(), true);
    }
    var element = new ElementContext(attempt, elements.indexOf(position));
    attempt.cursor().setRecallListener(element::sendProgress);
    // Each reply has the run time of its own element, without the writes to the worker.
    attempt.restartClock();
    return attempt.body().runInContext(element, input);
  }

  private static Reply.Results noResults() {
    return new Reply.Results(0, 0, Payload.EMPTY, List.of());
  }
}
