package io.cusinart.dashboard.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.junit.jupiter.api.Test;

final class ShardReportsTest {
  private static JsonNode report(int shard, int term, String leader, String note) {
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
}
