package io.cusinart.sharding.internal.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.PeerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that exactly one of several stores stays. */
@Tag("pure")
final class StoreCensusTest {

  private final Map<PeerId, TableState> states = new HashMap<>();

  private ShardTable addStore(long bytes, Founding founding) {
    long member = states.size() + 1L;
    var store = new ShardTable(member, 1, 1, List.of(new ShardTable.Member(member, "n" + member)));
    var report =
        new MemberReport(
            1,
            MemberReport.Availability.SERVING,
            DiskHistory.EMPTY,
            PartitionTable.initial(store),
            List.of(),
            List.of(),
            null,
            new MemberCondition(
                false,
                bytes > 0 ? MemberCondition.Content.DATA : MemberCondition.Content.EMPTY,
                0,
                0,
                List.of(bytes),
                List.of()));
    states.put(
        new PeerId(new NodeId("n" + member), member),
        new TableState(member, store, true, report, founding));
    return store;
  }

  private void assertStays(ShardTable store, ShardTable... others) {
    var census = new StoreCensus(states);
    assertThat(census.findPrevailing(store)).isEmpty();
    assertThat(List.of(others)).map(census::findPrevailing).containsOnly(Optional.of(store));
    assertThat(census.describeConflict().orElseThrow())
        .startsWith("store " + StoreCensus.nameOf(store));
  }

  @ParameterizedTest
  @CsvSource({"990, false", "0, false", "900, true"})
  void originalStaysThoughItIsSmaller(long second, boolean incomplete) {
    assertStays(
        addStore(5, new Founding(second, incomplete)), addStore(9, new Founding(1_000, true)));
  }

  @ParameterizedTest
  @CsvSource({"5000, false", "5000, true", "990, true"})
  void largerStoreThatLackedAReplicaStaysBesideALaterOrConcurrentOne(
      long second, boolean incomplete) {
    assertStays(
        addStore(9, new Founding(1_000, true)), addStore(5, new Founding(second, incomplete)));
  }

  @Test
  void emptyOriginalDoesNotPrevail() {
    assertStays(addStore(9, new Founding(1_000, true)), addStore(0, new Founding(1, false)));
  }

  @Test
  void threeStoresAgreeOnTheOriginal() {
    assertStays(
        addStore(5, new Founding(1, false)),
        addStore(7, new Founding(1_000, true)),
        addStore(9, new Founding(2_000, true)));
  }
}
