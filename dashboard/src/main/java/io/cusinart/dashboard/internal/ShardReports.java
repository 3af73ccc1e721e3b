package io.cusinart.dashboard.internal;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Selects one report for each shard from those of its replicas: the one with the highest term, and
 * within a term that of the leader, which knows the lag of the followers. Not thread-safe.
 */
final class ShardReports {
  private record ShardId(String space, int shard, String store) {}

  private record Report(long term, boolean ofLeader, JsonNode shard) {}

  private final Map<ShardId, Report> reports =
      new TreeMap<>(
          Comparator.comparing(ShardId::space)
              .thenComparingInt(ShardId::shard)
              .thenComparing(ShardId::store));

  void add(String node, JsonNode shard) {
    reports.merge(
        new ShardId(
            shard.path("space").asText(),
            shard.path("shard").asInt(),
            shard.path("store").asText()),
        new Report(shard.path("term").asLong(), shard.path("leader").asText().equals(node), shard),
        BinaryOperator.maxBy(
            Comparator.comparingLong(Report::term).thenComparing(Report::ofLeader)));
  }

  List<JsonNode> rows() {
    return reports.values().stream().map(Report::shard).toList();
  }
}
