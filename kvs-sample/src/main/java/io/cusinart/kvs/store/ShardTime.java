package io.cusinart.kvs.store;

/**
 * A reading of both clocks of a shard. Immutable.
 *
 * @param groupMillis time of the Raft group, which is monotonic and pauses without a leader
 * @param wallMillis milliseconds since 1970 by the leader's clock
 */
record ShardTime(long groupMillis, long wallMillis) {}
