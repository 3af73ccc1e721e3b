package io.cusinart.sharding.replication;

import io.cusinart.sharding.internal.directory.ShardTable;

/**
 * The store that a node joins in place of its own. Immutable.
 *
 * @param dropsData false if the node's own store is empty
 */
record Succession(ShardTable store, boolean dropsData) {}
