package io.cusinart.state.internal;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells whether all workers support this version of state, so that its entry kinds, messages and
 * encodings may be written. They are always read, because the gate closes again when a worker of an
 * earlier release joins. Thread-safe.
 */
public final class UpgradeGate {
  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(10);

  private final KernelServices node;
  private final OldWorkers old = new OldWorkers();

  /** The incarnations that support this version. */
  private volatile Set<Long> upgraded = Set.of();

  private Registration recheck = () -> {};
  private volatile boolean open;

  private UpgradeGate(KernelServices node) {
    this.node = node;
  }

  /** Returns the gate of a worker or client. */
  public static UpgradeGate of(KernelServices node) {
    return node.findService(UpgradeGate.class).orElseGet(() -> install(node));
  }

  private static UpgradeGate install(KernelServices node) {
    var gate = new UpgradeGate(node);
    var _ = node.membership().onChange(_ -> gate.update());
    var _ = node.provide(UpgradeGate.class, gate);
    return gate;
  }

  /** Returns whether all workers support this version, as far as this node last knew them. */
  public boolean isOpen() {
    return open;
  }

  /** Returns whether a member supports this version. */
  public boolean supports(PeerId peer) {
    return supports(peer.incarnation());
  }

  private boolean supports(long incarnation) {
    return upgraded.contains(incarnation)
        || ActorAccess.of(node).hasRole(incarnation, MemberRoles.STATE_2);
  }

  private void update() {
    MembershipView view = node.membership().now();
    // Reads the roles without the lock, because membership calls this with its own lock held.
    update(
        view,
        view.nodes().stream()
            .map(NodeInfo::incarnation)
            .filter(this::supports)
            .collect(Collectors.toUnmodifiableSet()));
  }

  private synchronized void update(MembershipView view, Set<Long> supporting) {
    if (view.joined() && view.equals(node.membership().now())) {
      upgraded = supporting;
      old.update(view, supporting::contains, node.scheduler().nanoTime());
      open = old.isEmpty();
      recheck.close();
      if (old.mayReturn()) {
        recheck = node.scheduler().after(RECHECK_INTERVAL, this::update);
      }
    }
  }
}
