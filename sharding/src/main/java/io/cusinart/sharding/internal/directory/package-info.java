/**
 * What each node knows of the other members and of the shards that they hold. Not part of the API.
 */
@NullMarked
package io.cusinart.sharding.internal.directory;

import org.jspecify.annotations.NullMarked;
