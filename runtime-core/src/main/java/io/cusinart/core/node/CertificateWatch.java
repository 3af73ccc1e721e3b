package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.TlsIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a worker whose certificate has expired leave its cluster, because it serves only the nodes
 * that are already connected to it. It stays unless the workers with valid certificates are a
 * majority: certificates that were issued together expire together, and the open connections then
 * keep the cluster running. Thread-safe.
 */
final class CertificateWatch {

  /** Certificates that end within this time count as expiring together with this node's. */
  private static final Duration MARGIN = Duration.ofHours(1);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Time until a worker that has to stay examines the others' certificates again. */
  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);

  private final TlsIdentity identity;
  private final KernelServices node;
  private final Runnable leave;

  private CertificateWatch(TlsIdentity identity, KernelServices node, Runnable leave) {
    this.identity = identity;
    this.node = node;
    this.leave = leave;
  }

  /** Watches the certificate until the node's scheduler is closed. */
  static void start(TlsIdentity identity, KernelServices node, Runnable leave) {
    new CertificateWatch(identity, node, leave).checkAfter(CHECK_INTERVAL);
  }

  /**
   * Tests if the other workers remain a majority. Pure; reads no more of the stream than needed.
   *
   * @param others the ends of their certificates
   */
  static boolean mayLeave(Stream<Instant> others, int majority, Instant now) {
    return others.filter(now.plus(MARGIN)::isBefore).limit(majority).count() == majority;
  }

  private void checkAfter(Duration delay) {
    var _ = node.scheduler().after(delay, this::check);
  }

  private void check() {
    Instant now = Instant.ofEpochMilli(node.scheduler().currentTimeMillis());
    MembershipView view = node.membership().now();
    boolean expired = view.joined() && now.isAfter(identity.expires());
    try {
      if (expired && mayLeave(othersExpiry(view), view.majority(), now) && isStillExpired(now)) {
        LOG.error(
            "Node [{}] leaves the cluster until its certificate is renewed, which expired at [{}]",
            view.self().id(),
            identity.expires());
        leave.run();
      }
    } finally {
      checkAfter(expired ? RECHECK_INTERVAL : CHECK_INTERVAL);
    }
  }

  /** Reads the files first, since a renewal may be waiting for the next reload. */
  private boolean isStillExpired(Instant now) {
    boolean _ = identity.refresh();
    return now.isAfter(identity.expires());
  }

  private Stream<Instant> othersExpiry(MembershipView view) {
    return view.nodes().stream()
        .filter(each -> each.worker() && each.state() == NodeState.UP)
        .filter(each -> each.incarnation() != view.self().incarnation())
        .map(NodeInfo::address)
        .flatMap(address -> NodeIdentity.expiryOfPeer(identity, HostPort.of(address)).stream());
  }
}
