package io.cusinart.sharding.internal.directory;

import io.cusinart.core.services.PeerId;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.internal.directory.MemberCondition.Content;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The stores of one service that the workers of a cluster hold. A store is a set of shards that
 * began with one {@link ShardTable}; there are several only if nodes founded them apart from each
 * other. Pure.
 *
 * @param states the latest state of each worker, including this one
 */
public record StoreCensus(Map<PeerId, TableState> states) {

  /** Returns the stores in an order on which all nodes agree. */
  private List<ShardTable> stores() {
    return states.values().stream()
        .filter(TableState::agreed)
        .flatMap(each -> Stream.ofNullable(each.accepted()))
        .distinct()
        .sorted(Comparator.comparing(StoreCensus::nameOf))
        .toList();
  }

  /** Returns the name by which operators tell a store from others. */
  public static String nameOf(ShardTable store) {
    long hash =
        store.members().stream()
            .mapToLong(ShardTable.Member::id)
            .reduce(store.number(), (sum, id) -> HashSpace.mix(sum ^ id));
    return HexFormat.of().toHexDigits((int) hash);
  }

  private Stream<Map.Entry<PeerId, TableState>> holdersOf(ShardTable store) {
    return states.entrySet().stream()
        .filter(each -> each.getValue().agreed() && store.equals(each.getValue().accepted()));
  }

  /** Returns the content of a store, which is empty only if all its nodes have said so. */
  public Content contentOf(ShardTable store) {
    return holdersOf(store)
        .map(each -> contentOf(each.getValue()))
        .reduce(Content.EMPTY, Content::max);
  }

  private Content contentOf(TableState state) {
    MemberReport report = state.reportOrNone();
    MemberCondition condition = report.condition();
    if (condition == null) {
      return Content.DATA;
    }
    return condition.content().max(isComplete(report) ? Content.EMPTY : Content.UNKNOWN);
  }

  private boolean isComplete(MemberReport report) {
    return report.table().rows().stream()
        .flatMap(row -> row.members().voters().stream())
        .distinct()
        .allMatch(each -> hasReported(each, report));
  }

  /** Returns whether a member's node is present, with that disk or as another member. */
  private boolean hasReported(long member, MemberReport report) {
    return states.entrySet().stream()
        .anyMatch(each ->
            each.getValue().member() == member
                || report.names().stream()
                    .anyMatch(name ->
                        name.id() == member && name.node().equals(each.getKey().id().value())));
  }

  /**
   * Returns the store that takes precedence over one without known data: one that may have data, or
   * the first of two empty ones.
   */
  public Optional<ShardTable> findSuperior(ShardTable own) {
    return stores().stream()
        .filter(each -> !each.equals(own) && each.shards() == own.shards())
        .filter(each -> contentOf(each) != Content.EMPTY || nameOf(each).compareTo(nameOf(own)) < 0)
        .max(Comparator.comparing(this::contentOf))
        .filter(_ -> contentOf(own) != Content.DATA);
  }

  /** Returns the other stores that are known to have data. */
  public List<ShardTable> othersWithData(ShardTable own) {
    return stores().stream()
        .filter(each -> !each.equals(own) && contentOf(each) == Content.DATA)
        .toList();
  }

  /**
   * Tests if another store has at least as many nodes. A store of the same layout counts only with
   * data, because it otherwise {@linkplain #findSuperior fences itself}.
   */
  boolean isContested(ShardTable own) {
    return stores().stream()
        .filter(each -> !each.equals(own))
        .filter(each -> each.shards() != own.shards() || contentOf(each) == Content.DATA)
        .anyMatch(each -> holdersOf(each).count() >= holdersOf(own).count());
  }

  /**
   * Returns the store of the same layout that stays, if that is another one and has all its
   * members. It is the largest of those that yield to no original. The names decide between stores
   * of one size.
   */
  public Optional<ShardTable> findPrevailing(ShardTable own) {
    return Stream.concat(Stream.of(own), othersWithData(own).stream())
        .filter(each -> each.shards() == own.shards() && !yieldsToOriginal(each))
        .max(Comparator.comparingLong(this::bytesOf).thenComparing(StoreCensus::nameOf))
        .filter(each -> !each.equals(own) && hasAllMembers(each));
  }

  /** Tests if a store was knowingly created without another one that has data. */
  private boolean yieldsToOriginal(ShardTable store) {
    return othersWithData(store).stream()
        .filter(each -> each.shards() == store.shards())
        .map(this::foundingOf)
        .anyMatch(foundingOf(store)::yieldsTo);
  }

  private Founding foundingOf(ShardTable store) {
    return holdersOf(store)
        .map(each -> each.getValue().foundingOrUnknown())
        .reduce(Founding.UNKNOWN, Founding::merge);
  }

  /** A store that is about to end, because its members are leaving, must not prevail. */
  private boolean hasAllMembers(ShardTable store) {
    List<Long> present =
        holdersOf(store)
            .map(Map.Entry::getValue)
            .filter(each -> each.reportOrNone().availability() != MemberReport.Availability.LEAVING)
            .map(TableState::member)
            .toList();
    return membersOf(store).allMatch(present::contains);
  }

  /** Tests if no shard of a store has a member with a disk. */
  public boolean isVolatile(ShardTable store) {
    return membersOf(store).allMatch(TableAgreement::isVolatile);
  }

  private Stream<Long> membersOf(ShardTable store) {
    return holdersOf(store)
        .flatMap(each -> each.getValue().reportOrNone().table().rows().stream())
        .flatMap(row -> row.members().members().stream());
  }

  /** Describes the store to keep and the one to give up; empty unless there are several. */
  public Optional<String> describeConflict() {
    List<ShardTable> stores =
        stores().stream()
            .sorted(
                Comparator.<ShardTable, Content>comparing(this::contentOf)
                    .thenComparing(each -> !yieldsToOriginal(each))
                    .thenComparingLong(this::bytesOf))
            .toList();
    if (stores.size() < 2) {
      return Optional.empty();
    }
    ShardTable inferior = stores.getFirst();
    String advice =
        contentOf(inferior) == Content.EMPTY && inferior.shards() == stores.getLast().shards()
            ? "An empty store gives way in a few seconds"
            : "To keep the first, back up the second and restart %s with an empty data directory"
                .formatted(nodesOf(inferior));
    return Optional.of(
        "%s has other shards than %s. %s"
            .formatted(describe(stores.getLast()), describe(inferior), advice));
  }

  private String describe(ShardTable store) {
    long bytes = bytesOf(store);
    String without = contentOf(store) == Content.EMPTY ? "empty" : "size unknown";
    return "store %s on %s (%s)"
        .formatted(
            nameOf(store), nodesOf(store), bytes > 0 ? "about " + bytes + " bytes" : without);
  }

  private List<String> nodesOf(ShardTable store) {
    return holdersOf(store).map(each -> each.getKey().id().value()).distinct().sorted().toList();
  }

  private long bytesOf(ShardTable store) {
    List<MemberCondition> conditions =
        holdersOf(store)
            .flatMap(each -> Stream.ofNullable(each.getValue().reportOrNone().condition()))
            .toList();
    return IntStream.range(0, store.shards())
        .mapToLong(shard ->
            conditions.stream().mapToLong(each -> each.bytesOf(shard)).reduce(0, Math::max))
        .sum();
  }
}
