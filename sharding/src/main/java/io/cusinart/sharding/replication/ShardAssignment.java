package io.cusinart.sharding.replication;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.internal.directory.MemberCondition;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.MemberReport.Availability;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.directory.TableAgreement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The owners and leaders that the shards should have, by the {@link HashSpace}, as nodes join,
 * leave and die. Thread-safe.
 *
 * <p>The label {@code zone=NAME} of a node keeps replicas apart, and {@code shard-weight=NUMBER}
 * sets its share of them.
 */
final class ShardAssignment {

  private static final Logger LOG = LoggerFactory.getLogger(ShardAssignment.class);
  private static final String ZONE = "zone=";
  private static final String WEIGHT = "shard-weight=";

  private final MemberDirectory directory;
  private final ShardSettings settings;

  /** The members that were seen and still matter, with their weights and zones. */
  private final Map<Long, HashSpace.Node> nodes = new HashMap<>();

  private final Map<Long, Long> awaySince = new HashMap<>();
  private final Set<Long> drained = new HashSet<>();

  /** The members that are away and keep their place, so that a restart moves nothing. */
  private Set<Long> awaited = Set.of();

  /** The voters that have been away for {@link ShardSettings#replaceAfter}. */
  private final Set<Long> overdue = new HashSet<>();

  /** The voters without a disk that stop or have been removed, and are not expected back. */
  private Set<Long> vanishing = Set.of();

  private PartitionTable table = PartitionTable.EMPTY;
  private Map<Long, MemberCondition> conditions = Map.of();
  private ReplicaBudget budget = new ReplicaBudget(table, conditions);
  private int replicas;
  private volatile Set<Long> serving = Set.of();
  private volatile List<List<Long>> owners = List.of();

  ShardAssignment(MemberDirectory directory, ShardSettings settings) {
    this.directory = directory;
    this.settings = settings;
  }

  /** Returns the members whose nodes are there, stay, and can write. */
  Set<Long> serving() {
    return serving;
  }

  /** Returns the members that should have a shard, the preferred leader first. */
  List<Long> ownersOf(int shard) {
    List<List<Long>> all = owners;
    return shard < all.size() ? all.get(shard) : List.of();
  }

  /**
   * Returns the voters that a shard loses even without a replacement. Overdue ones are among them
   * only during a removal, which they would otherwise prevent.
   */
  synchronized Set<Long> departingFrom(int shard) {
    List<Long> voters = table.rowOf(shard).members().voters();
    boolean shrinking = voters.stream().anyMatch(this::isRemoving);
    var departing = new HashSet<>(budget.overloadedBy(shard));
    voters.stream()
        .filter(each -> !serving.contains(each))
        .filter(each -> isGone(each) || (shrinking && overdue.contains(each)))
        .forEach(departing::add);
    return departing;
  }

  /** Returns whether a voter does not serve now, but keeps its vote if another is removed. */
  synchronized boolean isExpectedBack(long member) {
    return !serving.contains(member) && !isGone(member) && !overdue.contains(member);
  }

  private boolean isGone(long member) {
    return vanishing.contains(member) || isRemoving(member) || directory.isReplaced(member);
  }

  private boolean isRemoving(long member) {
    return directory.conditionOf(member).filter(MemberCondition::removing).isPresent();
  }

  /** Returns the serving owners that each shard would have without a member. */
  synchronized Map<Integer, List<Long>> successorsOf(long member, HashSpace space) {
    var others = new TreeSet<>(serving);
    others.remove(member);
    var successors = new HashMap<Integer, List<Long>>();
    for (List<Long> each : assignAll(others, space, new ReplicaBudget(table, conditions))) {
      successors.put(successors.size(), each.stream().filter(others::contains).toList());
    }
    return successors;
  }

  /** Returns the serving members that would add a replica to a shard if they could hold it. */
  synchronized List<Long> tooSmallFor(int shard) {
    List<Long> chosen = ownersOf(shard);
    return chosen.size() >= replicas
        ? List.of()
        : serving.stream().filter(each -> !chosen.contains(each)).toList();
  }

  /** Notes the nodes that drain, which may be gone before the next {@link #update}. */
  synchronized void noteDraining(MembershipView view) {
    for (NodeInfo each : view.nodes()) {
      directory
          .memberOf(PeerId.of(each))
          .filter(member -> each.state() == NodeState.DRAINING || has(member, Availability.LEAVING))
          .ifPresent(drained::add);
    }
  }

  private boolean has(long member, Availability availability) {
    return directory.availabilityOf(member).orElse(null) == availability;
  }

  synchronized void update(MembershipView view, HashSpace space, long nowNanos) {
    noteDraining(view);
    Set<Long> nowServing = findServing(view);
    PartitionTable nowTable = directory.table();
    drained.removeIf(each -> nowServing.contains(each) || !nowTable.includes(each));
    nodes.keySet().removeIf(each -> !nowServing.contains(each) && !nowTable.includes(each));
    vanishing = findVanishing(view, nowTable);
    Set<Long> nowAwaited = findAwaited(nowTable, nowServing, nowNanos);
    var nowConditions = new HashMap<Long, MemberCondition>();
    Stream.concat(Stream.of(directory.self()), directory.members().stream())
        .forEach(
            each -> directory.conditionOf(each).ifPresent(now -> nowConditions.put(each, now)));
    if (!nowServing.equals(serving)
        || !nowAwaited.equals(awaited)
        || !nowTable.equals(table)
        || !nowConditions.equals(conditions)) {
      serving = nowServing;
      awaited = nowAwaited;
      table = nowTable;
      conditions = nowConditions;
      replicas = space.replicas();
      budget = new ReplicaBudget(table, conditions);
      owners = assignAll(serving, space, budget);
    }
  }

  private List<List<Long>> assignAll(Set<Long> members, HashSpace space, ReplicaBudget remaining) {
    List<HashSpace.Node> leaders = space.leadersOf(members.stream().map(this::nodeOf).toList());
    var all = new ArrayList<List<Long>>();
    while (all.size() < Math.min(leaders.size(), table.rows().size())) {
      int shard = all.size();
      Stream<Long> fitting = members.stream().filter(each -> remaining.fits(each, shard));
      all.add(assign(shard, space, leaders.get(shard).id(), fitting));
      remaining.spend(shard, all.getLast());
    }
    return all;
  }

  private Set<Long> findServing(MembershipView view) {
    var members = new TreeSet<Long>();
    for (NodeInfo each : view.nodes()) {
      if (each.state() == NodeState.UP && each.worker()) {
        directory
            .memberOf(PeerId.of(each))
            .filter(member -> has(member, Availability.SERVING))
            .ifPresent(member -> {
              members.add(member);
              if (!serving.contains(member)) {
                nodes.put(member, describe(member, each));
              }
            });
      }
    }
    return members;
  }

  private Set<Long> findVanishing(MembershipView view, PartitionTable now) {
    List<String> others = view.others().stream().map(each -> each.id().value()).toList();
    return now.rows().stream()
        .flatMap(row -> row.members().voters().stream())
        .distinct()
        .filter(each -> each != directory.self() && TableAgreement.isVolatile(each))
        .filter(each -> drained.contains(each) || !others.contains(directory.nodeOf(each)))
        .collect(Collectors.toUnmodifiableSet());
  }

  private Set<Long> findAwaited(PartitionTable now, Set<Long> present, long nowNanos) {
    var away = new HashSet<Long>();
    now.rows().forEach(row -> away.addAll(row.members().voters()));
    away.removeAll(present);
    awaySince.keySet().retainAll(away);
    overdue.clear();
    for (long each : away) {
      var absence = Duration.ofNanos(nowNanos - awaySince.computeIfAbsent(each, _ -> nowNanos));
      if (absence.compareTo(settings.replaceAfter()) >= 0) {
        overdue.add(each);
      }
    }
    away.removeIf(
        each -> drained.contains(each) || directory.isReplaced(each) || overdue.contains(each));
    away.removeAll(vanishing);
    return away;
  }

  private List<Long> assign(int shard, HashSpace space, long leader, Stream<Long> fitting) {
    Stream<Long> kept = table.rowOf(shard).members().voters().stream().filter(awaited::contains);
    List<HashSpace.Node> candidates = Stream.concat(fitting, kept).map(this::nodeOf).toList();
    return space.ownersOf(shard, candidates).stream()
        .map(HashSpace.Node::id)
        .sorted(
            Comparator.comparing((Long each) -> each != leader).thenComparing(awaited::contains))
        .toList();
  }

  private HashSpace.Node nodeOf(long member) {
    return nodes.getOrDefault(member, new HashSpace.Node(member, 1, ""));
  }

  /** Returns the weight and the zone that the labels of a node give it. */
  static HashSpace.Node describe(long member, NodeInfo node) {
    String zone = labelOf(node, ZONE).orElse("");
    String weight = labelOf(node, WEIGHT).orElse("1");
    try {
      return new HashSpace.Node(member, Double.parseDouble(weight), zone);
    } catch (IllegalArgumentException _) {
      LOG.warn(
          "The label [{}{}] of node [{}] is ignored; write a number above 0, such as 2 or 0.5",
          WEIGHT,
          weight,
          node.id());
      return new HashSpace.Node(member, 1, zone);
    }
  }

  private static Optional<String> labelOf(NodeInfo node, String prefix) {
    return node.labels().stream()
        .filter(each -> each.startsWith(prefix))
        .sorted()
        .findFirst()
        .map(each -> each.substring(prefix.length()));
  }
}
