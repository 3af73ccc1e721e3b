package io.cusinart.core.engine;

import io.cusinart.api.NodeId;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.results.StoreFailure;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply.Flaw;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.serialization.exceptions.ExceptionCodec;
import io.cusinart.core.submission.EncodedTask;
import io.cusinart.core.submission.TaskBatch;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.TaskOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes results into outcomes. Runs user code, so it must not be called on the thread of an
 * actor. Thread-safe.
 */
final class OutcomeDecoder {

  private static final String OUT_OF_MEMORY =
      "the result does not fit into the submitter's heap (OutOfMemoryError); use engine.stream"
          + " instead of keeping all results, or raise -Xmx";

  private final UserObjectCodec codec;
  private final List<String> exceptions;

  /** Creates a decoder that accepts the exception classes that a task's origin lists. */
  OutcomeDecoder(UserObjectCodec codec, @Nullable Origin origin) {
    this.codec = codec;
    this.exceptions = origin == null ? List.of() : origin.exceptions();
  }

  /** Returns the outcome of a single task. */
  <O> Outcome<O> of(TaskOutcome outcome, Payload result, Receipt receipt) {
    return outcome instanceof TaskOutcome.Completed
        ? completed(() -> codec.decode(result), receipt)
        : withoutResult(outcome, receipt);
  }

  /** Names the input of a single task if nodes have died with it. */
  <O> Outcome<O> nameInput(Outcome<O> outcome, EncodedTask task, long index) {
    return CrashedInputs.name(outcome, codec, task, 0, index);
  }

  /**
   * Returns the outcome of a task or element without a result. If it completed, the outcome says
   * that the result was lost.
   */
  <O> Outcome<O> withoutResult(TaskOutcome outcome, Receipt receipt) {
    return switch (outcome) {
      case TaskOutcome.Completed _ ->
          new Outcome.Unknown<>("the reply of its node has no result", receipt);
      case TaskOutcome.Failed(RuntimeFailure cause) -> new Outcome.Failed<>(decode(cause), receipt);
      case TaskOutcome.Rejected(var reason, String detail, Duration retryAfter) ->
          new Outcome.Rejected<>(reason, detail, retryAfter, receipt);
      case TaskOutcome.Cancelled(boolean started, var by) ->
          new Outcome.Cancelled<>(started, by, receipt);
      case TaskOutcome.Unknown(String detail) -> new Outcome.Unknown<>(detail, receipt);
    };
  }

  /** Returns the outcomes of the elements in a reply, except those that arrived too late. */
  <O> List<Outcome<O>> ofElements(
      TaskBatch.ElementResults answered, TaskBatch.Receipts completed, TaskBatch.Receipts failed) {
    int[] elements = answered.elements();
    var outcomes = new ArrayList<Outcome<O>>(elements.length);
    int position = 0;
    Iterator<Flaw> flaws = answered.results().flaws().iterator();
    try (BatchDecoder reader = codec.reader(answered.results().values())) {
      for (; position < elements.length && reader.next(); position++) {
        @Nullable Flaw flaw = reader.isEmpty() && flaws.hasNext() ? flaws.next() : null;
        int element = elements[position];
        if (element == PendingElements.LATE) {
          continue;
        }
        outcomes.add(
            flaw == null
                ? completed(reader::value, completed.of(element))
                : new Outcome.Failed<>(cause(flaw, answered.node()), failed.of(element)));
      }
    } catch (RuntimeFailure.Invalid damaged) {
      // The elements that were not decoded are reported as failed below.
    }
    for (; position < elements.length; position++) {
      if (elements[position] != PendingElements.LATE) {
        var lost = new RuntimeFailure.Invalid("the result cannot be decoded: it is damaged");
        outcomes.add(new Outcome.Failed<>(lost, failed.of(elements[position])));
      }
    }
    return outcomes;
  }

  /** Returns the outcome of a value that was encoded apart from its task's result. */
  <O> Outcome<O> ofValue(Payload value, Receipt receipt) {
    return completed(() -> codec.decode(value), receipt);
  }

  RuntimeFailure cause(Flaw flaw, NodeId node) {
    return flaw.type().isEmpty()
        ? new RuntimeFailure.Invalid("on node " + node + ": " + flaw.message())
        : decode(flaw.undecodedFailure(node));
  }

  private RuntimeFailure decode(RuntimeFailure failure) {
    return new ExceptionCodec(codec, exceptions).decode(failure);
  }

  private interface ResultReader {
    @Nullable Object read();
  }

  // The cast is safe, because the caller's compiler has checked the result type of the computation.
  @SuppressWarnings({"unchecked", "NullAway"})
  private static <O> Outcome<O> completed(ResultReader result, Receipt receipt) {
    try {
      Object value = result.read();
      return value instanceof StoreFailure failure
          ? failure.toOutcome(receipt)
          : new Outcome.Completed<>((O) value, receipt);
    } catch (RuntimeFailure.Invalid unreadable) {
      return new Outcome.Failed<>(unreadable, receipt);
    } catch (IncompatibleClassException foreign) {
      String what = "the result cannot be decoded: " + foreign.getMessage();
      return new Outcome.Failed<>(new RuntimeFailure.Invalid(what), receipt);
    } catch (OutOfMemoryError _) {
      return new Outcome.Failed<>(new RuntimeFailure.Invalid(OUT_OF_MEMORY), receipt);
    } catch (Throwable thrown) { // the constructor is user code, and the stage must complete
      String what = "the result cannot be decoded: its class threw " + thrown.getClass().getName();
      return new Outcome.Failed<>(new RuntimeFailure.Invalid(what), receipt);
    }
  }
}
