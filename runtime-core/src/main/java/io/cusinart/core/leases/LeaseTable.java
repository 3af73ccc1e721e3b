package io.cusinart.core.leases;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.leases.LeaseMessage.Goodbye;
import io.cusinart.core.leases.LeaseMessage.Granted;
import io.cusinart.core.leases.LeaseMessage.Leaving;
import io.cusinart.core.leases.LeaseMessage.Refused;
import io.cusinart.core.leases.LeaseMessage.Request;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.ProtocolPolicy;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.membership.monitoring.MemberProfile;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.security.PeerIdentity;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leases of one worker. It lists their clients in the {@link NodeManager}, suspects those that
 * it does not hear, and finds the leases that are overdue; {@link LeaseInquiries} ends them. Lasts
 * through all incarnations of the worker. Not thread-safe.
 */
final class LeaseTable {
  /** The interval at which {@link #suspectSilentClients} must be called while there are leases. */
  static final Duration TICK = Duration.ofSeconds(1);

  /** The number of accepted connections that are reserved for each client. */
  static final int CONNECTIONS_PER_LEASE = 4;

  private static final Logger LOG = LoggerFactory.getLogger(LeaseTable.class);

  /** Limit of ended leases that are remembered, so that their clients cannot return. */
  private static final int MAX_ENDED = 10_000;

  /**
   * The settings of a worker that concern leases.
   *
   * @param maxAccepted supplies its limit of connections
   */
  record Terms(String cluster, Supplier<Duration> removeAfter, Supplier<Integer> maxAccepted) {}

  private final Terms terms;
  private final NodeManager nodes;
  private final RunningClock clock;
  private final ViewPublisher views;
  private final Map<Long, Lease> leases = new HashMap<>();
  private final RecentIncarnations ended = new RecentIncarnations(MAX_ENDED);

  LeaseTable(Terms terms, NodeManager nodes, RunningClock clock, ViewPublisher views) {
    this.terms = terms;
    this.nodes = nodes;
    this.clock = clock;
    this.views = views;
  }

  /** Returns the refusal of a request; empty if it may be {@linkplain #grant granted}. */
  Optional<Refused> check(Request request, Optional<PeerIdentity> identity) {
    long client = request.client().incarnation();
    long self = views.self().map(ViewEntry::incarnation).orElse(0L);
    if (!request.cluster().isEmpty() && !request.cluster().equals(terms.cluster())) {
      return refuse(
          Refused.Cause.INVALID,
          "it belongs to cluster %s, not to %s".formatted(terms.cluster(), request.cluster()));
    }
    if (self == 0 || (request.worker() != 0 && request.worker() != self)) {
      return refuse(Refused.Cause.NOT_READY, "it is not a member of the cluster at present");
    }
    Optional<String> conflict = findProtocolConflict(request);
    if (conflict.isPresent()) {
      return refuse(Refused.Cause.INVALID, conflict.get());
    }
    if (ended.contains(client)) {
      return refuse(Refused.Cause.ENDED, "the lease has ended");
    }
    Lease known = leases.get(client);
    if (known != null && known.isHeldBy(request, identity)) {
      return known.supersedes(request)
          ? refuse(Refused.Cause.NOT_READY, "a later stream is open")
          : Optional.empty();
    }
    return checkNewClient(request);
  }

  private Optional<String> findProtocolConflict(Request request) {
    var self = new ProtocolPolicy.Peer(views.self().orElseThrow().node(), ProtocolPolicy.CURRENT);
    return ProtocolPolicy.findReasonToRefuse(
        self, ProtocolPolicy.Peer.ofThinClient(request.client(), request.roles()));
  }

  private Optional<Refused> checkNewClient(Request request) {
    NodeInfo client = request.client();
    if (client.worker()
        || client.state() != NodeState.UP
        || HostPort.parse(client.address()).isEmpty()
        || MemberProfile.of(request.roles()).isEmpty()
        || nodes.nameOf(client.incarnation()).isPresent()) {
      return refuse(Refused.Cause.INVALID, "the request does not describe a new client");
    }
    Optional<NodeInfo> holder = request.keepsName() ? Optional.empty() : holderOf(client.id());
    if (holder.isPresent()) {
      return refuse(
          Refused.Cause.NAME_TAKEN,
          "the name %s is taken by the node at %s".formatted(client.id(), holder.get().address()));
    }
    int maxAccepted = terms.maxAccepted().get();
    if (leases.size() >= Math.max(1, maxAccepted / CONNECTIONS_PER_LEASE)) {
      return refuse(
          Refused.Cause.FULL,
          "it has %s clients, the limit for cusinart.transport.max-accepted = %s; close clients, or raise that setting on the workers"
              .formatted(leases.size(), maxAccepted));
    }
    return Optional.empty();
  }

  /** Returns the node that has a name. One that is leaving, or seems dead, does not keep it. */
  private Optional<NodeInfo> holderOf(NodeId name) {
    return nodes.nodes().stream()
        .filter(node -> node.id().equals(name))
        .filter(node -> {
          Lease lease = leases.get(node.incarnation());
          return lease == null
              ? node.state() == NodeState.UP || node.state() == NodeState.JOINING
              : lease.link().isPresent();
        })
        .findFirst();
  }

  private static Optional<Refused> refuse(Refused.Cause cause, String reason) {
    return Optional.of(new Refused(cause, reason));
  }

  /** Grants or continues the lease of a request that has passed the {@link #check}. */
  void grant(Request request, Optional<PeerIdentity> identity, LeaseLink link) {
    long client = request.client().incarnation();
    Lease lease = leases.get(client);
    if (lease == null) {
      Duration length = LeaseTimes.lengthOf(request.debugged(), removeAfter());
      lease = new Lease(request.client(), length, identity);
      leases.put(client, lease);
      nodes.registerThin(request.client(), request.roles(), lease.length());
    }
    lease.link().ifPresent(LeaseLink::close);
    views.unfollow(client);
    lease.onOpened(link, request.attempt(), clock.now());
    nodes.trust(client, Suspicion.LEASE);
    link.send(new Granted(terms.cluster(), views.self().orElseThrow(), removeAfter().toMillis()));
  }

  private Duration removeAfter() {
    return LeaseTimes.lengthOf(false, terms.removeAfter().get());
  }

  /** Handles a message of a client, unless its stream has been replaced. */
  void onMessage(long client, LeaseLink link, LeaseMessage message) {
    Lease lease = leases.get(client);
    if (message instanceof Goodbye) {
      if (lease != null) {
        // Like a member that leaves, so that its departure is not reported as a removal.
        nodes.trust(client, Suspicion.LEASE);
        nodes.markDraining(client);
      }
      end(client);
      link.close();
    } else if (lease != null && lease.uses(link)) {
      lease.onHeard(clock.now());
      nodes.trust(client, Suspicion.LEASE);
      views.onMessage(client, link, message);
    }
  }

  /**
   * Records that a stream has ended.
   *
   * @param reset false if it was silent, or its relay has failed
   */
  void onClosed(long client, LeaseLink link, boolean reset) {
    Lease lease = leases.get(client);
    if (lease != null && lease.uses(link)) {
      lease.onClosed(reset, clock.now());
      views.unfollow(client);
    }
  }

  /** Suspects the clients that have been silent, or have not reconnected. */
  void suspectSilentClients() {
    long nowNanos = clock.now();
    var silent = new HashSet<Long>();
    leases.forEach((client, lease) -> {
      if (lease.silentNanos(nowNanos) >= LeaseTimes.SUSPECT_AFTER.toNanos() * nodes.slowdown()
          || lease.resetNanos(nowNanos) >= TICK.toNanos()) {
        silent.add(client);
        views.pause(client);
      }
    });
    nodes.changeAtOnce(() -> silent.forEach(each -> nodes.suspect(each, Suspicion.LEASE)));
  }

  /** Returns the clients whose leases have been overdue for at least this time. */
  List<Long> overdue(Duration margin) {
    long thenNanos = clock.now() - margin.toNanos();
    return leases.values().stream()
        .filter(each -> isExpired(each, thenNanos) || isReset(each, thenNanos))
        .map(each -> each.client().incarnation())
        .toList();
  }

  /** Returns whether a client's lease has not expired, and its stream is open or just was. */
  boolean hears(long client) {
    Lease lease = leases.get(client);
    return lease != null
        && !isExpired(lease, clock.now())
        && lease.closedNanos(clock.now()) < LeaseTimes.RESET_GRACE.toNanos();
  }

  /** Returns whether this worker lists a client that has not been silent for its whole lease. */
  boolean lasts(long client) {
    return leases.containsKey(client) && !isExpired(client);
  }

  /** Returns whether a client has not reconnected in time after its stream was reset. */
  boolean isReset(long client) {
    Lease lease = leases.get(client);
    return lease != null && isReset(lease, clock.now());
  }

  /**
   * Records that another worker hears a client. A reset long before that was not caused by the end
   * of the client's process.
   */
  void onHeardElsewhere(long client) {
    Lease lease = leases.get(client);
    if (lease != null && lease.resetNanos(clock.now()) >= 2 * LeaseTimes.RESET_GRACE.toNanos()) {
      lease.excuseReset();
    }
  }

  /** Returns whether a client has been silent for its whole lease. */
  boolean isExpired(long client) {
    Lease lease = leases.get(client);
    return lease != null && isExpired(lease, clock.now());
  }

  /** An overloaded worker waits longer, because it may be the cause of the silence. */
  private boolean isExpired(Lease lease, long atNanos) {
    Duration stretched = removeAfter().multipliedBy(nodes.slowdown());
    return lease.silentNanos(atNanos) >= LeaseTimes.longer(lease.length(), stretched).toNanos();
  }

  private static boolean isReset(Lease lease, long atNanos) {
    return lease.resetNanos(atNanos) >= LeaseTimes.RESET_GRACE.toNanos();
  }

  /** Ends a lease for good, even one that this worker has not granted. */
  void end(long client) {
    ended.add(client);
    Lease lease = leases.remove(client);
    if (lease != null) {
      LOG.debug("The lease of client [{}] has ended", lease.client().id());
      views.unfollow(client);
      nodes.forget(client);
      lease
          .link()
          .ifPresent(
              link -> link.sendLast(new Refused(Refused.Cause.ENDED, "the lease has ended")));
    }
  }

  boolean hasEnded(long client) {
    return ended.contains(client);
  }

  /**
   * Drops all leases, because the worker's membership has ended. They do not end by this: the other
   * workers may still hear the clients, and the next incarnation grants them again.
   */
  void dropAll() {
    leases.values().forEach(lease -> lease.link().ifPresent(link -> link.sendLast(new Leaving())));
    nodes.changeAtOnce(() -> leases.keySet().forEach(nodes::forget));
    leases.clear();
  }

  boolean isEmpty() {
    return leases.isEmpty();
  }
}
