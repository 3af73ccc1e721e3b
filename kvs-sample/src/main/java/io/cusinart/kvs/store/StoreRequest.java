package io.cusinart.kvs.store;

/**
 * A batch as a replica receives it. Immutable.
 *
 * @param version 0, or {@link StoreStateMachine#VERSION} if the sender knew that all replicas have
 *     it
 * @param wallMillis the leader's wall-clock time; 0 if the leader did not log it
 */
record StoreRequest(StoreBatch batch, int version, long wallMillis) {}
