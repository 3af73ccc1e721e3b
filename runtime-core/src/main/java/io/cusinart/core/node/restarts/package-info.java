/**
 * Planned restarts of workers, one at a time. {@code RestartPlanner} decides when a worker wants to
 * restart, and {@code RestartPermit} when another worker agrees. {@code RestartTurns} exchanges the
 * messages, and {@code RestartService} carries out the decisions.
 */
@NullMarked
package io.cusinart.core.node.restarts;

import org.jspecify.annotations.NullMarked;
