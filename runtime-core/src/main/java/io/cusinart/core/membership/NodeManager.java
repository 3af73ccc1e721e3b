package io.cusinart.core.membership;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure.NoAvailableNodes;
import io.cusinart.api.RuntimeFailure.NodeNotFound;
import io.cusinart.core.membership.monitoring.KnownNode;
import io.cusinart.core.membership.monitoring.MemberProfile;
import io.cusinart.core.membership.monitoring.MonitoringRing;
import io.cusinart.core.membership.monitoring.RingMember;
import io.cusinart.core.membership.monitoring.WatchList;
import io.cusinart.core.support.NodeVersion;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry of known nodes; programs read it as a {@link NodeDirectory}. Thread-safe; reads
 * never block.
 *
 * <p>Entries are kept by incarnation, because a crashed node and its successor of the same name may
 * both be known for a moment. Listeners are called one after the other on the thread that made the
 * change, with the complete new list. Their exceptions are caught, since that thread may belong to
 * an actor.
 */
public final class NodeManager implements NodeDirectory {

  private static final Logger LOG = LoggerFactory.getLogger(NodeManager.class);

  private static final Comparator<NodeInfo> BY_NAME_BEST_FIRST =
      Comparator.comparing(NodeInfo::id)
          .thenComparingInt(NodeManager::fitness)
          .thenComparingLong(NodeInfo::incarnation);

  private final Map<Long, Entry> entries = new HashMap<>();
  private final Map<Long, Duration> leases = new ConcurrentHashMap<>();
  private final Set<Long> knownExecutors = new HashSet<>();
  private final Set<Long> draining = new HashSet<>();
  private final List<Registration> listeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger nextIndex = new AtomicInteger();
  private final WatchList watchList = new WatchList(System::nanoTime);
  private volatile int slowdown = 1;
  private volatile List<NodeInfo> nodes = List.of();
  private volatile Set<Long> members = Set.of();
  private volatile Set<Long> interrupted = Set.of();
  private volatile boolean leaving;

  /** The number of running calls of {@link #changeAtOnce}. */
  private int deferring;

  /** True if one of these calls has changed something. */
  private boolean deferred;

  /**
   * A registration, compared by identity: one listener may be registered twice, and each
   * registration is closed separately.
   */
  private final class Registration implements Listening {
    private final Consumer<List<NodeInfo>> listener;

    Registration(Consumer<List<NodeInfo>> listener) {
      this.listener = listener;
    }

    /** Calls the listener and catches its exceptions, because it may be application code. */
    void call(List<NodeInfo> now) {
      try {
        listener.accept(now);
      } catch (RuntimeException thrown) {
        LOG.warn("A node listener threw an exception; it stays registered", thrown);
      }
    }

    @Override
    public void close() {
      listeners.remove(this);
    }
  }

  private record Entry(
      KnownNode node, String actors, Optional<MemberProfile> profile, Set<Suspicion> suspicions) {
    NodeInfo info() {
      return node.info();
    }

    NodeInfo describe(boolean hasExecutor, boolean drains) {
      NodeInfo info = info();
      if (info.state() != NodeState.UP) {
        return info;
      }
      if (!suspicions.isEmpty()) {
        return info.withState(NodeState.SUSPECTED);
      }
      if (drains) {
        return info.withState(NodeState.DRAINING);
      }
      return hasExecutor || !info.worker() ? info : info.withState(NodeState.JOINING);
    }
  }

  /**
   * Adds a node or updates it. Suspicions against its incarnation are kept.
   *
   * @param actors prefix of the paths of its actors; empty if they cannot be addressed
   */
  public void register(NodeInfo info, String actors) {
    register(info, actors, Set.of());
  }

  /** Adds or updates a node together with the member roles that it has announced. */
  public void register(NodeInfo info, String actors, Set<String> roles) {
    register(info, actors, roles, Optional.empty());
  }

  /** Adds or updates a thin client, which holds a lease of this length instead of a membership. */
  public void registerThin(NodeInfo info, Set<String> roles, Duration lease) {
    register(info, "", roles, Optional.of(lease));
  }

  private synchronized void register(
      NodeInfo info, String actors, Set<String> roles, Optional<Duration> lease) {
    var node = new KnownNode(info, roles, lease);
    if (lease.isPresent()) {
      leases.put(info.incarnation(), lease.get());
    }
    put(new Entry(node, actors, MemberProfile.of(roles), suspicionsOf(info.incarnation())));
  }

  /** Makes several changes at once: listeners are called once, after the last of them. */
  public synchronized void changeAtOnce(Runnable changes) {
    deferring++;
    try {
      changes.run();
    } finally {
      if (--deferring == 0 && deferred) {
        deferred = false;
        publish();
      }
    }
  }

  /** Returns whether an incarnation is a thin client whose lease has not ended. Never blocks. */
  public boolean isThin(long incarnation) {
    return leases.containsKey(incarnation);
  }

  /** Returns the length of a thin client's lease; empty for other nodes. Never blocks. */
  public Optional<Duration> leaseOf(long incarnation) {
    return Optional.ofNullable(leases.get(incarnation));
  }

  /** Returns whether any known node has announced a member role. */
  public synchronized boolean anyHasRole(String role) {
    return entries.values().stream().anyMatch(each -> each.node().roles().contains(role));
  }

  /** Returns all nodes as they were registered; empty unless the registry {@link #isCurrent}. */
  public synchronized List<KnownNode> snapshot() {
    return leaving ? List.of() : entries.values().stream().map(Entry::node).toList();
  }

  /** Returns the profile of an incarnation; empty if it has none or is not known. */
  public synchronized Optional<MemberProfile> profileOf(long incarnation) {
    return Optional.ofNullable(entries.get(incarnation)).flatMap(Entry::profile);
  }

  /** Returns the protocol number of an incarnation; empty if it is not known. */
  public synchronized Optional<Integer> protocolOf(long incarnation) {
    return Optional.ofNullable(entries.get(incarnation))
        .flatMap(each -> MemberRoles.protocol(each.node().roles()));
  }

  /** Returns the version of an incarnation; empty if it has announced none or is not known. */
  public synchronized Optional<String> versionOf(long incarnation) {
    return Optional.ofNullable(entries.get(incarnation))
        .flatMap(each -> NodeVersion.of(each.node().roles()));
  }

  /**
   * Returns whether a member has no profile. Such a member reads no profiles either, so it needs
   * the receptionist and the facts to learn about executors.
   */
  public synchronized boolean hasMemberWithoutProfile() {
    return entries.values().stream().anyMatch(each -> each.profile().isEmpty());
  }

  /** Returns the next few members after {@code self} on the {@link MonitoringRing}. */
  public synchronized Set<Long> neighborsOf(long self) {
    List<RingMember> up =
        entries.values().stream()
            .map(Entry::info)
            .filter(each -> each.state() == NodeState.UP && !isThin(each.incarnation()))
            .map(each -> new RingMember(each.incarnation(), each.worker(), RingMember.Phase.UP))
            .toList();
    return new MonitoringRing(self, up)
        .neighbors(_ -> true).stream()
            .map(RingMember::incarnation)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the workers that this node's tasks and services currently depend on. */
  public WatchList watchList() {
    return watchList;
  }

  /**
   * Returns how much slower than normal this node runs, as its failure detector has measured: 1 to
   * 8. Periodic messages and their deadlines are stretched by it, so that they do not add to an
   * overload.
   */
  public int slowdown() {
    return slowdown;
  }

  /** Sets the value of {@link #slowdown}. */
  public void setSlowdown(int factor) {
    slowdown = factor;
  }

  /** Returns the prefix of the actor paths of an incarnation; empty if it is not known. */
  public synchronized Optional<String> actorsOf(long incarnation) {
    return Optional.ofNullable(entries.get(incarnation))
        .map(Entry::actors)
        .filter(found -> !found.isEmpty());
  }

  /**
   * Records that the executor of an incarnation is known, so that the node can receive tasks. A
   * worker without a known executor counts as joining. This method and {@link #register} may be
   * called in any order.
   */
  public synchronized void enrol(long incarnation) {
    if (knownExecutors.add(incarnation)) {
      publish();
    }
  }

  /** Records that the executor of an incarnation has stopped. */
  public synchronized void dismiss(long incarnation) {
    if (knownExecutors.remove(incarnation)) {
      publish();
    }
  }

  /**
   * Records that an incarnation drains: it no longer accepts tasks and will leave. This is final,
   * and also applies to incarnations that are not known yet. A suspicion takes precedence, because
   * the tasks of a suspected node have to move.
   */
  public synchronized void markDraining(long incarnation) {
    if (draining.add(incarnation)) {
      publish();
    }
  }

  /**
   * Returns whether an incarnation is a member that is up, even if it is suspected or its executor
   * is not known.
   */
  public synchronized boolean isUp(long incarnation) {
    Entry known = entries.get(incarnation);
    return known != null && known.info().state() == NodeState.UP;
  }

  /**
   * Returns whether an incarnation has joined the cluster and not left it yet. Unlike {@link
   * #isUp}, also returns true while it drains. Never blocks.
   */
  public boolean isMember(long incarnation) {
    return members.contains(incarnation);
  }

  /** Returns the name of an incarnation; empty if it is not known. */
  public synchronized Optional<NodeId> nameOf(long incarnation) {
    return Optional.ofNullable(entries.get(incarnation)).map(entry -> entry.info().id());
  }

  /** Adds a suspicion against an incarnation. Unknown incarnations are ignored. */
  public void suspect(long incarnation, Suspicion reason) {
    changeSuspicions(incarnation, reasons -> reasons.add(reason));
  }

  /** Removes one suspicion against an incarnation. */
  public void trust(long incarnation, Suspicion reason) {
    changeSuspicions(incarnation, reasons -> reasons.remove(reason));
  }

  /** Suspects these incarnations for a reason, and removes that suspicion from all others. */
  public synchronized void suspectOnly(Set<Long> incarnations, Suspicion reason) {
    for (long suspected : suspectedFor(Set.of(reason))) {
      if (!incarnations.contains(suspected)) {
        trust(suspected, reason);
      }
    }
    incarnations.forEach(each -> suspect(each, reason));
  }

  /** Returns the incarnations that are suspected for one of these reasons. */
  public synchronized Set<Long> suspectedFor(Set<Suspicion> reasons) {
    var suspected = new HashSet<Long>();
    for (Entry entry : entries.values()) {
      if (!entry.suspicions().isEmpty() && !Collections.disjoint(entry.suspicions(), reasons)) {
        suspected.add(entry.info().incarnation());
      }
    }
    return suspected;
  }

  /** Sets the workers to which this node's own connections seem to be interrupted. */
  public void setInterrupted(Set<Long> workers) {
    interrupted = Set.copyOf(workers);
  }

  /**
   * Returns those of these workers against which there is no other evidence than their silence, and
   * the {@link #debugged} ones. Their tasks should wait for them.
   */
  public Set<Long> interrupted() {
    if (interrupted.isEmpty()) {
      return debugged();
    }
    var workers = new HashSet<>(interrupted);
    workers.removeAll(suspectedFor(Set.of(Suspicion.UNREACHABLE, Suspicion.DISCONNECTED)));
    workers.addAll(debugged());
    return workers;
  }

  /** Returns the {@link DebuggedMembers} whose processes exist and refuse no connections. */
  public Set<Long> debugged() {
    return snapshot().stream()
        .filter(each -> DebuggedMembers.mayBeSuspended(each.roles()))
        .map(each -> each.info().incarnation())
        .filter(each -> !suspicionsOf(each).contains(Suspicion.DISCONNECTED))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the suspicions against an incarnation; empty if it is not known. */
  public synchronized Set<Suspicion> suspicionsOf(long incarnation) {
    return Optional.ofNullable(entries.get(incarnation)).map(Entry::suspicions).orElse(Set.of());
  }

  /**
   * Removes all nodes, because this node rejoins as a new incarnation. Listeners stay registered.
   */
  public synchronized void removeAll() {
    entries.clear();
    leases.clear();
    knownExecutors.clear();
    draining.clear();
    interrupted = Set.of();
    publish();
    leaving = false;
  }

  /**
   * Records that this node's own membership is ending. Nodes that are removed from now on may still
   * be running.
   */
  public synchronized void markLeaving() {
    leaving = true;
    publish();
  }

  /**
   * Returns whether the registry reflects the cluster, which it no longer does when this node's own
   * membership has ended.
   */
  public boolean isCurrent() {
    return !leaving;
  }

  /** Removes an incarnation that has left the cluster. */
  public synchronized void forget(long incarnation) {
    knownExecutors.remove(incarnation);
    draining.remove(incarnation);
    leases.remove(incarnation);
    if (entries.remove(incarnation) != null) {
      publish();
    }
  }

  @Override
  public NodeInfo get(NodeId id) {
    return nodes.stream()
        .filter(node -> node.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new NodeNotFound(id));
  }

  @Override
  public NodeInfo getAvailable() {
    List<NodeInfo> available = available();
    if (available.isEmpty()) {
      throw new NoAvailableNodes(
          "no worker is up and healthy among the %d nodes known".formatted(nodes.size()));
    }
    return available.get(Math.floorMod(nextIndex.getAndIncrement(), available.size()));
  }

  @Override
  public List<NodeInfo> available() {
    return nodes.stream().filter(n -> n.worker() && n.state() == NodeState.UP).toList();
  }

  @Override
  public List<NodeInfo> nodes() {
    return nodes;
  }

  @Override
  public synchronized Listening onChange(Consumer<List<NodeInfo>> listener) {
    var registration = new Registration(listener);
    listeners.add(registration);
    registration.call(nodes);
    return registration;
  }

  private synchronized void changeSuspicions(long incarnation, Consumer<Set<Suspicion>> change) {
    Entry known = entries.get(incarnation);
    if (known != null) {
      Set<Suspicion> reasons = EnumSet.noneOf(Suspicion.class);
      reasons.addAll(known.suspicions());
      change.accept(reasons);
      put(new Entry(known.node(), known.actors(), known.profile(), Set.copyOf(reasons)));
    }
  }

  private void put(Entry changed) {
    Entry before = entries.put(changed.info().incarnation(), changed);
    if (!changed.equals(before)) {
      publish();
    }
  }

  private void publish() {
    if (deferring > 0) {
      deferred = true;
      return;
    }
    members =
        entries.values().stream()
            .map(Entry::info)
            .filter(each -> each.state() == NodeState.UP || each.state() == NodeState.DRAINING)
            .map(NodeInfo::incarnation)
            .collect(Collectors.toUnmodifiableSet());
    nodes = entries.values().stream().map(this::describe).sorted(BY_NAME_BEST_FIRST).toList();
    listeners.forEach(each -> each.call(nodes));
  }

  private NodeInfo describe(Entry entry) {
    long incarnation = entry.info().incarnation();
    return entry.describe(knownExecutors.contains(incarnation), draining.contains(incarnation));
  }

  private static int fitness(NodeInfo node) {
    return switch (node.state()) {
      case UP -> 0;
      case DRAINING -> 1;
      case JOINING -> 2;
      case SUSPECTED -> 3;
      case DOWN -> 4;
    };
  }
}
