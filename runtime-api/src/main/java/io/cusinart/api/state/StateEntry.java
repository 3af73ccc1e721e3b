package io.cusinart.api.state;

/**
 * A name in use, as known to this node. Immutable.
 *
 * @param durable whether its changes wait for the disk
 * @param conflicting whether it is a {@link Versioned} with more than one version
 */
public record StateEntry(String name, StateKind kind, boolean durable, boolean conflicting) {}
