package io.cusinart.core.execution;

import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import org.jspecify.annotations.Nullable;

/**
 * One task, or one element of a batch, as its worker has received it. Immutable.
 *
 * @param request the request, which may contain further elements
 * @param computation the class of the user's computation
 * @param input the encoded input of this task or element
 * @param build the shipped build, or null for the worker's own classes
 */
public record TaskSnapshot(
    TaskId id,
    Request.RunTask request,
    Class<?> computation,
    Payload input,
    TaskScope.@Nullable Build build) {}
