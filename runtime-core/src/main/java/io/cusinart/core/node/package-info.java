/**
 * The lifecycle of a node: start, membership, rejoin and shutdown.
 *
 * <p>A {@code RunningNode} has one {@code Incarnation} at a time: a member, whose actors {@code
 * NodeGuardian} starts, or a thin client, which holds leases. After a removal {@code RejoinLoop}
 * starts the next one from the {@code RejoinState}; {@code NodeShutdown} ends the last. The other
 * types are the node's settings, diagnostics and services.
 */
@NullMarked
package io.cusinart.core.node;

import org.jspecify.annotations.NullMarked;
