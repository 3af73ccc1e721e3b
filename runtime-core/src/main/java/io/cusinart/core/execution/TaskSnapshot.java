package io.cusinart.core.execution;

import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.ActorHeader;
import io.cusinart.core.serialization.Payload;
import org.jspecify.annotations.Nullable;

/**
 * One task, or one element of a batch, as its worker has received it. Immutable.
 *
 * @param request the request, which may contain further elements
 * @param name the name of the computation for people; empty if it has not been decoded
 * @param computation the class of the user's computation; null if the task cannot be replayed
 * @param input the encoded input of this task or element
 * @param inputText the text of the input if a child JVM has sent one, and otherwise null
 * @param build the shipped build, or null for the worker's own classes
 */
public record TaskSnapshot(
    TaskId id,
    Request.RunTask request,
    String name,
    @Nullable Class<?> computation,
    Payload input,
    @Nullable String inputText,
    TaskScope.@Nullable Build build) {

  /** Tests if the task creates or calls an actor, whose object only its worker has. */
  public boolean isOfActor() {
    return ActorHeader.isIn(request.originOrNone().headers());
  }

  TaskSnapshot withoutReplay() {
    return new TaskSnapshot(id, request, name, null, input, inputText, build);
  }
}
