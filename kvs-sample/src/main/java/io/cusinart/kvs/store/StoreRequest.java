package io.cusinart.kvs.store;

/**
 * A batch as a replica receives it. Immutable.
 *
 * @param version {@link StoreStateMachine#VERSION}, or 0 in old entries of the log
 * @param wallMillis the leader's wall-clock time; 0 if the leader did not log it
 */
record StoreRequest(StoreBatch batch, int version, long wallMillis) {}
