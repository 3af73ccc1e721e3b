package io.cusinart.core.internal.spawned;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.spawned.ActorTask.Results;
import java.util.UUID;

/**
 * A call that does not change its actor, and runs together with others of its kind. Immutable by
 * convention.
 *
 * @param incarnation that of the worker which has the object
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ReadTask(UUID id, String type, long incarnation, byte[] call)
    implements DistributedComputation<Boolean, Results>, NamedComputation {

  /** The reads of one actor that run at once, which leaves blocking threads for other actors. */
  public static final int MAX_RUNNING = 64;

  @Override
  public Results execute(Boolean unused, TaskContext task) throws InterruptedException {
    return task.service(ActorHost.class).read(this, task);
  }

  @Override
  public String computationName() {
    return "read of the actor " + type;
  }
}
