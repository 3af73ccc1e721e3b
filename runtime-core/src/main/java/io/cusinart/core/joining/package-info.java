/**
 * The search for a node's cluster: at its start, after its removal, and while it is alone.
 *
 * <p>{@link io.cusinart.core.joining.ClusterDiscovery} is the entry point; {@code JoinDecision} has
 * the rules.
 */
@NullMarked
package io.cusinart.core.joining;

import org.jspecify.annotations.NullMarked;
