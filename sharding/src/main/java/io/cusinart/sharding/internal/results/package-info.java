/**
 * The {@link io.cusinart.api.ResultStore} of effectively-once delivery, on Raft shards. Not part of
 * the API.
 */
@NullMarked
package io.cusinart.sharding.internal.results;

import org.jspecify.annotations.NullMarked;
