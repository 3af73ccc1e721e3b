package io.cusinart.sharding.internal.directory;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.sharding.internal.directory.MemberReport.Availability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members that the other workers are now. Workers send each other their {@link TableState} when
 * it changes, and clients ask for it, as {@link ExchangePolicy} decides. Thread-safe.
 *
 * <p>A worker is <em>admitted</em> unless its disk was restored from a backup or belongs to other
 * shards. Replicas exchange messages with admitted members only.
 */
public final class MemberDirectory {

  private static final Logger LOG = LoggerFactory.getLogger(MemberDirectory.class);

  /** Lets the sequence of a node's reports grow across restarts. */
  private static final long REPORTS_PER_MILLI = 1_000;

  /** Time after which a worker that has never answered is assumed not to run the service. */
  private static final Duration INTRODUCTION_TIMEOUT = Duration.ofSeconds(10);

  private final KernelServices node;
  private final long openedNanos;
  private final String name;
  private final TableAgreement agreement;
  private final MemberRegistry registry;
  private final Runnable onChange;
  private final Map<PeerId, TableState> others = new ConcurrentHashMap<>();
  private final Map<Long, PeerId> admitted = new ConcurrentHashMap<>();

  /** The latest state of this node that each worker has replied to. */
  private final Map<PeerId, TableState> delivered = new ConcurrentHashMap<>();

  private final Set<PeerId> calling = ConcurrentHashMap.newKeySet();
  private final ExchangePolicy policy;
  private final WriteFence fence;
  private final PeerClient<TableRequest, TableState> peers;
  private volatile Availability availability = Availability.SERVING;
  private volatile MemberCondition condition;
  private volatile boolean outnumbered;
  private TableState published;

  /**
   * Starts to answer the other nodes.
   *
   * @param onChange called when a member appears, or its availability or the table changes
   */
  public MemberDirectory(
      KernelServices node,
      String name,
      TableAgreement agreement,
      MemberRegistry registry,
      Runnable onChange) {
    this.node = node;
    this.openedNanos = node.scheduler().nanoTime();
    this.name = name;
    this.agreement = agreement;
    this.registry = registry;
    this.onChange = onChange;
    this.policy = new ExchangePolicy(openedNanos);
    this.fence = new WriteFence(node);
    this.condition = MemberCondition.starting(node.maxHeapBytes());
    long sequence = node.scheduler().currentTimeMillis() * REPORTS_PER_MILLI;
    this.published =
        agreement.state().withReport(registry.report(sequence, availability, condition));
    this.peers =
        node.peers()
            .register(
                PeerProtocol.of(
                    name + "-table",
                    TableRequest.CODEC.reusingLastEncoding(),
                    TableState.CODEC.reusingLastEncoding()),
                this::receive);
  }

  /** Returns the member that this node is. */
  public long self() {
    return agreement.member();
  }

  public PartitionTable table() {
    return registry.table();
  }

  public boolean isWorker() {
    return isListedAs(true);
  }

  /** A node that rejoins is listed neither as a worker nor as a client. */
  private boolean isListedAs(boolean worker) {
    MembershipView view = node.membership().now();
    return view.nodes().stream()
        .anyMatch(each -> each.worker() == worker && each.id().equals(view.self().id()));
  }

  /** Returns the other node that is this member, if it is admitted. */
  public @Nullable PeerId peerOf(long member) {
    return admitted.get(member);
  }

  /** Returns the other members that are admitted. */
  public Set<Long> members() {
    return admitted.keySet();
  }

  /** Returns those of these members that are this node, or admitted and not suspected. */
  public List<Long> trustedAmong(List<Long> members) {
    List<PeerId> trusted = node.membership().now().trustedOthers();
    return members.stream()
        .filter(each -> each == self() || trusted.stream().anyMatch(it -> it.equals(peerOf(each))))
        .toList();
  }

  /** Returns the member that a node is, which may be this one; empty unless it is admitted. */
  public Optional<Long> memberOf(PeerId peer) {
    return peer.equals(node.membership().now().self())
        ? Optional.of(self())
        : Optional.ofNullable(others.get(peer))
            .map(TableState::member)
            .filter(each -> peer.equals(peerOf(each)));
  }

  /** Returns the name of the node that had a disk last; empty if it is unknown. */
  public String nodeOf(long member) {
    return member == self() ? node.membership().now().self().id().value() : registry.nodeOf(member);
  }

  /** Returns the availability that a member has reported; empty unless it is admitted. */
  public Optional<Availability> availabilityOf(long member) {
    if (member == self()) {
      return Optional.of(registry.isVerified() ? availability : Availability.UNVERIFIED);
    }
    return Optional.ofNullable(peerOf(member))
        .map(others::get)
        .map(each -> each.reportOrNone().availability());
  }

  public void setAvailability(Availability now) {
    availability = now;
  }

  /** Returns the condition of a member; empty unless it is admitted. */
  public Optional<MemberCondition> conditionOf(long member) {
    return member == self()
        ? Optional.of(condition)
        : Optional.ofNullable(peerOf(member))
            .map(others::get)
            .map(each -> each.reportOrNone().condition());
  }

  public void setCondition(MemberCondition now) {
    condition = now;
  }

  /** Returns false while this node has just started, and its table may be missing or outdated. */
  public boolean hasMetWorkers() {
    return others.keySet().containsAll(node.membership().now().others())
        || node.scheduler().nanoTime() - openedNanos > INTRODUCTION_TIMEOUT.toNanos();
  }

  /** Returns whether this node, and all admitted members, know it in such a condition. */
  public boolean isKnownToMembers(Predicate<MemberCondition> expected) {
    return isKnownTo(admitted.values(), expected);
  }

  /** Like {@link #isKnownToMembers}, but includes the workers of other stores. */
  public boolean isKnownToWorkers(Predicate<MemberCondition> expected) {
    return isKnownTo(others.keySet(), expected);
  }

  private boolean isKnownTo(Collection<PeerId> workers, Predicate<MemberCondition> expected) {
    return expected.test(condition)
        && workers.stream()
            .map(each -> Optional.ofNullable(delivered.get(each)).map(TableState::reportOrNone))
            .allMatch(each -> each.map(MemberReport::condition).filter(expected).isPresent());
  }

  /** Returns whether the node that had a disk has come back as another member. */
  public boolean isReplaced(long member) {
    String former = nodeOf(member);
    return registry.isRetired(member)
        || Stream.concat(Stream.of(self()), members().stream())
            .anyMatch(
                each -> each != member && nodeOf(each).equals(former) && isNewer(each, member));
  }

  /** Decides between two members of one name, while the cluster still lists both incarnations. */
  private boolean isNewer(long member, long other) {
    return member == self() || sequenceOf(member) > sequenceOf(other);
  }

  private long sequenceOf(long member) {
    return member == self()
        ? Long.MAX_VALUE
        : Optional.ofNullable(peerOf(member))
            .map(others::get)
            .map(each -> each.reportOrNone().sequence())
            .orElse(-1L);
  }

  public StoreCensus census() {
    var states = new HashMap<>(others);
    states.put(node.membership().now().self(), publish());
    return new StoreCensus(states);
  }

  /** Returns the name of this node's store; empty before it has one. */
  public String storeName() {
    return agreement.agreed().map(StoreCensus::nameOf).orElse("");
  }

  /** Returns the reason why the shards have not been founded. */
  public String describeFounding() {
    return agreement
        .findObstacle()
        .map("the shards are not created yet: "::concat)
        .orElse("the shards begin when all workers (cluster.size) have opened them");
  }

  /**
   * Returns whether most workers have begun with other shards, so that this one must not serve its
   * own.
   */
  public boolean isOutnumbered() {
    return outnumbered;
  }

  public WriteFence fence() {
    return fence;
  }

  /** Tests if a worker has another store than this node. */
  public boolean seesOtherStore() {
    return others.values().stream().anyMatch(agreement.state()::conflictsWith);
  }

  private synchronized void updateFence() {
    fence.update(
        others.keySet(),
        seesOtherStore() && agreement.agreed().filter(census()::isContested).isPresent());
  }

  /** Returns the nodes that share a shard with this one and have not yet checked its disk. */
  public Set<String> missingWitnesses() {
    var missing = new TreeSet<String>();
    table().rows().stream()
        .filter(row -> row.members().isVoter(self()))
        .forEach(row -> row.members().voters().forEach(each -> missing.add(nodeOf(each))));
    missing.remove(nodeOf(self()));
    delivered.forEach((peer, state) -> {
      if (registry.isOfThisRun(state.reportOrNone())) {
        missing.remove(peer.id().value());
      }
    });
    return missing;
  }

  /**
   * Forgets nodes that have gone, and calls those that lack this node's state. One call at a time.
   */
  public void exchange(MembershipView view) {
    List<PeerId> workers = view.others();
    retain(workers);
    updateFence();
    TableState own = publish();
    boolean worker = isWorker();
    var canWait = new ArrayList<PeerId>();
    for (PeerId each : workers) {
      if (isDue(each, own, worker)) {
        refreshFrom(each);
      } else if (!calling.contains(each) && !(worker && own.equals(delivered.get(each)))) {
        canWait.add(each);
      }
    }
    policy.select(canWait, node.scheduler().nanoTime()).forEach(this::refreshFrom);
    outnumbered =
        worker && others.values().stream().filter(own::conflictsWith).count() > admitted.size() + 1;
    if (worker) {
      agreement.proposeIfDue(view, new HashMap<>(others), peers);
    }
    if (!registry.isVerified() && missingWitnesses().isEmpty()) {
      registry.setVerified();
    }
  }

  /** Returns whether states must be exchanged with a worker at once. */
  private boolean isDue(PeerId peer, TableState own, boolean worker) {
    TableState theirs = others.get(peer);
    TableState known = delivered.get(peer);
    if (!own.agreed() || theirs == null || known == null) {
      return true;
    }
    return worker
        ? ExchangePolicy.hasNews(own, known, theirs.member())
        : !peer.equals(peerOf(theirs.member()));
  }

  private synchronized void retain(List<PeerId> workers) {
    others.keySet().retainAll(workers);
    delivered.keySet().retainAll(workers);
    admitted.values().retainAll(workers);
    registry.retain(admitted.keySet());
  }

  /** Exchanges states with a worker, unless that is under way. */
  public void refreshFrom(PeerId peer) {
    if (calling.add(peer)) {
      var _ = call(peer).whenComplete((_, _) -> calling.remove(peer));
    }
  }

  /** Exchanges states with a worker. */
  public CompletionStage<Void> call(PeerId peer) {
    TableState own = publish();
    return peers
        .call(peer, new TableRequest.GetState(isWorker() ? own : null))
        .thenAccept(state -> {
          onState(peer, state);
          delivered.put(peer, own);
        });
  }

  private CompletionStage<TableState> receive(PeerId from, TableRequest request) {
    if (request instanceof TableRequest.GetState(var sender)) {
      if (sender != null) {
        onState(from, sender);
      }
      return CompletableFuture.completedStage(publish());
    }
    onChange.run();
    return agreement.receive(request);
  }

  /** Returns the state of this node, with a new sequence number if it has changed. */
  private synchronized TableState publish() {
    if (table().rows().isEmpty()) {
      agreement.agreed().ifPresent(registry::reset);
    }
    long sequence = published.reportOrNone().sequence();
    Availability now = availabilityOf(self()).orElseThrow();
    if (!published.equals(
        agreement.state().withReport(registry.report(sequence, now, condition)))) {
      published = agreement.state().withReport(registry.report(sequence + 1, now, condition));
    }
    return published;
  }

  private synchronized void onState(PeerId peer, TableState state) {
    TableState before = others.get(peer);
    MemberReport report = state.reportOrNone();
    if (before != null && before.reportOrNone().sequence() > report.sequence()) {
      return;
    }
    PartitionTable known = table();
    others.put(peer, state);
    adoptTableOf(state);
    agreement.mergeFounding(state);
    admit(peer, state);
    updateFence();
    if (before == null
        || before.member() != state.member()
        || before.reportOrNone().availability() != report.availability()
        || !known.equals(table())) {
      onChange.run();
    }
  }

  /** Takes over the first members. A client does so again if all workers have begun anew. */
  private void adoptTableOf(TableState state) {
    TableState own = agreement.state();
    boolean outlived =
        state.conflictsWith(own)
            && isListedAs(false)
            && others.values().stream().allMatch(own::conflictsWith);
    if (state.agreed() && (!own.agreed() || outlived)) {
      agreement.adopt(Objects.requireNonNull(state.accepted()));
      agreement.agreed().ifPresent(registry::reset);
    }
  }

  private void admit(PeerId peer, TableState state) {
    boolean accepted =
        !state.conflictsWith(agreement.state())
            && registry.admit(state.member(), peer.id().value(), state.reportOrNone());
    admitted
        .entrySet()
        .removeIf(each ->
            registry.isRetired(each.getKey())
                || (each.getValue().equals(peer)
                    && (!accepted || each.getKey() != state.member())));
    if (accepted && !peer.equals(admitted.get(state.member()))) {
      registry.save(); // Durable before any entry that this member helps to commit.
      admitted.put(state.member(), peer);
    }
    if (registry.isRetired(self())) {
      LOG.warn(
          "The data of [{}] on this node is older than node [{}] has seen it, as after a restore from a backup; this node joins as a new member, and votes when it has caught up",
          name,
          peer);
      agreement.becomeNewMember();
      onChange.run();
    }
  }

  public void close() {
    peers.close();
    agreement.close();
    registry.close();
  }
}
