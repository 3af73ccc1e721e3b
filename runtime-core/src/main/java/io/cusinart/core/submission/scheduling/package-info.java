/**
 * Placement of tasks: decisions based on an immutable view of the cluster.
 *
 * <p>Free of side effects: no Pekko, I/O, clock, thread or randomness of its own. Times and random
 * numbers are arguments, so that a seeded simulation can test it.
 */
@NullMarked
package io.cusinart.core.submission.scheduling;

import org.jspecify.annotations.NullMarked;
