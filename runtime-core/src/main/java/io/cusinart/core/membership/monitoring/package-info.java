/**
 * Decides which members a node monitors, and which of them it reports as unreachable. No class here
 * uses Pekko or a thread.
 */
@NullMarked
package io.cusinart.core.membership.monitoring;

import org.jspecify.annotations.NullMarked;
