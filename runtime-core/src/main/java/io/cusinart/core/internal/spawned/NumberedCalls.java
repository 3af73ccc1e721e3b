package io.cusinart.core.internal.spawned;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.spawned.ActorTask.Failure;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A batch of calls that may be sent again, because the {@link ActorHost} runs each number once.
 * Without calls, it asks for the reply to its number, and keeps that batch from starting later.
 * Immutable by convention.
 *
 * @param incarnation that of the worker which has the object
 * @param caller the random id of the proxy that sends the batch
 * @param number higher than those of the caller's earlier batches
 * @param repeated whether an earlier copy may have arrived
 * @param timeoutMillis the actor's timeout; the caller sends copies for twice as long
 */
public record NumberedCalls(
    UUID id,
    String type,
    long incarnation,
    long caller,
    long number,
    boolean repeated,
    long timeoutMillis,
    List<byte[]> calls)
    implements DistributedComputation<Boolean, NumberedCalls.Answer>, NamedComputation {

  @Override
  public Answer execute(Boolean unused, TaskContext task) throws InterruptedException {
    return task.service(ActorHost.class).call(this, task);
  }

  @Override
  public String computationName() {
    return "calls of the actor " + type;
  }

  /**
   * The results of the calls that have run. There are none, and no flag is set, if the worker lacks
   * the actor.
   *
   * @param incarnation that of the worker which replies
   * @param failure the failure of the call that follows those with values, if any
   * @param timedOut whether the batch was cancelled during the last of these calls, or before the
   *     first
   * @param forgotten whether the worker does not know which calls have run
   */
  public record Answer(
      long incarnation,
      List<byte[]> values,
      @Nullable Failure failure,
      boolean timedOut,
      boolean forgotten) {

    static final Answer NOT_STARTED = new Answer(0, List.of(), null, true, false);
    static final Answer FORGOTTEN = new Answer(0, List.of(), null, false, true);

    /** Returns the answer with these results. */
    public static Answer of(ActorTask.Results results, boolean timedOut) {
      return new Answer(
          results.incarnation(), results.values(), results.failure(), timedOut, false);
    }

    /** Returns the number of calls that have started. */
    public int count() {
      return values.size() + (failure == null ? 0 : 1);
    }
  }
}
