package io.cusinart.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.raft.LogPosition;
import io.cusinart.sharding.replication.ShardStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShardListTest {

  private final ShardList list = new ShardList();

  private static ShardStatus report(int shard, String leader, long term, String note) {
    return new ShardStatus(
        "kvs", shard, leader, term, List.of(), false, LogPosition.ZERO, note, "");
  }

  private static ShardStatus ofStore(String leader, long term, String store) {
    return new ShardStatus("kvs", 0, leader, term, List.of(), false, LogPosition.ZERO, "", store);
  }

  private static ShardStatus lost(int shard, long lastTerm, long lastIndex) {
    var replicas = List.of(new ShardStatus.Replica("c", "away", -1));
    return new ShardStatus(
        "kvs", shard, "", 9, replicas, true, new LogPosition(lastTerm, lastIndex), "", "");
  }

  private void add(String node, ShardStatus shard) {
    list.add(new ShardList.Report(node, "", "shards", shard));
  }

  private String notes() {
    return String.join(" ", list.all().stream().map(ShardStatus::note).toList());
  }

  @Test
  void replyOfAnEarlierOrLaterReleaseIsRead() {
    String reply =
        """
        {"shards":[{"space":"kvs","shard":0,"leader":"a","term":1,"replicas":[],"lost":false,
        "last":{"term":0,"index":0},"note":"","healthy":true,"later":1}]}
        """;

    assertThat(ShardList.parse(reply, ShardStatus.Listing.class).shards())
        .containsExactly(report(0, "a", 1, ""));
  }

  @Test
  void reportOfTheLeaderCountsWithinATerm() {
    add("b", report(1, "a", 4, "b's"));
    add("a", report(1, "a", 4, "a's"));
    add("c", report(1, "a", 4, "c's"));

    assertThat(notes()).isEqualTo("a's");
  }

  /** A leader that was cut off still believes that it leads. */
  @Test
  void reportOfTheLatestTermCounts() {
    add("a", report(1, "a", 4, "a's"));
    add("b", report(1, "", 5, "b's"));
    add("a", report(1, "a", 4, "a's again"));

    assertThat(notes()).isEqualTo("b's");
  }

  @Test
  void shardsAreOrderedByNumber() {
    add("a", report(10, "a", 1, "ten"));
    add("a", report(2, "a", 1, "two"));

    assertThat(notes()).isEqualTo("two ten");
    assertThat(list.toJson()).startsWith("[{\"space\":\"kvs\",\"shard\":2,");
  }

  @Test
  void recoveryBeginsWithTheMostUpToDateReplicaAndSaysWhatIsLost() {
    add("a", lost(0, 3, 90));
    add("b", lost(0, 4, 70));
    add("a", lost(1, 0, 0));

    assertThat(list.survivors().stream().map(ShardsRecoverCommand::describeLoss))
        .containsExactly(
            "kvs shard 0, on c (away): goes on from entry 70 of b; later writes, if any, are lost even if they were acknowledged",
            "kvs shard 1, on c (away): no replica is left, so it begins EMPTY");
  }

  @Test
  void shardThatAnyNodeLeadsIsNotRecovered() {
    add("a", lost(0, 3, 90));
    add("b", report(0, "b", 3, ""));

    assertThat(list.survivors()).isEmpty();
  }

  @Test
  void differentStoresOfOneSpaceAreShownSeparately() {
    add("a", ofStore("a", 1, "aa"));
    add("old", report(0, "a", 1, ""));
    assertThat(list.byStore()).containsOnlyKeys("kvs");

    add("b", ofStore("b", 2, "bb"));
    assertThat(list.summary())
        .anyMatch(each -> each.startsWith("shards of kvs/aa: 1 of 1"))
        .anyMatch(each -> each.startsWith("shards of kvs/bb: 1 of 1"));
  }

  @Test
  void nodeWithReplicasThatItDoesNotReportIsFound() {
    add("a", lost(0, 3, 90));
    assertThat(list.findUnopenedSpace("c")).contains("kvs");

    add("c", lost(0, 3, 90));
    assertThat(list.findUnopenedSpace("c")).isEmpty();
  }

  @Test
  void summaryNamesLeadersLagAndMoves() {
    var replicas =
        List.of(
            new ShardStatus.Replica("a", "leader", 0), new ShardStatus.Replica("b", "joining", 7));
    add(
        "a",
        new ShardStatus("kvs", 0, "a", 1, replicas, false, LogPosition.ZERO, "is copied to b", ""));

    assertThat(list.summary())
        .containsExactly(
            "shards of kvs: 0 of 1 complete, largest lag 7; a leads 1 of its 1, b leads 0 of its 1",
            "  shard 0: is copied to b");
  }
}
