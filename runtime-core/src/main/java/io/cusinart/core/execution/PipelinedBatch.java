package io.cusinart.core.execution;

import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Timing;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.services.Registration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the elements of a batch overlap their calls to a store. They can read the inputs ahead, and
 * return results that are sent only when the store has confirmed them. A batch whose elements do
 * not ask for this is not affected.
 *
 * <p>Only the time in the user's code is reported as run time, and the rest as time in the queue.
 * Otherwise the waits for the store would keep the submitter from forming batches that share them.
 *
 * <p>Used by the thread of the batch, except where a method says otherwise.
 */
public final class PipelinedBatch {

  /** An element with its decoded input. */
  public record Element(int position, TaskId id, @Nullable Object input) {}

  /**
   * The least run time that is reported for an element, which is about what its calls cost the
   * store. It keeps the submitter from queueing many full batches for one thread.
   */
  private static final long MIN_ELEMENT_NANOS = 100_000;

  private final TaskAttempt attempt;
  private final Request.Elements elements;
  private @Nullable Registration state;
  private volatile @Nullable UnconfirmedResults unconfirmed;
  private Timing userTime = new Timing(0, 0);
  private volatile @Nullable Timing userStart;

  PipelinedBatch(TaskAttempt attempt, Request.Elements elements) {
    this.attempt = attempt;
    this.elements = elements;
  }

  /** Returns the batch of the calling thread's task; empty if the task runs alone. */
  public static Optional<PipelinedBatch> of(TaskContext task) {
    return task instanceof ElementContext && BodyThreads.caller() instanceof TaskAttempt attempt
        ? Optional.ofNullable(attempt.pipeline)
        : Optional.empty();
  }

  /** Returns what the elements share. The first one creates it, and it is closed after the last. */
  public <T extends Registration> T stateOf(Class<T> type, Supplier<T> factory) {
    if (state == null) {
      state = factory.get();
    }
    return type.cast(state);
  }

  /** Returns the position of the running element. Thread-safe. */
  public int position() {
    return attempt.cursor().started() - 1;
  }

  /** Tests if no element will follow the running one. */
  public boolean isAtLast() {
    return attempt.cursor().isAtLast();
  }

  /**
   * Decodes further copies of the inputs behind the running element, as far as they can be read.
   */
  public List<Element> readAhead() {
    var ahead = new ArrayList<Element>();
    int running = position();
    try (BatchDecoder inputs = attempt.body().codec().reader(attempt.task().input())) {
      for (int position = 0; position < attempt.task().count() && inputs.next(); position++) {
        if (position > running) {
          TaskId id = Request.Elements.idOf(attempt.id(), elements.indexOf(position));
          ahead.add(new Element(position, id, inputs.value()));
        }
      }
    } catch (RuntimeException | Error _) {
      // The element fails in the same way when it is its turn.
    }
    return ahead;
  }

  /** Records that the user's code of the running element begins. */
  public void startRunTime() {
    userStart = attempt.timing();
  }

  /** Tests if the user's code is running. Thread-safe. */
  public boolean runsUserCode() {
    return userStart != null;
  }

  /** Records that the user's code has ended, if it has begun. */
  public void stopRunTime() {
    Timing start = userStart;
    if (start != null) {
      Timing end = attempt.timing();
      userStart = null;
      userTime =
          new Timing(
              0,
              userTime.ranNanos() + end.ranNanos() - start.ranNanos(),
              userTime.cpuNanos() + end.cpuNanos() - start.cpuNanos(),
              userTime.waitedNanos() + end.waitedNanos() - start.waitedNanos());
    }
  }

  /**
   * Holds the result of the running element back until a stage completes.
   *
   * @param verdict completes empty if the result stands, and otherwise with a function that returns
   *     what to send in its place
   */
  public void confirmLater(CompletableFuture<Optional<Supplier<Object>>> verdict) {
    UnconfirmedResults held = unconfirmed;
    if (held == null) {
      held = new UnconfirmedResults(attempt);
      unconfirmed = held;
    }
    held.add(position(), verdict);
  }

  /** Makes recalls wait, because the batch is late only for the sake of the store. */
  public void deferRecalls() {
    var _ = attempt.cursor().deferRecalls();
  }

  /** Carries out a recall that has waited, and lets later ones take effect. Thread-safe. */
  public void resumeRecalls() {
    attempt.cursor().resumeRecalls();
  }

  /** Returns the durations of the batch up to now. */
  Timing timing() {
    Timing all = attempt.timing();
    if (state == null) {
      return all;
    }
    long leastNanos = Math.min(all.ranNanos(), MIN_ELEMENT_NANOS * (position() + 1));
    long ranNanos = Math.max(leastNanos, userTime.ranNanos());
    long queuedNanos = all.queuedNanos() + all.ranNanos() - ranNanos;
    return new Timing(queuedNanos, ranNanos, userTime.cpuNanos(), userTime.waitedNanos());
  }

  /** Sends results as soon as they and all earlier ones are confirmed. Thread-safe. */
  void send(Reply.Partial results) {
    UnconfirmedResults held = unconfirmed;
    if (held == null) {
      attempt.tell(results);
    } else {
      held.send(results);
    }
  }

  /** Runs the batch, and returns its last reply when the earlier ones were sent. */
  Reply run(Supplier<Reply> batch) {
    attempt.pipeline = this;
    Reply last;
    try {
      last = batch.get();
    } catch (RuntimeException | Error failed) {
      var _ = finish(new Reply.GivenUp(attempt.task().key(), true));
      throw failed;
    }
    return finish(last);
  }

  private Reply finish(Reply last) {
    if (state != null) {
      state.close();
    }
    UnconfirmedResults held = unconfirmed;
    if (held == null) {
      return last;
    }
    // The last body may have left an interrupt. A cancellation sets its flag before it interrupts.
    Thread.interrupted();
    attempt.releaseSlot();
    try {
      return attempt.cancelled() ? giveUp() : held.finish(last);
    } catch (CancellationException _) {
      return giveUp();
    } finally {
      attempt.reclaimSlot();
    }
  }

  private Reply giveUp() {
    return new Reply.GivenUp(attempt.task().key(), true);
  }
}
