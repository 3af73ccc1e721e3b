/**
 * Runs the shards of one service on a node. {@link io.cusinart.sharding.replication.RaftShards} is
 * the entry point; the other classes decide where replicas belong, and move and recover them.
 *
 * <h2>How a command gets from a caller to disk</h2>
 *
 * <ol>
 *   <li>{@code RaftShards.execute} passes it to the shard's {@code ShardClient} in {@code
 *       internal.client}, which gives it a session and a sequence number, so that a retry is
 *       idempotent.
 *   <li>{@code ShardRouter} looks up the leader in {@code internal.directory}. If that is another
 *       node, it sends a {@code ShardRequest} of {@code internal.protocol} there.
 *   <li>On the leader, the router puts the command into the mailbox of the {@code ShardReplica} in
 *       {@code internal.replica}. Its actor combines the waiting commands into one log entry and
 *       proposes it to the {@code RaftMember} in {@code raft}.
 *   <li>The member sends the entry to the followers. Each replica appends it to its {@code
 *       RaftJournal} in {@code internal.storage}; the kernel's log writer syncs the entries of all
 *       shards together on its own thread, and reports back with a message to the actor.
 *   <li>When a quorum has synced the entry, the actor applies it to the state machine and completes
 *       the reply.
 * </ol>
 *
 * <p>Each package depends only on those to its right: {@code replication}, {@code client}, {@code
 * replica}, {@code directory}, {@code protocol}, {@code storage}, {@code raft}.
 */
@NullMarked
package io.cusinart.sharding.replication;

import org.jspecify.annotations.NullMarked;
