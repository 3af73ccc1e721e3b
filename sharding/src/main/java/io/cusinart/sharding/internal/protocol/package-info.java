/** The messages between the nodes of a shard, and their encoding. Not part of the API. */
@NullMarked
package io.cusinart.sharding.internal.protocol;

import org.jspecify.annotations.NullMarked;
