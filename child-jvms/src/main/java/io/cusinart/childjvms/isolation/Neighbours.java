package io.cusinart.childjvms.isolation;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The other workers whose address has the host of this one. Thread-safe. */
final class Neighbours {
  private static final Duration ASK_INTERVAL = Duration.ofMillis(500);

  private final Membership membership;
  private final Supplier<String> host;
  private final Consumer<PeerId> roomRequest;
  private long askedNanos = System.nanoTime() - ASK_INTERVAL.toNanos();

  /**
   * Creates the neighbours of a worker.
   *
   * @param roomRequest asks a worker to end an idle child, and does not block
   */
  Neighbours(Membership membership, Supplier<String> host, Consumer<PeerId> roomRequest) {
    this.membership = membership;
    this.host = host;
    this.roomRequest = roomRequest;
  }

  List<PeerId> list() {
    MembershipView view = membership.now();
    return view.nodes().stream()
        .filter(NodeInfo::worker)
        .filter(each -> HostPort.of(each.address()).host().equals(host.get()))
        .map(PeerId::of)
        .filter(each -> !each.equals(view.self()))
        .toList();
  }

  /** Asks each of them to end an idle child, unless that was done a moment ago. */
  synchronized void askForRoom() {
    if (System.nanoTime() - askedNanos >= ASK_INTERVAL.toNanos()) {
      askedNanos = System.nanoTime();
      list().forEach(roomRequest);
    }
  }
}
