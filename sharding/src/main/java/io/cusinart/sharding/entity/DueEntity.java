package io.cusinart.sharding.entity;

import java.time.Instant;

/**
 * An entity whose {@linkplain Due due time} has come. Immutable.
 *
 * @param id id of the entity
 * @param time its due time, rounded up to milliseconds, and not before 1970
 * @param version a number that increases whenever the entity saves a state
 */
public record DueEntity(String id, Instant time, long version) {}
