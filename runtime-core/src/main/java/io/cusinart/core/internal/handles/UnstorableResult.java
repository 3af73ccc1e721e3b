package io.cusinart.core.internal.handles;

/**
 * Returned by a computation in place of a result that cannot be stored. The task then fails as one
 * whose result cannot be sent, and not as one whose body has thrown.
 *
 * @param message one line with the reason and the remedy
 */
public record UnstorableResult(String message) {}
