package io.cusinart.core.internal.spawned;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.TaskContext;
import java.util.UUID;

/** Asks whether the running call of an actor waits for tasks or for other actors. Immutable. */
public record WaitQuery(UUID id)
    implements DistributedComputation<Boolean, Boolean>, NamedComputation {

  @Override
  public Boolean execute(Boolean unused, TaskContext task) {
    return task.service(ActorHost.class).isWaiting(id);
  }

  @Override
  public String computationName() {
    return "query of an actor";
  }
}
