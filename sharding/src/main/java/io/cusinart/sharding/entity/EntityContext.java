package io.cusinart.sharding.entity;

import java.time.Instant;

/**
 * The circumstances of a command to a {@link ContextualEntity}. Immutable.
 *
 * @param type name under which the entity's type was declared
 * @param id id of the entity
 * @param time wall-clock time, in milliseconds, of the node that executes the command; it can go
 *     backwards when another node takes over
 */
public record EntityContext(String type, String id, Instant time) {}
