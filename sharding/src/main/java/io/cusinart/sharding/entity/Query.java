package io.cusinart.sharding.entity;

/**
 * The mark of a command that only reads. A stored entity answers it without a log entry, once a
 * majority has confirmed that its state is current. The entity must not save a state for it.
 */
public interface Query {}
