/**
 * One replica of one shard: an actor with its Raft member, log and state machine. Not part of the
 * API.
 */
@NullMarked
package io.cusinart.sharding.internal.replica;

import org.jspecify.annotations.NullMarked;
