package io.cusinart.core.execution;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.api.internal.Recomputable;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Flaw;
import io.cusinart.core.protocol.Reply.Results;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.IndependenceHeader;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.BatchEncoder;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.submission.faults.NodeFaults;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the elements of one batch one after the other, on one thread of a worker pool.
 *
 * <p>An element that fails does not affect the others. Results are sent at intervals, so that slow
 * elements do not delay the results of earlier ones, and before they become too large for one
 * message. If one element takes so long that the batch is recalled, another thread sends them.
 */
final class BatchAttempt {

  private static final long SEND_INTERVAL_NANOS = 5_000_000;
  private static final int MAX_MESSAGE_BYTES = BatchEncoder.FULL_BYTES;
  private static final int BYTES_PER_CHAR = 3;

  private final TaskAttempt attempt;
  private final DistributedComputation<?, ?> body;
  private final Request.RunTask task;
  private final Request.Elements elements;
  private final BatchDecoder inputs;
  private final BatchEncoder results;
  private final List<Flaw> flaws = new ArrayList<>();
  private final List<Integer> reused = new ArrayList<>();
  private final @Nullable IndependentElements independent;
  private final PipelinedBatch pipeline;
  private volatile @Nullable ElementContext running;
  private int flawBytes;
  private int sent;
  private long sentNanos;

  private BatchAttempt(
      TaskAttempt attempt,
      DistributedComputation<?, ?> body,
      Request.Elements elements,
      BatchDecoder inputs,
      BatchEncoder results) {
    this.attempt = attempt;
    this.body = body;
    this.task = attempt.task();
    this.elements = elements;
    this.inputs = inputs;
    this.results = results;
    this.independent =
        IndependenceHeader.isIn(task.originOrNone().headers())
            ? new IndependentElements(attempt, body)
            : null;
    this.pipeline = new PipelinedBatch(attempt, elements);
    this.sentNanos = attempt.context().clock().getAsLong();
  }

  /**
   * Runs all elements, or those before a cancellation, and returns the last reply of the attempt.
   */
  static Reply run(
      TaskAttempt attempt, DistributedComputation<?, ?> body, Request.Elements elements) {
    var codec = attempt.body().codec();
    try (BatchDecoder inputs = codec.reader(attempt.task().input());
        BatchEncoder results = codec.writer()) {
      return new BatchAttempt(attempt, body, elements, inputs, results).runWithRecalls();
    }
  }

  private Reply runWithRecalls() {
    attempt.cursor().setRecallListener(this::sendEarlierResults);
    try {
      return pipeline.run(this::runAll);
    } finally {
      attempt.cursor().setRecallListener(null);
    }
  }

  /** Sends the results that wait behind the running element, and its latest progress report. */
  private synchronized void sendEarlierResults() {
    ElementContext element = running;
    if (element != null) {
      if (results.count() > 0) {
        attempt.body().flushLines();
        pipeline.send(
            new Reply.Partial(task.key(), takeResults(results.count()), new Reply.Timing(0, 0)));
      }
      element.sendProgress();
    }
  }

  /** Runs the body of an element. Only meanwhile may another thread use the results. */
  private @Nullable Object execute(@Nullable Object input, int position) throws Exception {
    var element = new ElementContext(attempt, elements.indexOf(position));
    running = element;
    try {
      return independent == null
          ? attempt.body().execute(body, input, element)
          : independent.execute(input, element);
    } finally {
      synchronized (this) {
        running = null;
      }
    }
  }

  private Reply runAll() {
    try {
      BatchCursor cursor = attempt.cursor();
      long startNanos = sentNanos;
      for (int position = 0; cursor.start(position); position++) {
        boolean ran = moveToNext() && runOne(position);
        long endNanos = attempt.context().clock().getAsLong();
        cursor.recordTime(position, endNanos - startNanos);
        if (!ran) {
          return new Reply.GivenUp(task.key(), true);
        }
        sendIfDue(endNanos);
        startNanos = sentNanos - endNanos > 0 ? sentNanos : endNanos;
        cursor.recordResumption(startNanos);
      }
    } catch (RuntimeFailure.Invalid damaged) {
      sendAll();
      return new Reply.Unusable(task.key(), String.valueOf(damaged.getMessage()));
    }
    return new Reply.Finished(task.key(), takeResults(results.count()), pipeline.timing(), null);
  }

  /** Moves to the next input. Returns false if the batch was cancelled. */
  private boolean moveToNext() {
    // Clears the interrupt status, because an interrupt of the previous body must not reach the
    // next one. No cancellation is lost, because it sets its flag before it interrupts the thread.
    Thread.interrupted();
    if (attempt.cancelled()) {
      sendAll();
      return false;
    }
    if (!inputs.next()) {
      throw new RuntimeFailure.Invalid("the batch has fewer inputs than it declares");
    }
    return true;
  }

  /** Runs one element. Returns false if its body stopped because of a cancellation. */
  private boolean runOne(int position) {
    @Nullable Object input;
    try {
      input = inputs.value();
    } catch (IncompatibleClassException foreign) {
      // Sends the results of the earlier elements. Another node may be able to decode this element
      // and the following ones.
      sendAll();
      throw foreign;
    } catch (RuntimeFailure.Invalid unreadable) {
      if (body.getClass().isAnnotationPresent(Recomputable.class)
          && NodeFaults.isNamedBy(unreadable.getMessage())) {
        throw unreadable; // Another node gets this element and the following ones.
      }
      addFlaw(unusable(ThrowableFormatter.shorten(unreadable.getMessage())));
      return true;
    } catch (Throwable thrown) { // an error in a user's constructor
      addFlaw(ThrowableFormatter.of(thrown));
      return true;
    }
    @Nullable Object result;
    try {
      result = execute(input, position);
      attempt.body().views.onTaskEnd(!attempt.cancelled());
    } catch (Throwable thrown) { // everything that user code throws fails this element only
      attempt.body().views.onTaskEnd(false);
      if (attempt.isGivenUpBy(thrown)) {
        sendAll();
        return false;
      }
      Flaw flaw = ThrowableFormatter.of(thrown);
      var _ = attempt.body().failures().recordException(currentTask(), inputs.encoded(), flaw);
      addFlaw(attempt.body().complete(flaw, thrown, position));
      return true;
    }
    addResult(result, position);
    return true;
  }

  private void addResult(@Nullable Object result, int position) {
    try {
      results.add(ReusedResult.unwrap(result));
    } catch (RuntimeFailure.Invalid unsendable) {
      addFlaw(
          unusable(
              "the result cannot be sent: " + ThrowableFormatter.shorten(unsendable.getMessage())));
      return;
    } catch (Throwable thrown) { // an error in a user's accessor
      addFlaw(ThrowableFormatter.of(thrown));
      return;
    }
    if (result instanceof ReusedResult) {
      reused.add(position);
    }
    if (results.size() + flawBytes >= MAX_MESSAGE_BYTES) {
      if (results.count() > 1) {
        send(results.count() - 1);
      }
      if (results.size() >= MAX_MESSAGE_BYTES) {
        sendAll();
      }
    }
  }

  private TaskId currentTask() {
    return new RunningAttempt(attempt).currentTask();
  }

  private static Flaw unusable(String message) {
    return new Flaw("", message, "");
  }

  private void addFlaw(Flaw flaw) {
    int chars = flaw.type().length() + flaw.message().length() + flaw.stack().length();
    int bytes = BYTES_PER_CHAR * chars + (flaw.exceptions() == null ? 0 : flaw.exceptions().size());
    if (results.size() + flawBytes + bytes >= MAX_MESSAGE_BYTES) {
      sendAll();
    }
    if (independent != null && sent + results.count() == 0) {
      // The retry of the first element has the id of the batch, and must not wait for the others.
      var _ = attempt.recall();
    }
    results.addNothing();
    flaws.add(flaw);
    attempt.body().failures().recordFlaw(currentTask(), inputs.encoded(), flaw);
    flawBytes += bytes;
  }

  private void sendIfDue(long nowNanos) {
    if (nowNanos - sentNanos >= SEND_INTERVAL_NANOS) {
      sendAll();
    }
  }

  private void sendAll() {
    send(results.count());
  }

  private void send(int count) {
    if (count > 0) {
      attempt.body().flushOutput();
      pipeline.send(new Reply.Partial(task.key(), takeResults(count), pipeline.timing()));
      sentNanos = attempt.context().clock().getAsLong();
    }
  }

  /**
   * Removes the results and errors of the first {@code count} elements. These are either all
   * elements, or all except the last one, which then has a result.
   */
  private Results takeResults(int count) {
    boolean all = count == results.count();
    boolean keepsLast = !reused.isEmpty() && reused.getLast() == sent + count;
    List<Integer> positions = reused.subList(0, reused.size() - (keepsLast ? 1 : 0));
    var taken =
        new Results(sent, count, all ? results.take() : results.takeAllButLast(), flaws, positions);
    positions.clear();
    sent += count;
    flaws.clear();
    flawBytes = 0;
    return taken;
  }
}
