package io.cusinart.dashboard.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

final class ShardReportsTest {
  private static ObjectNode report(int shard, int term, String leader, String note) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("space", "kvs")
        .put("shard", shard)
        .put("term", term)
        .put("leader", leader)
        .put("note", note);
  }

  @Test
  void theLeaderOfTheHighestTermDescribesAShard() {
    var table = new ShardReports();
    table.add("a", report(1, 4, "a", "deposed leader"));
    table.add("c", report(1, 5, "b", "follower"));
    table.add("b", report(1, 5, "b", "leader"));
    table.add("d", report(1, 5, "b", "follower"));
    table.add("a", report(0, 1, "", "only replica"));

    assertThat(table.rows())
        .extracting(each -> each.path("note").asText())
        .containsExactly("only replica", "leader");
  }

  @Test
  void aShardHasOneRowWhileANodeNamesNoStore() {
    var table = new ShardReports();
    table.add("new", report(0, 2, "old", "follower").put("store", "first"));
    table.add("old", report(0, 2, "old", "leader"));

    assertThat(table.rows()).containsExactly(report(0, 2, "old", "leader"));
  }

  @Test
  void shardsOfDifferentStoresAreNotMerged() {
    var table = new ShardReports();
    table.add("a", report(0, 1, "a", "").put("store", "first"));
    table.add("b", report(0, 1, "b", "").put("store", "second"));

    assertThat(table.rows())
        .extracting(each -> each.path("space").asText())
        .containsExactly("kvs/first", "kvs/second");
  }
}
