package io.cusinart.sharding.replication;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.MemberReport.Availability;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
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

  private PartitionTable table = PartitionTable.EMPTY;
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
    Set<Long> nowAwaited = findAwaited(nowTable, nowServing, nowNanos);
    if (!nowServing.equals(serving) || !nowAwaited.equals(awaited) || !nowTable.equals(table)) {
      serving = nowServing;
      awaited = nowAwaited;
      table = nowTable;
      List<HashSpace.Node> leaders = space.leadersOf(serving.stream().map(this::nodeOf).toList());
      owners =
          IntStream.range(0, leaders.size())
              .mapToObj(shard -> assign(shard, space, leaders.get(shard).id()))
              .toList();
    }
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

  private Set<Long> findAwaited(PartitionTable now, Set<Long> present, long nowNanos) {
    var away = new HashSet<Long>();
    now.rows().forEach(row -> away.addAll(row.members().voters()));
    away.removeAll(present);
    awaySince.keySet().retainAll(away);
    away.removeIf(each ->
        drained.contains(each)
            || directory.isReplaced(each)
            || Duration.ofNanos(nowNanos - awaySince.computeIfAbsent(each, _ -> nowNanos))
                    .compareTo(settings.replaceAfter())
                >= 0);
    return away;
  }

  private List<Long> assign(int shard, HashSpace space, long leader) {
    Stream<Long> kept = table.rowOf(shard).members().voters().stream().filter(awaited::contains);
    List<HashSpace.Node> candidates =
        Stream.concat(serving.stream(), kept).map(this::nodeOf).toList();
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
