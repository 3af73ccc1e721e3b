/**
 * The faults of nodes that stay alive: which failures of a task they may cause, and how operators
 * learn of them.
 */
@NullMarked
package io.cusinart.core.submission.faults;

import org.jspecify.annotations.NullMarked;
