package io.cusinart.sharding.internal.replica;

import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.protocol.ReadRequest;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import io.cusinart.sharding.internal.storage.ReplicaDisk;
import java.util.concurrent.CompletionStage;

/**
 * The parts of a node that all its replicas of one service share. Immutable.
 *
 * @param name name of the service
 * @param onLeaderChange called on the thread of a replica that has another leader, or none
 */
public record ReplicaContext(
    String name,
    ShardSettings settings,
    ReplicaDisk disk,
    ReplicaHost host,
    Scheduler scheduler,
    Metrics metrics,
    Network network,
    Runnable onLeaderChange) {

  /** Sends messages to other members, or drops them. */
  public interface Network {
    void send(long to, ShardRequest.Raft message);

    /** Reads a part of a file from another member. */
    CompletionStage<byte[]> fetch(long from, ReadRequest.Fetch part);
  }
}
