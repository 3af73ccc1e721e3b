package io.cusinart.core.joining;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.monitoring.MonitoringRing;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.operator.OperatorRequest.Invite;
import io.cusinart.core.operator.OperatorService;
import io.cusinart.core.settings.HostPort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges clusters that were split by accident. A node that was restarted without seeds forms a
 * cluster of its own and does not know the other nodes, but they still know its address.
 * Thread-safe.
 *
 * <p>A member periodically asks the seeds and lost nodes outside its cluster for their
 * introduction. If one of them is a member of another cluster of the same name, it gets an
 * invitation. If its cluster is the smaller one, it leaves and joins that of the inviting node.
 * {@link ClusterSide} decides for a node that is alone, and {@link MergePolicy} for the others.
 *
 * <p>The names of seeds are resolved again and again. A node at one of their addresses that still
 * searches for a cluster gets an {@linkplain AnnouncedNodes announcement}, so that it forms none.
 *
 * <p>A process can restart before the failure detector notices its crash, so a member's address is
 * also probed as soon as the connection to it has closed. In a large cluster these connections
 * would cost too much, so a member is probed once it is suspected. Each worker also searches less
 * often there, so that a missing node is probed at the same rate at any size.
 */
final class ClusterReunion implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterReunion.class);

  /** A node without history waits several of these intervals before it founds a store. */
  private static final Duration INTERVAL = Duration.ofMillis(250);

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  /** A node also declines while the clusters settle, and while the other one joins its own. */
  private static final Duration WARN_AFTER = Duration.ofSeconds(30);

  /** Time in which a node that was paused comes to suspect the members that it has lost. */
  private static final Duration SETTLE_PERIOD = Duration.ofSeconds(5);

  /** Limits the requests for the members of another cluster, whose workers all report for each. */
  private static final Duration COMPARISON_INTERVAL = Duration.ofSeconds(1);

  /** More than one, because a search may overlap with a change of the members. */
  private static final int EMPTY_SEARCHES_BEFORE_PAUSE = 4;

  /** The number of workers that search in each interval, on average. */
  private static final int SEARCHERS = 2;

  /** Limits the probes of one search to addresses that this process has never seen as members. */
  private static final int MAX_STRANGERS = 2;

  /** The intervals in which a worker searches after it has seen a node in another cluster. */
  private static final int FOLLOW_UP_SEARCHES = 8;

  /** Runs DNS lookups, which may take long. */
  private static final Executor ON_VIRTUAL_THREADS = task -> Thread.ofVirtual().start(task);

  /**
   * The local node.
   *
   * @param self its introduction; empty while it is not a member
   * @param nodes the nodes of its cluster
   * @param known addresses of former members and seeds
   * @param seeds resolves the seeds among them
   * @param joinOther leaves the cluster and joins that of the node at the given address
   */
  record LocalNode(
      Supplier<Optional<Introduction>> self,
      Supplier<List<NodeInfo>> nodes,
      Supplier<Collection<HostPort>> known,
      SeedLookup seeds,
      HostPort address,
      Consumer<HostPort> joinOther) {}

  /**
   * One of two clusters that should be one, as seen by one of its members. Pure.
   *
   * @param workers number of workers in the cluster
   * @param age time for which this node has been a member
   */
  record ClusterSide(int workers, Duration age) {

    /**
     * Returns whether this node is alone and leaves its cluster for the other one. If both are
     * alone, the younger one leaves.
     */
    boolean yieldsTo(ClusterSide other) {
      return workers <= 1
          && (other.workers > workers
              || (other.workers == workers && other.age.compareTo(age) > 0));
    }
  }

  /** The incarnation that answered a probe, and the resolved address at which it did. */
  private record Sighting(InetSocketAddress address, long incarnation) {}

  private final KnownWorkers knownWorkers = new KnownWorkers();
  private final Map<HostPort, Sighting> sightings = new ConcurrentHashMap<>();

  /** Addresses with a probe in flight. */
  private final Set<HostPort> probing = ConcurrentHashMap.newKeySet();

  /** Consecutive searches that had no address to probe, since the members last changed. */
  private final AtomicInteger emptySearches = new AtomicInteger();

  private final AtomicInteger followUps = new AtomicInteger();

  private final LocalNode localNode;
  private final NodeClient client;
  private volatile boolean closed;

  /**
   * Incarnations that the last search saw in another cluster, with the time of the first sighting.
   * Only a second sighting counts, because a node that has just joined may not be visible yet.
   */
  private final Map<Long, Long> seenOutside = new ConcurrentHashMap<>();

  /** The incarnations whose refusal has been logged. */
  private final Set<Long> reported = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean comparing = new AtomicBoolean();
  private volatile String lastObjection = "its cluster has other workers";

  private volatile long memberSinceNanos = System.nanoTime();

  private ClusterReunion(LocalNode localNode, NodeClient client) {
    this.localNode = localNode;
    this.client = client;
  }

  /** Starts the periodic search, which runs until {@link #close()}. */
  static ClusterReunion start(LocalNode localNode, NodeClient client) {
    var reunion = new ClusterReunion(localNode, client);
    reunion.scheduleSearch();
    return reunion;
  }

  /** Resets the age of the membership, when the node has become a member. */
  void resetAge() {
    memberSinceNanos = System.nanoTime();
    seenOutside.clear();
    emptySearches.set(0);
  }

  /** Records the current members. */
  void onMembers(List<NodeInfo> members) {
    knownWorkers.update(members);
    emptySearches.set(0);
  }

  private void scheduleSearch() {
    CompletableFuture.delayedExecutor(INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(this::onTimer);
  }

  /** Skips the search while its result cannot have changed. Runs on the JDK's timer thread. */
  private void onTimer() {
    localNode.seeds().refreshIfDue(() -> emptySearches.set(0));
    boolean unchanged = emptySearches.get() >= EMPTY_SEARCHES_BEFORE_PAUSE && isConnectedToAll();
    if (!closed && (unchanged || !isOwnTurn())) {
      scheduleSearch();
    } else {
      ON_VIRTUAL_THREADS.execute(this::searchAndReschedule);
    }
  }

  private boolean isOwnTurn() {
    return followUps.getAndUpdate(left -> Math.max(0, left - 1)) > 0
        || ThreadLocalRandom.current().nextInt(Math.max(1, ownSide().workers())) < SEARCHERS;
  }

  private boolean isConnectedToAll() {
    for (Sighting each : sightings.values()) {
      if (!client.isConnectedTo(each.address())) {
        return false;
      }
    }
    return true;
  }

  private void searchAndReschedule() {
    if (closed) {
      return;
    }
    try {
      localNode.self().get().filter(Introduction::member).ifPresent(this::search);
    } catch (RuntimeException failed) {
      LOG.debug("The node left its cluster while it searched for other clusters", failed);
    } finally {
      scheduleSearch();
    }
  }

  private void search(Introduction self) {
    if (!isWorker(self) && ownSide().workers() > 0) {
      // Only workers invite: a client's outdated view must not make a worker leave its cluster.
      emptySearches.incrementAndGet();
      return;
    }
    Set<HostPort> addresses = new HashSet<>(localNode.known().get());
    addresses.addAll(knownWorkers.addresses());
    addresses.remove(localNode.address());
    addresses.removeAll(skippedMembers());
    sightings.keySet().retainAll(addresses);
    emptySearches.incrementAndGet();
    var missing =
        new ArrayList<>(addresses.stream().filter(each -> !isConnectedMember(each)).toList());
    Collections.shuffle(missing, ThreadLocalRandom.current());
    Set<HostPort> workers = Set.copyOf(knownWorkers.addresses());
    int strangers = 0;
    for (HostPort address : missing) {
      emptySearches.set(0);
      boolean known = workers.contains(address) || sightings.containsKey(address);
      if ((known || strangers++ < MAX_STRANGERS) && probing.add(address)) {
        probe(self, address);
      }
    }
  }

  /** Returns the addresses of the members that are joining, or up in a large cluster. */
  private Set<HostPort> skippedMembers() {
    List<NodeInfo> nodes = localNode.nodes().get();
    boolean large = ownSide().workers() > MonitoringRing.MONITORS + 1;
    return nodes.stream()
        .filter(
            each -> each.state() == NodeState.JOINING || (each.state() == NodeState.UP && large))
        .flatMap(each -> HostPort.parse(each.address()).stream())
        .collect(Collectors.toSet());
  }

  private boolean isWorker(Introduction self) {
    return localNode.nodes().get().stream()
        .anyMatch(each -> each.worker() && each.incarnation() == self.incarnation());
  }

  private boolean isConnectedMember(HostPort address) {
    Sighting last = sightings.get(address);
    return last != null
        && client.isConnectedTo(last.address())
        && localNode.nodes().get().stream()
            .anyMatch(
                each -> each.incarnation() == last.incarnation() && each.state() == NodeState.UP);
  }

  private void probe(Introduction self, HostPort address) {
    sightings.remove(address);
    var _ =
        CompletableFuture.supplyAsync(() -> NodeClient.resolve(address), ON_VIRTUAL_THREADS)
            .thenCompose(resolved ->
                client
                    .ask(resolved, Optional.empty(), new OperatorRequest.Introduce(), REPLY_TIMEOUT)
                    .thenAccept(reply -> {
                      if (reply instanceof Introduction other) {
                        sightings.put(address, new Sighting(resolved, other.incarnation()));
                        onIntroduced(self, address, other);
                      }
                    }))
            .whenComplete((_, failed) -> {
              probing.remove(address);
              if (failed != null) {
                LOG.trace("No introduction from [{}]: [{}]", address, failed.toString());
              }
            });
  }

  private void onIntroduced(Introduction self, HostPort address, Introduction other) {
    // An unrelated node may have taken over the address of a worker that left.
    boolean expected =
        localNode.known().get().contains(address) || knownWorkers.contains(address, other.node());
    boolean current = isCurrent(self);
    if (expected && current && isInOtherCluster(self, other)) {
      invite(self, address, other);
    } else if (current && isSearchingReplica(self, address, other)) {
      var _ = ask(address, AnnouncedNodes.announcementOf(localNode.address()));
    }
  }

  /** A reply may arrive after the incarnation that asked has ended. */
  private boolean isCurrent(Introduction self) {
    return localNode
        .self()
        .get()
        .filter(now -> now.member() && now.incarnation() == self.incarnation())
        .isPresent();
  }

  private boolean isSearchingReplica(Introduction self, HostPort address, Introduction other) {
    return !other.member()
        && other.cluster().equals(self.cluster())
        && isWorker(self)
        && localNode.seeds().latest().names().containsKey(address);
  }

  private CompletionStage<OperatorReply> ask(HostPort address, OperatorRequest request) {
    return CompletableFuture.supplyAsync(() -> NodeClient.resolve(address), ON_VIRTUAL_THREADS)
        .thenCompose(at -> client.ask(at, Optional.empty(), request, REPLY_TIMEOUT));
  }

  /**
   * Tests if the node is in another cluster of the same name and already was at the last search.
   */
  private boolean isInOtherCluster(Introduction self, Introduction other) {
    boolean outside =
        other.member()
            && other.cluster().equals(self.cluster())
            && localNode.nodes().get().stream()
                .noneMatch(each -> each.incarnation() == other.incarnation());
    if (outside) {
      followUps.set(FOLLOW_UP_SEARCHES);
    } else {
      seenOutside.remove(other.incarnation());
    }
    return outside && seenOutside.putIfAbsent(other.incarnation(), System.nanoTime()) != null;
  }

  /** Returns the incarnations that were first seen in another cluster at least this long ago. */
  private Set<Long> outsideFor(Duration time) {
    long now = System.nanoTime();
    return seenOutside.entrySet().stream()
        .filter(each -> now - each.getValue() >= time.toNanos())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private void invite(Introduction self, HostPort address, Introduction other) {
    ClusterSide side = ownSide();
    if (side.workers() == 0) {
      // A client without workers has no cluster to offer, so it joins the other one.
      localNode.joinOther().accept(address);
      return;
    }
    var invite = new Invite(localNode.address().toString(), side.workers(), side.age().toMillis());
    var _ =
        ask(address, invite)
            .thenAccept(reply -> {
              if (reply instanceof OperatorReply.Refused(String why)
                  && outsideFor(WARN_AFTER).contains(other.incarnation())
                  && reported.add(other.incarnation())) {
                LOG.warn(
                    "Node [{}] at [{}] is in a different cluster named [{}] than node [{}] and does not leave it: [{}]; restart the nodes of the smaller cluster",
                    other.node(),
                    address,
                    self.cluster(),
                    self.node(),
                    why);
              }
            })
            .exceptionally(_ -> null);
  }

  private ClusterSide ownSide() {
    int workers =
        (int)
            localNode.nodes().get().stream()
                .filter(each -> each.worker() && each.state() != NodeState.DOWN)
                .count();
    return new ClusterSide(workers, Duration.ofNanos(System.nanoTime() - memberSinceNanos));
  }

  /** Accepts the invitation, or declines it with the reason. */
  CompletionStage<OperatorReply> answerInvite(Invite invite) {
    Optional<HostPort> address = HostPort.parse(invite.address());
    Optional<Introduction> self = localNode.self().get().filter(Introduction::member);
    if (address.isEmpty() || self.isEmpty()) {
      return OperatorService.refused(
          "it is not a member, or the address of the invitation is invalid");
    }
    ClusterSide side = ownSide();
    if (side.workers() > 1 && invite.workers() >= side.workers() && isWorker(self.get())) {
      return compareClusters(self.get(), address.get());
    }
    if (!side.yieldsTo(new ClusterSide(invite.workers(), Duration.ofMillis(invite.ageMillis())))) {
      return OperatorService.refused(
          side.workers() > 1 ? "its cluster has other workers" : "it has been a member for longer");
    }
    localNode.joinOther().accept(address.get());
    return CompletableFuture.completedStage(self.get());
  }

  /** Asks the inviting node for its members, which also shows that this node can reach it. */
  private CompletionStage<OperatorReply> compareClusters(Introduction self, HostPort inviter) {
    Set<Long> expected = outsideFor(SETTLE_PERIOD);
    if (expected.isEmpty() || comparing.getAndSet(true)) {
      return OperatorService.refused(lastObjection);
    }
    Executor later =
        CompletableFuture.delayedExecutor(
            COMPARISON_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
    return ask(inviter, new OperatorRequest.GetStatus())
        .handle((reply, _) -> {
          later.execute(() -> comparing.set(false));
          Optional<String> objection =
              reply instanceof OperatorReply.Status other && isCurrent(self)
                  ? MergePolicy.findObjection(
                      localNode.nodes().get(),
                      other.nodes().stream().map(OperatorReply.NodeLine::node).toList(),
                      expected)
                  : Optional.of("it gets no reply from the inviting node");
          if (objection.isPresent()) {
            lastObjection = objection.get();
            return new OperatorReply.Refused(objection.get());
          }
          localNode.joinOther().accept(inviter);
          return self;
        });
  }

  /** Stops the search. */
  @Override
  public void close() {
    closed = true;
  }
}
