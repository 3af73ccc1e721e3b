/**
 * The copy of all replicated state on this node, and its replication.
 *
 * <p>A {@link io.cusinart.state.replica.Replica} holds 1,024 buckets for names in memory and as
 * many for durable names, in plain Java: it outlives the node's actor system. Updates run on the
 * caller's thread. {@code ChangeExchange} sends the changes to other workers and repairs gaps.
 * {@code StateSynchronizer} passes the buckets to Pekko's replicator, which stores durable ones and
 * gossips a small state. The replicator's copy of a bucket is backed by this replica, so everything
 * that it merges is immediately visible here. Calls that require a majority bypass the replicator:
 * {@code PeerReplicaClient} asks the other replicas directly.
 *
 * <p>Time, threads and random numbers come from the node's scheduler, and the replicator is behind
 * {@code BucketStore}, so all other classes also run in a simulation.
 */
@NullMarked
package io.cusinart.state.replica;

import org.jspecify.annotations.NullMarked;
