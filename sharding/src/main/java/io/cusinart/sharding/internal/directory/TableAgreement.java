package io.cusinart.sharding.internal.directory;

import io.cusinart.core.membership.seeds.OutsiderWatch;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Storage;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.internal.storage.StoredRecord;
import io.cusinart.sharding.internal.storage.VolatileStorage;
import io.cusinart.sharding.raft.RaftMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * The number of this node's disk, and its part in the agreement on the {@link ShardTable}.
 * Thread-safe.
 *
 * <p>The node with the lowest name proposes the table once all configured workers, or else all
 * seeds, are there and have reported that they have none (Ongaro's thesis, 4.4). It holds when all
 * of them have accepted it durably, and never changes: a node that has agreed accepts no other, so
 * no other can find all members. Nodes that come later take over what others have agreed on.
 */
public final class TableAgreement {

  public static final String LOG_NAME = "table";

  private static final int ROUND_BITS = 20;

  /** Bits that are set in the number of a member that keeps its replicas in memory. */
  private static final long VOLATILE_MARK = 0xFFFF_FF00L;

  private final KernelServices node;
  private final HashSpace space;
  private final StoredRecord<TableState> stored;
  private final boolean newDisk;

  /** Names of the workers that were members in this run, and whether each reported its state. */
  private final Map<String, Boolean> witnesses = new ConcurrentSkipListMap<>();

  private volatile TableState own;
  private volatile boolean proposing;

  /** Continues with what is on the disk. Blocks. */
  public TableAgreement(KernelServices node, HashSpace space, Storage storage) {
    this.node = node;
    this.space = space;
    this.stored = new StoredRecord<>(storage.log(LOG_NAME), TableState.CODEC);
    Optional<TableState> found = stored.read();
    long mark = storage instanceof VolatileStorage ? VOLATILE_MARK : 0;
    this.newDisk = found.isEmpty();
    TableState first = found.orElseGet(() -> new TableState(drawMember(node) | mark, null, false));
    this.own = first.withFounding(first.foundingOrUnknown());
    if (newDisk) {
      stored.write(own);
    }
  }

  private static long drawMember(KernelServices node) {
    long incarnation = node.membership().now().self().incarnation();
    long random =
        HashSpace.mix(
            HashSpace.mix(incarnation + node.scheduler().nanoTime())
                ^ node.scheduler().currentTimeMillis());
    return random == RaftMember.NOBODY ? 1 : random;
  }

  /** Returns whether the replicas of a member end with its process. */
  public static boolean isVolatile(long member) {
    return (member & VOLATILE_MARK) == VOLATILE_MARK;
  }

  public TableState state() {
    return own;
  }

  public long member() {
    return own.member();
  }

  /** Returns whether the node began this run without logs. */
  public boolean isNewDisk() {
    return newDisk;
  }

  public Optional<ShardTable> agreed() {
    TableState now = own;
    return now.agreed() ? Optional.ofNullable(now.accepted()) : Optional.empty();
  }

  /** Gives the disk another number, under which it has promised nothing. */
  synchronized void becomeNewMember() {
    update(new TableState(drawMember(node), own.accepted(), own.agreed()), Founding.UNKNOWN);
  }

  /** Takes over the table on which another node has agreed. */
  public synchronized void adopt(ShardTable table) {
    update(new TableState(own.member(), table, true), Founding.UNKNOWN);
  }

  /** Takes in what another node of the same store knows about its creation. */
  synchronized void mergeFounding(TableState other) {
    if (own.agreed() && Objects.equals(own.accepted(), other.accepted())) {
      update(own, other.foundingOrUnknown());
    }
  }

  /** Carries out a request, and returns the state when it is durable. */
  synchronized CompletionStage<TableState> receive(TableRequest request) {
    var reply = new CompletableFuture<TableState>();
    boolean premature =
        request instanceof TableRequest.ProposeTable(var table)
            && (table.members().size() < node.membership().now().expectedWorkers()
                || findObstacle().isPresent());
    if (!premature && !own.agreed()) {
      update(own.after(request), observeFounding());
    }
    TableState next = own;
    stored.sync(failure ->
        failure.ifPresentOrElse(reply::completeExceptionally, () -> reply.complete(next)));
    return reply;
  }

  private Founding observeFounding() {
    return new Founding(
        TimeUnit.MILLISECONDS.toSeconds(node.scheduler().currentTimeMillis()),
        node.findService(OutsiderWatch.class)
            .flatMap(OutsiderWatch::findUnmetOutsider)
            .isPresent());
  }

  /** Stores a state. What is known about the founding is kept for as long as the table is. */
  private void update(TableState state, Founding learned) {
    boolean sameTable = Objects.equals(state.accepted(), own.accepted());
    TableState next =
        state.withFounding(sameTable ? own.foundingOrUnknown().merge(learned) : learned);
    if (!next.equals(own)) {
      stored.write(next);
      own = next;
    }
  }

  /** Proposes a table if there is none and it is this worker's turn. One call at a time. */
  void proposeIfDue(
      MembershipView view,
      Map<PeerId, TableState> others,
      PeerClient<TableRequest, TableState> peers) {
    if (own.agreed()) {
      return;
    }
    view.others().forEach(each -> witnesses.put(each.id().value(), others.containsKey(each)));
    if (proposing
        || findObstacle().isPresent()
        || !isProposer(view)
        || !others.keySet().containsAll(view.others())) {
      return;
    }
    proposing = true;
    ShardTable table = newTable(view.self(), others);
    var _ =
        askAll(new TableRequest.ProposeTable(table), table, others.keySet(), peers)
            .thenCompose(accepted ->
                accepted
                    ? askAll(new TableRequest.AgreeOnTable(table), table, others.keySet(), peers)
                    : CompletableFuture.completedStage(false))
            .whenComplete((_, _) -> proposing = false);
  }

  /** Stops waiting for a worker that has ended before it reported its state. */
  public void forgetWitness(String name) {
    witnesses.remove(name);
  }

  /** Returns the reason why a node that is not a member now may have a table. */
  Optional<String> findObstacle() {
    MembershipView view = node.membership().now();
    List<String> present = view.others().stream().map(each -> each.id().value()).toList();
    return node.findFoundingObstacle()
        .or(() ->
            witnesses.entrySet().stream()
                .filter(each -> view.expectedWorkers() <= 1 && !each.getValue())
                .map(Map.Entry::getKey)
                .filter(each -> !present.contains(each))
                .findFirst()
                .map(
                    "%s has left and may have data; start it, or restart this node if it has none"
                        ::formatted))
        .or(this::findOutsiderObstacle);
  }

  /**
   * Returns the reason to wait for a replica outside the cluster. With disks, all configured
   * workers have a say instead.
   */
  public Optional<String> findOutsiderObstacle() {
    return isVolatile(member()) || node.membership().now().expectedWorkers() == 0
        ? node.findService(OutsiderWatch.class).flatMap(OutsiderWatch::findFoundingObstacle)
        : Optional.empty();
  }

  private static boolean isProposer(MembershipView view) {
    return view.joined()
        && view.others().size() + 1 >= view.expectedWorkers()
        && view.others().stream()
            .allMatch(each -> view.self().id().value().compareTo(each.id().value()) < 0);
  }

  /**
   * Returns a table of these nodes, with a number above all known ones that no other proposal has.
   */
  private ShardTable newTable(PeerId self, Map<PeerId, TableState> others) {
    var members = new ArrayList<>(List.of(new ShardTable.Member(member(), self.id().value())));
    others.forEach(
        (peer, state) -> members.add(new ShardTable.Member(state.member(), peer.id().value())));
    members.sort(Comparator.comparingLong(ShardTable.Member::id));
    long highest =
        others.values().stream().mapToLong(TableState::number).reduce(own.number(), Math::max);
    long round = (highest >> ROUND_BITS) + 1;
    long number = (round << ROUND_BITS) | (HashSpace.mix(member()) & ((1L << ROUND_BITS) - 1));
    return new ShardTable(number, space.shards(), space.replicas(), members);
  }

  /**
   * Returns whether this node and all others have the table after a request, with the disks it
   * names.
   */
  private CompletionStage<Boolean> askAll(
      TableRequest request,
      ShardTable table,
      Set<PeerId> others,
      PeerClient<TableRequest, TableState> peers) {
    CompletionStage<Boolean> all = receive(request).thenApply(state -> accepts(state, table));
    for (PeerId each : others) {
      all =
          all.thenCombine(
              peers.call(each, request), (before, state) -> before && accepts(state, table));
    }
    return all;
  }

  private static boolean accepts(TableState state, ShardTable table) {
    return table.equals(state.accepted())
        && table.members().stream().anyMatch(each -> each.id() == state.member());
  }

  synchronized void close() {
    stored.close();
  }
}
