package io.cusinart.core.protocol;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.cusinart.api.NodeId;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.WireMessage;
import io.cusinart.core.serialization.exceptions.ExceptionCodec;
import io.cusinart.core.serialization.exceptions.ProgramLines;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A reply of an executor to a submitter, over any transport. Immutable. */
public sealed interface Reply extends WireMessage {

  /** Returns the attempt that this reply concerns. */
  AttemptKey key();

  /**
   * Durations of an attempt on its executor.
   *
   * @param queuedNanos time in the queue
   * @param ranNanos time in the body, including decoding and encoding
   * @param cpuNanos processor time within {@code ranNanos}; 0 if it was not measured
   * @param waitedNanos time within {@code ranNanos} in which the body waited for its own tasks
   *     while others ran in its place; omitted from the message if 0
   */
  record Timing(
      long queuedNanos,
      long ranNanos,
      long cpuNanos,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long waitedNanos) {

    /**
     * If the processor time of a body is less than its run time divided by this number, the body
     * mostly waits, and its processor time says little about its cost.
     */
    private static final int MOSTLY_WAITS = 4;

    /**
     * Creates the durations of an attempt whose processor time was not measured and that did not
     * wait for tasks.
     */
    public Timing(long queuedNanos, long ranNanos) {
      this(queuedNanos, ranNanos, 0, 0);
    }

    /**
     * Returns the cost of this attempt, from which the cost model learns. It is the processor time,
     * which does not depend on the load of the machine. If that was not measured, or the body
     * mostly waited for something other than its own tasks, it is the run time. The time spent
     * waiting for its own tasks is never included, because it is part of their cost.
     */
    public long costNanos() {
      long heldNanos = Math.max(1, ranNanos - waitedNanos);
      return cpuNanos >= heldNanos / MOSTLY_WAITS && cpuNanos > 0 ? cpuNanos : heldNanos;
    }
  }

  /**
   * The body returned a result. {@code load} is null in most replies.
   *
   * @param reused whether the result was read from the result store
   */
  record Completed(
      AttemptKey key,
      Payload result,
      Timing timing,
      @Nullable LoadReport load,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean reused)
      implements Reply {

    public Completed {
      requireNonNull(key, "key");
      requireNonNull(result, "result");
      requireNonNull(timing, "timing");
    }

    /** Creates a reply with a result that the body has computed. */
    public Completed(AttemptKey key, Payload result, Timing timing, @Nullable LoadReport load) {
      this(key, result, timing, load, false);
    }

    /** Returns a copy with this load report. */
    public Completed withLoad(@Nullable LoadReport newLoad) {
      return new Completed(key, result, timing, newLoad, reused);
    }
  }

  /**
   * Outcomes of consecutive elements of a batch.
   *
   * @param first position of the first one among the elements of the attempt, from 0
   * @param count number of elements
   * @param values their results as a {@code BatchEncoder} writes them, with an empty value for each
   *     failed element
   * @param flaws the errors of the failed elements, in order
   * @param reused positions of the elements whose results were read from the result store
   */
  record Results(
      int first,
      int count,
      Payload values,
      List<Flaw> flaws,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Integer> reused) {

    public Results {
      requireNonNull(values, "values");
      flaws = List.copyOf(requireNonNull(flaws, "flaws"));
      reused = List.copyOf(requireNonNullElse(reused, List.of()));
    }

    /** Creates outcomes without a result from the result store. */
    public Results(int first, int count, Payload values, List<Flaw> flaws) {
      this(first, count, values, flaws, List.of());
    }
  }

  /**
   * The error of an element without a result.
   *
   * @param type class of the exception that the body threw; empty if the body did not run or its
   *     result cannot be sent
   * @param message message of the exception, or a description of the error
   * @param stack stack trace of the exception, or empty
   * @param retryAfterNanos as in {@link Threw}
   * @param position of a transient error, the element's position among those of the attempt
   * @param exceptions as in {@link Threw}
   * @param missingService as in {@link Threw}
   */
  record Flaw(
      String type,
      String message,
      String stack,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long retryAfterNanos,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) int position,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Payload exceptions,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean missingService) {

    public Flaw {
      requireNonNull(type, "type");
      requireNonNull(message, "message");
      requireNonNull(stack, "stack");
    }

    /** Creates an error that consists only of text. */
    public Flaw(String type, String message, String stack, long retryAfterNanos, int position) {
      this(type, message, stack, retryAfterNanos, position, null, false);
    }

    /** Creates an error that is not transient. */
    public Flaw(String type, String message, String stack) {
      this(type, message, stack, 0, 0);
    }

    /** Returns this error as that of the element at a position of its attempt. */
    public Flaw at(int element) {
      int named = retryAfterNanos == 0 ? 0 : element;
      return new Flaw(type, message, stack, retryAfterNanos, named, exceptions, missingService);
    }

    /** Returns this error as the reply of a single task. */
    public Threw toReply(AttemptKey key, Timing timing) {
      return new Threw(
          key, type, message, stack, timing, retryAfterNanos, exceptions, missingService);
    }

    /** Returns the failure of a body that has thrown on this node, see {@link ExceptionCodec}. */
    public RuntimeFailure undecodedFailure(NodeId node) {
      return ExceptionCodec.undecoded(node, type, message, stack, exceptions);
    }
  }

  /** Outcomes of some elements of a batch. More replies follow. */
  record Partial(AttemptKey key, Results results, Timing timing) implements Reply {

    public Partial {
      requireNonNull(key, "key");
      requireNonNull(results, "results");
      requireNonNull(timing, "timing");
    }
  }

  /**
   * Outcomes of the last elements of a batch. If an element was in none of the replies, its outcome
   * was lost in transit. {@code load} is null in most replies.
   */
  record Finished(AttemptKey key, Results results, Timing timing, @Nullable LoadReport load)
      implements Reply {

    public Finished {
      requireNonNull(key, "key");
      requireNonNull(results, "results");
      requireNonNull(timing, "timing");
    }

    /** Returns a copy with this load report. */
    public Finished withLoad(@Nullable LoadReport newLoad) {
      return new Finished(key, results, timing, newLoad);
    }
  }

  /**
   * The body threw an exception.
   *
   * @param retryAfterNanos above 0 if the failure is transient: the delay before another attempt
   * @param exceptions the exceptions in the chain of causes whose classes the submitter has listed
   * @param missingService whether the cause is a service that this worker lacks; such a failure is
   *     also transient
   */
  record Threw(
      AttemptKey key,
      String type,
      String message,
      String stack,
      Timing timing,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long retryAfterNanos,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Payload exceptions,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean missingService)
      implements Reply {

    public Threw {
      requireNonNull(key, "key");
      requireNonNull(type, "type");
      requireNonNull(message, "message");
      requireNonNull(stack, "stack");
      requireNonNull(timing, "timing");
    }

    /** Creates the reply for a failure that consists only of text. */
    public Threw(
        AttemptKey key,
        String type,
        String message,
        String stack,
        Timing timing,
        long retryAfterNanos) {
      this(key, type, message, stack, timing, retryAfterNanos, null, false);
    }

    /** Creates the reply for a failure that is not transient. */
    public Threw(AttemptKey key, String type, String message, String stack, Timing timing) {
      this(key, type, message, stack, timing, 0);
    }

    /** Returns the failure in the form that the element of a batch has. */
    public Flaw flaw() {
      return new Flaw(type, message, stack, retryAfterNanos, 0, exceptions, missingService);
    }
  }

  /**
   * A reply together with the attempt's writes to replicated state. On a channel, the writes are a
   * field of that reply. Between actors, they precede it as a {@link #report}.
   */
  record WithWrites(Reply reply, StateToken writes) implements Reply {
    /** The key of a report, which belongs to no task. */
    public static final AttemptKey REPORT_KEY = new AttemptKey(new TaskId(0, 0), 0, 0);

    /** Returns the reply with these writes, or the reply itself if there are none. */
    public static Reply of(Reply reply, StateToken writes) {
      if (reply instanceof WithWrites(Reply inner, StateToken earlier)) {
        return new WithWrites(inner, earlier.merge(writes));
      }
      return writes.isEmpty() ? reply : new WithWrites(reply, writes);
    }

    @Override
    public AttemptKey key() {
      return reply.key();
    }

    /** Returns the writes as an actor message. */
    public Reported report() {
      return new Reported(REPORT_KEY, 0, writes.toText());
    }
  }

  /** The executor could not decode the task, or cannot send its result. */
  record Unusable(AttemptKey key, String message) implements Reply {

    public Unusable {
      requireNonNull(key, "key");
      requireNonNull(message, "message");
    }
  }

  /**
   * The executor lacks a class of the task or has a different build of it. The task was not
   * started, and another node may be able to run it.
   *
   * @param identity fingerprint of the class, as in {@link
   *     io.cusinart.core.serialization.Payload#classes()}
   */
  record Foreign(AttemptKey key, long identity, String message) implements Reply {

    public Foreign {
      requireNonNull(key, "key");
      requireNonNull(message, "message");
    }
  }

  /** The executor rejected the attempt and never started it. */
  record Refused(AttemptKey key, Outcome.Reason reason, String detail, Duration retryAfter)
      implements Reply {

    /**
     * Replaces a reason that this version does not know by {@code QUEUE_FULL}, since every reason
     * means that the task was not started.
     */
    public Refused {
      requireNonNull(key, "key");
      reason = requireNonNullElse(reason, Outcome.Reason.QUEUE_FULL);
      requireNonNull(detail, "detail");
      requireNonNull(retryAfter, "retryAfter");
    }
  }

  /** The executor cancelled the attempt. */
  record GivenUp(AttemptKey key, boolean started) implements Reply {

    public GivenUp {
      requireNonNull(key, "key");
    }
  }

  /**
   * The executor does not have the attempt. If it ever had it, its reply was sent before this one.
   */
  record Missing(AttemptKey key) implements Reply {

    public Missing {
      requireNonNull(key, "key");
    }
  }

  /** Progress that the body reported. */
  record Reported(AttemptKey key, double fraction, String note) implements Reply {

    public Reported {
      requireNonNull(key, "key");
      requireNonNull(note, "note");
    }
  }

  /**
   * The executor has returned work that it never started.
   *
   * @param kept number of leading elements of a batch with which the attempt continues; 0 if the
   *     whole attempt was returned
   * @param missing the shared results that the executor could not fetch, if that is the reason: the
   *     tasks that have computed them, each with the incarnation of a holder that was tried
   * @param lacksCopy whether the reason is that the heap has no room for a further copy of the
   *     job's computation
   */
  record Recalled(
      AttemptKey key,
      int kept,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AttemptKey> missing,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean lacksCopy)
      implements Reply {
    public Recalled {
      requireNonNull(key, "key");
      missing = List.copyOf(requireNonNullElse(missing, List.of()));
    }

    /** Creates the reply to a {@link Request.Recall}. */
    public Recalled(AttemptKey key, int kept) {
      this(key, kept, List.of(), false);
    }
  }

  /**
   * The state of a worker pool.
   *
   * @param threads number of long tasks that one submitter should have in the pool
   * @param idle threads without a task
   * @param queued waiting tasks of all submitters
   */
  record Pool(int threads, int idle, int queued) {}

  /** The state of the executor's pools, with the key of the {@link Request.Backlog}. */
  record Capacity(AttemptKey key, Pool cpu, Pool blocking) implements Reply {
    public Capacity {
      requireNonNull(key, "key");
      requireNonNull(cpu, "cpu");
      requireNonNull(blocking, "blocking");
    }
  }

  /**
   * The place of a running body. An executor also sends it when it cancels an overdue attempt.
   *
   * @param element the index in its batch of the element that runs; 0 for a single task
   * @param timedOut whether the attempt is being cancelled at its deadline
   * @param frames the stack, innermost frame first, with one frame on each line
   */
  record Located(AttemptKey key, int element, boolean timedOut, long ranNanos, String frames)
      implements Reply {
    public Located {
      requireNonNull(key, "key");
      requireNonNull(frames, "frames");
    }

    /** Returns the id of the task or element that runs. */
    public TaskId task() {
      return Request.Elements.idOf(key.task(), element);
    }

    /** Returns the innermost frame of the user's program. */
    public Optional<String> line() {
      return ProgramLines.find(frames.lines().toList());
    }
  }

  /**
   * The executor's heap is filling up while it has this attempt.
   *
   * @param suspect whether this attempt may be the cause
   * @param proven whether this attempt has allocated the memory, and it survived a full collection
   */
  record HeapWarning(AttemptKey key, boolean suspect, boolean proven) implements Reply {
    public HeapWarning {
      requireNonNull(key, "key");
    }
  }
}
