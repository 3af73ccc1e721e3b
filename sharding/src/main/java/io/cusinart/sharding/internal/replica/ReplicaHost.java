package io.cusinart.sharding.internal.replica;

import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import java.time.Duration;
import java.util.function.Consumer;

/** Delivers the messages of replicas, one at a time for each replica. Thread-safe. */
public interface ReplicaHost {

  /** Returns the actors of a real node, or a host without Pekko for a simulated one. */
  static ReplicaHost of(KernelServices node) {
    return node instanceof ActorAccess access
        ? ReplicaActors.of(node, access)
        : new SimulatedReplicaHost(node.scheduler());
  }

  /**
   * Starts to deliver messages to a replica, with {@link ReplicaMessage.Signal#END_OF_BATCH} after
   * those that were waiting together. Returns the mailbox, whose senders limit what they send. May
   * block briefly.
   */
  Consumer<ReplicaMessage> spawn(String name, Consumer<ReplicaMessage> replica);

  /** Runs an action that waits for the disk. */
  void executeBlocking(Runnable action);

  /** Runs an action that does not block after a short delay. Busy tasks cannot postpone it. */
  void schedule(Duration delay, Runnable action);

  /** Returns whether this host sends the regular ticks by itself. */
  boolean sendsTicks();
}
