package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

final class ShardListTest {

  private final ShardList list = new ShardList();

  private static ObjectNode report(int shard, String leader, long term, String note) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("space", "kvs")
        .put("shard", shard)
        .put("leader", leader)
        .put("term", term)
        .put("note", note);
  }

  private static ObjectNode lost(int shard, long lastTerm, long lastIndex) {
    ObjectNode report = report(shard, "", 9, "").put("lost", true);
    report.putObject("last").put("term", lastTerm).put("index", lastIndex);
    report.putArray("replicas").addObject().put("node", "c").put("state", "away");
    return report;
  }

  private void add(String node, ObjectNode shard) {
    list.add(new ShardList.Report(node, "", "shards", shard));
  }

  private String notes() {
    return String.join(" ", list.all().stream().map(each -> each.path("note").asText()).toList());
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
    add("a", report(0, "a", 1, "").put("store", "aa"));
    add("old", report(0, "a", 1, ""));
    assertThat(list.byStore()).containsOnlyKeys("kvs");

    add("b", report(0, "b", 2, "").put("store", "bb"));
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
    ObjectNode moving = report(0, "a", 1, "is copied to b");
    ArrayNode replicas = moving.putArray("replicas");
    replicas.addObject().put("node", "a");
    replicas.addObject().put("node", "b").put("lag", 7);
    add("a", moving);

    assertThat(list.summary())
        .containsExactly(
            "shards of kvs: 0 of 1 complete, largest lag 7; a leads 1 of its 1, b leads 0 of its 1",
            "  shard 0: is copied to b");
  }
}
