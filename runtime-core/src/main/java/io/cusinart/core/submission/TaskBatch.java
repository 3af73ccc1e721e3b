package io.cusinart.core.submission;

import io.cusinart.api.NodeId;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Results;
import io.cusinart.core.protocol.Reply.Timing;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.TaskOutcome;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The part of a batch that a single task does not have: elements with outcomes of their own.
 * Guarded by the lock of its {@link PendingTask}.
 *
 * @param pending the elements without an outcome
 * @param sink receives the outcome of each element once
 * @param deferred the failures of the elements that wait for another attempt
 */
public record TaskBatch(PendingElements pending, Sink sink, DeferredFailures deferred) {

  /** Creates a batch without failures. */
  public TaskBatch(PendingElements pending, Sink sink) {
    this(pending, sink, new DeferredFailures());
  }

  /** Receives the outcomes of elements. It must run user code on another thread. */
  public interface Sink {

    /**
     * Called when elements have run.
     *
     * @param completed creates the receipts of elements with a result
     * @param failed creates the receipts of elements without a result
     */
    void elementsEnded(ElementResults results, Receipts completed, Receipts failed);

    /**
     * Called when the batch has ended, with the outcome of all elements that did not have one yet.
     */
    void ended(TaskOutcome outcome, int[] elements, Receipts receipts);
  }

  /**
   * Results of some elements of a batch.
   *
   * @param results as received
   * @param elements indexes in the batch; {@link PendingElements#LATE} for a result that arrived
   *     too late, or an element that will be retried
   * @param node the node on which they ran
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and created for every reply.
  public record ElementResults(Results results, int[] elements, NodeId node) {

    /** Returns the index of the element at a position of its attempt, or {@code LATE}. */
    int elementAt(int position) {
      long offset = (long) position - results.first();
      return offset >= 0 && offset < elements.length
          ? elements[(int) offset]
          : PendingElements.LATE;
    }

    /** Returns the part of an attempt's time that one element accounts for. */
    Timing shareOf(Timing timing) {
      return new Timing(
          timing.queuedNanos(), timing.ranNanos() / (results.first() + results.count()));
    }

    /** Returns the position of each flaw, which a worker states only for transient ones. */
    int[] flawPositions() {
      List<Reply.Flaw> flaws = results.flaws();
      if (flaws.isEmpty()) {
        return new int[0];
      }
      int[] empty = BatchDecoder.findEmpty(results.values());
      return IntStream.range(0, flaws.size())
          .map(i -> i < empty.length ? results.first() + empty[i] : flaws.get(i).position())
          .toArray();
    }

    /** Returns the number of results from the result store that did not arrive too late. */
    int countReused() {
      int count = 0;
      for (int position : results.reused()) {
        count += elementAt(position) == PendingElements.LATE ? 0 : 1;
      }
      return count;
    }
  }

  /**
   * Makes the receipts of elements. Immutable.
   *
   * @param first id of the batch and of its first element
   * @param attempts attempts of the batch
   * @param elapsed time since submission
   */
  public record Receipts(TaskId first, List<Receipt.Attempt> attempts, Duration elapsed) {

    /** Copies the attempts once for all elements. */
    public Receipts {
      attempts = List.copyOf(attempts);
    }

    /** Returns the receipt of the element with this index. */
    public Receipt of(int element) {
      return new Receipt(Request.Elements.idOf(first, element), attempts, elapsed);
    }

    /**
     * Returns a copy in which the given attempt has ended. {@code share} is the part of its time
     * that one element accounts for.
     */
    Receipts with(int number, Receipt.End end, Timing share) {
      return new Receipts(
          first,
          attempts.stream().map(a -> a.number() == number ? ended(a, end, share) : a).toList(),
          elapsed);
    }

    private static Receipt.Attempt ended(Receipt.Attempt attempt, Receipt.End end, Timing share) {
      return new Receipt.Attempt(
          attempt.number(),
          attempt.node(),
          attempt.incarnation(),
          Duration.ofNanos(share.queuedNanos()),
          Duration.ofNanos(share.ranNanos()),
          end);
    }
  }

  /**
   * Completes the elements in {@code reply}; returns their number.
   *
   * @param attempt number of the attempt that has sent the reply
   */
  int deliver(int attempt, ElementResults reply, Timing timing, Receipts receipts) {
    Results results = reply.results();
    int before = pending.count();
    pending.complete(reply.elements());
    int accepted = before - pending.count();
    if (!results.flaws().isEmpty()) {
      pending.recordFailure();
    }
    if (accepted > 0) {
      Timing share = reply.shareOf(timing);
      sink.elementsEnded(
          reply,
          receipts.with(attempt, Receipt.End.COMPLETED, share),
          receipts.with(attempt, Receipt.End.FAILED, share));
    }
    return accepted;
  }

  /** Ends the elements without an outcome. One with a deferred failure fails with its own. */
  void end(TaskOutcome outcome, Receipts receipts) {
    int[] elements = pending.pendingIndexes();
    if (deferred.isEmpty()
        || !(outcome instanceof TaskOutcome.Failed(RuntimeFailure.ComputationFailed common))) {
      sink.ended(outcome, elements, receipts);
      return;
    }
    for (int element : elements) {
      var own = new TaskOutcome.Failed(deferred.of(element).orElse(common));
      sink.ended(own, new int[] {element}, receipts);
    }
  }

  /** Assigns the pending elements to a new attempt and returns them. */
  Request.Elements assignTo(int attempt) {
    int[] indexes = pending.assignTo(attempt);
    boolean all = indexes.length == pending.total();
    return new Request.Elements(
        indexes.length, all ? List.of() : Arrays.stream(indexes).boxed().toList());
  }

  /** Selects the inputs of these elements from the encoded inputs of the whole batch. */
  static Payload inputsOf(Request.Elements elements, Payload all) {
    return elements.indexes().isEmpty()
        ? all
        : BatchDecoder.select(
            all, elements.indexes().stream().mapToInt(Integer::intValue).toArray());
  }
}
