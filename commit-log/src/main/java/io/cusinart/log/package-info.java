/** A durable, replicated commit log. {@link io.cusinart.log.CommitLogs} is the entry point. */
@NullMarked
package io.cusinart.log;

import org.jspecify.annotations.NullMarked;
