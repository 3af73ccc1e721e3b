package io.cusinart.state.replica;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Both directions of the replication with one other worker, and their health. Thread-safe. */
final class ReplicaLink {

  /** The time after which a worker that is behind is reported. */
  static final Duration MAX_LAG = Duration.ofSeconds(30);

  private final PeerReplica peer;
  private final ChangeSender sender;
  private final ReplicaRepair repair;
  private final Lag sending = new Lag();
  private final Lag receiving = new Lag();

  /** Measures how long a number takes to reach the target that it had at one time. */
  private static final class Lag {
    private long target;
    private long sinceNanos;

    boolean isOverdue(long reached, long latestTarget, long nowNanos) {
      if (reached >= target) {
        target = latestTarget;
        sinceNanos = nowNanos;
      }
      return nowNanos - sinceNanos >= MAX_LAG.toNanos();
    }
  }

  ReplicaLink(PeerReplica peer, ChangeSender sender, ReplicaRepair repair) {
    this.peer = peer;
    this.sender = sender;
    this.repair = repair;
  }

  PeerReplica peer() {
    return peer;
  }

  ChangeSender sender() {
    return sender;
  }

  ReplicaRepair repair() {
    return repair;
  }

  /** Describes the direction that has been behind for too long. Must be called at intervals. */
  synchronized Optional<String> findLag(long lastChange, long nowNanos) {
    // A comparison under many writes is slow, but no sign of lag while its replies arrive.
    long steps = repair.rounds() + repair.replies();
    boolean unsent = sending.isOverdue(sender.confirmed(), lastChange, nowNanos);
    boolean idle = repair.loop().isIdle();
    if (receiving.isOverdue(idle ? Long.MAX_VALUE : steps, idle ? 0 : steps + 1, nowNanos)) {
      return Optional.of(
          describe("this node has not caught up with the state of " + peer.id(), repair.loop()));
    }
    return unsent
        ? Optional.of(
            describe(peer.id() + " has not caught up with the state of this node", sender.loop()))
        : Optional.empty();
  }

  private static String describe(String problem, RetryLoop loop) {
    return String.format(
        Locale.ROOT,
        "%s for %d s; check the network, and that both run replicated state and are not overloaded%s",
        problem,
        MAX_LAG.toSeconds(),
        loop.failure().map(why -> " (" + why.getMessage() + ")").orElse(""));
  }

  void close() {
    sender.loop().close();
    repair.loop().close();
  }
}
