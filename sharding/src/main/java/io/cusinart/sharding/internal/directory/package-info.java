/** The members as each node knows them, and the shards that they hold. Not part of the API. */
@NullMarked
package io.cusinart.sharding.internal.directory;

import org.jspecify.annotations.NullMarked;
