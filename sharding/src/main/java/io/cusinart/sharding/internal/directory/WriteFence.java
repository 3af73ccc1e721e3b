package io.cusinart.sharding.internal.directory;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Keeps two stores in one cluster from both accepting writes. Thread-safe. */
public final class WriteFence {

  /** Limits the wait for workers that do not run the service. */
  private static final Duration MEETING_TIMEOUT = Duration.ofSeconds(2);

  private final KernelServices node;
  private long incarnation;
  private long joinedNanos;

  /** The latest incarnation of this node that knows the stores of its cluster. */
  private volatile long informedIncarnation;

  private volatile boolean contested;
  private volatile boolean givingWay;

  WriteFence(KernelServices node) {
    this.node = node;
  }

  /**
   * Takes in the states of the other workers.
   *
   * @param met the workers whose states are known
   * @param nowContested whether another store has at least as many nodes as this node's
   */
  synchronized void update(Set<PeerId> met, boolean nowContested) {
    contested = nowContested;
    MembershipView view = node.membership().now();
    if (!isUninformed(view)) {
      return;
    }
    long now = node.scheduler().nanoTime();
    if (incarnation != view.self().incarnation()) {
      incarnation = view.self().incarnation();
      joinedNanos = now;
    }
    if (met.containsAll(view.trustedOthers()) || now - joinedNanos > MEETING_TIMEOUT.toNanos()) {
      informedIncarnation = incarnation;
    }
  }

  private boolean isUninformed(MembershipView view) {
    return view.joined() && view.self().incarnation() != informedIncarnation;
  }

  /** Sets whether this node is about to drop its store. */
  public void setGivingWay(boolean now) {
    givingWay = now;
  }

  /** Returns whether another store has at least as many nodes as this node's. */
  public boolean isContested() {
    return contested;
  }

  /** Returns the reason why this node's replicas must not accept a write, if there is one. */
  public Optional<String> findRefusal() {
    if (isUninformed(node.membership().now())) {
      return Optional.of("this node has just joined, and has not heard from all workers yet");
    }
    return contested || givingWay
        ? Optional.of("the cluster has a second store of this service; see `cusinart status`")
        : Optional.empty();
  }
}
