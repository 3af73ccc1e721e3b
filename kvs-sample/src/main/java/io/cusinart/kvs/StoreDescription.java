package io.cusinart.kvs;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.memory.Allowance;
import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.plugins.ServiceLookup;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.services.Registration;
import io.cusinart.core.support.retries.Polling;
import io.cusinart.kvs.store.StoreBatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The settings of a store that its clients follow. A client asks any server for them. Immutable.
 *
 * @param shardBytes memory for the entries of one shard
 */
record StoreDescription(int shards, int replicas, int keyBytes, int valueBytes, long shardBytes) {
  /** The default share of the heap for all entries; without a disk, the snapshots are there too. */
  private static final double HEAP_SHARE = 0.55;

  private static final double HEAP_SHARE_WITHOUT_DISK = 0.3;

  /** The request for the description. */
  record Request() {}

  static final PeerProtocol<Request, StoreDescription> PROTOCOL =
      PeerProtocol.of(
          "kvs-description", RecordCodec.of(Request.class), RecordCodec.of(StoreDescription.class));
  private static final Duration RETRY_AFTER = Duration.ofMillis(200);

  /** Describes the store of a server, and declares its limit to the node's memory budget. */
  static StoreDescription of(
      KernelServices node, KvsSettings settings, int shards, boolean durable) {
    KvsSettings.Limits limits = settings.limits();
    double share = durable ? HEAP_SHARE : HEAP_SHARE_WITHOUT_DISK;
    NodeMemory.of(node).declareLimit(KvsServer.NAME, limits::memoryBytes, share);
    long memory =
        limits.memoryBytes() == 0 ? (long) (node.maxHeapBytes() * share) : limits.memoryBytes();
    return new StoreDescription(
        shards,
        settings.placement().replicas(),
        limits.keyBytes(),
        limits.valueBytes(),
        memory / shards);
  }

  /** Returns the source of the least memory that a node with replicas has left for the store. */
  static Supplier<Allowance> allowanceOn(KernelServices node) {
    NodeMemory memory = NodeMemory.of(node);
    return () -> memory.allowanceOf(KvsServer.NAME);
  }

  /** Asks the workers in turn until one replies. Blocks. */
  static StoreDescription fetch(KernelServices node, Duration timeout) {
    try (var servers =
        node.peers().register(PROTOCOL, (_, _) -> KvsCommands.invalid("this node is a client"))) {
      var lookup = new ServiceLookup();
      return Polling.until(
              timeout,
              RETRY_AFTER,
              () -> {
                for (PeerId each : node.membership().now().others()) {
                  try {
                    return Optional.of(BlockingKvsClient.await(servers.call(each, new Request())));
                  } catch (RuntimeFailure failure) {
                    lookup.recordFailure(each, failure);
                  }
                }
                return Optional.empty();
              })
          .orElseThrow(() ->
              lookup.toFailure(
                  node.membership().now(),
                  "a key-value store",
                  "start the nodes with `cusinart kvs-server`, or with --service kvs",
                  RETRY_AFTER));
    }
  }

  /** Answers the requests of clients until the registration is closed. */
  Registration publish(KernelServices node) {
    return node.peers().register(PROTOCOL, (_, _) -> CompletableFuture.completedStage(this));
  }

  StoreBatch.Limits limits() {
    return new StoreBatch.Limits(valueBytes, shardBytes);
  }
}
