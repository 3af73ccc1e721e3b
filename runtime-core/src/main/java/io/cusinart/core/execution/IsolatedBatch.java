package io.cusinart.core.execution;

import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the batch of an {@link IsolatedAttempt} in slices, and passes their results on together. The
 * last reply of a slice, which may stand for the end of its child, concerns only the element that
 * follows the last result. The public methods are thread-safe.
 */
final class IsolatedBatch implements ChildJvms.Slice {
  private final TaskAttempt attempt;
  private final IsolatedAttempt isolated;
  private final ChildJvms children;
  private final Request.Elements elements;
  private final BatchCursor cursor;
  private final List<Payload> inputs = new ArrayList<>();

  // Guarded by this object while a child has a slice, and otherwise used by the attempt's thread.
  private final EncodedResults results = new EncodedResults();
  private int position;
  private long earlierInputsNanos;
  private boolean inChild;

  private volatile ElementContext element;

  IsolatedBatch(
      TaskAttempt attempt,
      IsolatedAttempt isolated,
      ChildJvms children,
      Request.Elements elements) {
    this.attempt = attempt;
    this.isolated = isolated;
    this.children = children;
    this.elements = elements;
    this.cursor = attempt.cursor();
    this.element = new ElementContext(attempt, elements.indexOf(0));
  }

  /** Runs all elements that are not recalled, and returns the last reply of the attempt. */
  Reply run() {
    try (BatchDecoder encoded = attempt.context().codec().reader(attempt.task().input())) {
      while (encoded.next()) {
        inputs.add(encoded.encoded());
      }
    }
    cursor.setRecallListener(() -> element.sendProgress());
    while (startElement()) {
      sendResults();
      Reply reply = runSlice();
      if (!(reply instanceof Reply.Finished) && startElement()) {
        if (!(reply instanceof Reply.Completed)) {
          sendResults(); // The element may run in this worker, and even end it.
        }
        reply = isolated.conclude(element, inputs.get(position), reply);
        Reply.Results outcome = outcomeOf(reply);
        if (outcome == null) {
          sendResults();
          return reply instanceof Reply.GivenUp ? new Reply.GivenUp(reply.key(), true) : reply;
        }
        addLast(outcome);
      }
    }
    return new Reply.Finished(attempt.task().key(), results.take(), isolated.timing(), null);
  }

  /** Makes the element at the position the running one. Returns false if there is none. */
  private boolean startElement() {
    return position < inputs.size() && cursor.start(position);
  }

  private Reply runSlice() {
    try {
      return isolated.runInChild(children, element, inputs.get(position), this);
    } finally {
      synchronized (this) {
        inChild = false;
      }
      cursor.resumeRecalls();
    }
  }

  /** Returns null for a reply that ends the whole batch. */
  private Reply.@Nullable Results outcomeOf(Reply reply) {
    return switch (reply) {
      case Reply.Completed done -> EncodedResults.of(done, position);
      case Reply.Threw threw -> EncodedResults.of(threw.flaw(), position);
      case Reply.Unusable(_, String message) ->
          EncodedResults.of(new Reply.Flaw("", message, ""), position);
      default -> null;
    };
  }

  private void addLast(Reply.Results outcome) {
    if (!results.hasRoomFor(outcome)) {
      sendResults();
    }
    if (!outcome.flaws().isEmpty()) {
      attempt
          .body()
          .failures()
          .recordFlaw(element.id(), inputs.get(position), outcome.flaws().getFirst());
      if (position == 0) {
        // The retry of the first element has the id of the batch, and must not wait for the rest.
        var _ = attempt.recall();
      }
    }
    add(outcome);
  }

  private void add(Reply.Results outcome) {
    long nanos = isolated.inputClock().readEnded();
    cursor.recordTime(position, nanos - earlierInputsNanos);
    earlierInputsNanos = nanos;
    results.add(outcome);
    position++;
    if (position < inputs.size()) {
      element = new ElementContext(attempt, elements.indexOf(position));
    }
  }

  private void sendResults() {
    Reply.Results ready;
    synchronized (this) {
      ready = results.take();
    }
    if (ready.count() > 0) {
      attempt.body().flushLines();
      var partial = new Reply.Partial(attempt.task().key(), ready, isolated.timing());
      attempt.tell(isolated.addWrites(partial));
    }
  }

  @Override
  public synchronized Request.RunTask extend(Request.RunTask first) {
    int[] positions = IntStream.range(position, cursor.deferRecalls()).toArray();
    if (positions.length == 1) {
      return first;
    }
    inChild = true;
    int base = elements.indexOf(position);
    List<Integer> indexes =
        elements.indexes().isEmpty()
            ? List.of()
            : IntStream.of(positions).mapToObj(each -> elements.indexOf(each) - base).toList();
    return new Request.RunTask(
        first.key(),
        first.remainingNanos(),
        first.predictedNanos(),
        first.blocking(),
        first.priority(),
        first.computation(),
        BatchDecoder.select(attempt.task().input(), positions),
        new Request.Elements(positions.length, indexes),
        first.depth(),
        first.origin());
  }

  @Override
  public synchronized void onResult(Reply reply) {
    if (isolated.recordReply(reply) instanceof Reply.Partial(_, Reply.Results one, _)
        && one.count() > 0
        && inChild) {
      add(one);
      var _ = startElement();
    }
  }

  @Override
  public ElementContext running() {
    return element;
  }

  @Override
  public void onOverdue() {
    cursor.resumeRecalls();
    sendResults();
  }
}
