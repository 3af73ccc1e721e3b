package io.cusinart.core.internal.names;

import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The factory that takes a name, and only then runs the program's factory. Immutable by convention.
 *
 * @param type the simple name of the type that the program has asked for
 * @param id that of the spawned actor
 * @param earlier the lost owner of the name, if it has one
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record NamedFactory(
    String name, String type, UUID id, NameStore.@Nullable Owner earlier, byte[] factory)
    implements ActorHandle.Factory<Object> {

  @Override
  public Object create(TaskContext task) throws Exception {
    return task.service(NameHost.class).create(this, task);
  }
}
