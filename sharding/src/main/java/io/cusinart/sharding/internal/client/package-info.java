/** Finds the leader of a shard, sends it requests, and repeats them safely. Not part of the API. */
@NullMarked
package io.cusinart.sharding.internal.client;

import org.jspecify.annotations.NullMarked;
