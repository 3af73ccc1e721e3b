package io.cusinart.core.submission;

/**
 * A task or a batch that has its outcome. Immutable.
 *
 * @param elements number of tasks, which have consecutive ids from that of the trace on
 */
public record EndedTask(TaskTrace trace, int elements) {}
