package io.cusinart.dashboard.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Selects one report for each shard from those of its replicas: the one with the highest term, and
 * within a term that of the leader, which knows the lag of the followers. Not thread-safe.
 */
final class ShardReports {
  private record ShardId(String space, int shard) {}

  private record Report(long term, boolean ofLeader, JsonNode shard) {}

  private final List<Report> reports = new ArrayList<>();

  /** The stores of each space. A node that has none yet names none. */
  private final Map<String, Set<String>> stores = new HashMap<>();

  void add(String node, JsonNode shard) {
    reports.add(
        new Report(shard.path("term").asLong(), shard.path("leader").asText().equals(node), shard));
    String store = shard.path("store").asText();
    if (!store.isEmpty()) {
      stores.computeIfAbsent(shard.path("space").asText(), _ -> new HashSet<>()).add(store);
    }
  }

  List<JsonNode> rows() {
    var selected =
        new TreeMap<ShardId, Report>(
            Comparator.comparing(ShardId::space).thenComparingInt(ShardId::shard));
    for (Report each : reports) {
      selected.merge(
          new ShardId(spaceOf(each.shard), each.shard.path("shard").asInt()),
          each,
          BinaryOperator.maxBy(
              Comparator.comparingLong(Report::term).thenComparing(Report::ofLeader)));
    }
    return selected.entrySet().stream()
        .map(each -> withSpace(each.getValue().shard, each.getKey().space))
        .toList();
  }

  /** Returns the name of a shard's space, as SPACE/STORE if its nodes hold different stores. */
  private String spaceOf(JsonNode shard) {
    String space = shard.path("space").asText();
    return stores.getOrDefault(space, Set.of()).size() > 1
        ? space + "/" + shard.path("store").asText()
        : space;
  }

  private static JsonNode withSpace(JsonNode shard, String space) {
    return shard instanceof ObjectNode fields ? fields.deepCopy().put("space", space) : shard;
  }
}
