package io.cusinart.core.operator.debug;

/**
 * The description of a recorded task. Immutable.
 *
 * @param computation the name of the computation
 * @param failure the exception's class and message; empty if the task was still running
 * @param stack the exception's stack trace, or empty
 */
public record TaskSummary(
    String task,
    String node,
    int attempt,
    long epochMillis,
    String computation,
    String failure,
    String stack) {}
