package io.cusinart.kvs;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.kvs.store.StoreClient;
import io.cusinart.kvs.store.StoreStateMachine;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.client.PendingWrites;
import io.cusinart.sharding.replication.RaftShards;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The shards of the store on a client node. A node can open them only once, so its {@link
 * KvsClient}s share them, and the last one closes them. Thread-safe.
 */
final class StoreConnection {

  /** Only a backlog takes this long: in an outage, the writes fail earlier by themselves. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

  private final KernelServices node;
  private final Duration patience = KvsSettings.defaults().patience();
  private final StoreDescription described;
  private final RaftShards shards;
  private final Registration provided;

  /** The number of open clients. Guarded by the node. */
  private int clients;

  private StoreConnection(KernelServices node) {
    this.node = node;
    this.described = StoreDescription.fetch(node, patience);
    var settings =
        ShardSettings.DEFAULT
            .withSpace(new HashSpace(described.shards(), described.replicas()))
            .withTimeout(patience);
    this.shards =
        RaftShards.openNamed(
            node, KvsServer.NAME, settings, StoreStateMachine::new, StoreStateMachine.VERSION);
    this.provided = node.provide(StoreConnection.class, this);
  }

  /** Opens the client that only its node closes. Blocks. */
  static KvsClient openShared(KernelServices node) {
    KvsClient client = acquire(node).newClient(_ -> {});
    var _ = closeWithNode(client, node);
    return client;
  }

  /** Opens a client of the program, which also answers {@code Target.ownerOf(key)}. Blocks. */
  static KvsClient open(KernelServices node, Runnable afterClose) {
    StoreConnection connection = acquire(node);
    Registration owners = node.addKeyOwners(connection.shards);
    var leaving = new AtomicReference<@Nullable Registration>();
    KvsClient client =
        connection.newClient(closing -> {
          Registration open = leaving.getAndSet(null);
          if (open != null) {
            closing.shutDown(CLOSE_TIMEOUT);
            open.close();
            owners.close();
            connection.release();
            afterClose.run();
          }
        });
    leaving.set(closeWithNode(client, node));
    return client;
  }

  /** Lets a client finish its writes before the shards, which must be open, end with the node. */
  static Registration closeWithNode(KvsClient client, KernelServices node) {
    return node.beforeLeaving(() -> client.shutDown(PendingWrites.NODE_CLOSE_TIMEOUT));
  }

  private static StoreConnection acquire(KernelServices node) {
    synchronized (node) {
      StoreConnection connection =
          node.findService(StoreConnection.class).orElseGet(() -> new StoreConnection(node));
      connection.clients++;
      return connection;
    }
  }

  private void release() {
    synchronized (node) {
      if (--clients == 0) {
        provided.close();
        shards.close();
      }
    }
  }

  private KvsClient newClient(Consumer<KvsClient> onClose) {
    var store =
        new StoreClient(
            shards,
            described.limits(),
            node.scheduler(),
            patience,
            Runnable::run,
            StoreDescription.allowanceOn(node));
    return new KvsClient(store.withBlockingCallbacks(), described.keyBytes(), onClose);
  }
}
