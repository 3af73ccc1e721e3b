package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides which groups and records the backup of a cluster has. The groups are older than the
 * copies of the other stores, so they skip no record whose effect is missing there. The ends of the
 * logs are newer, so no offset that an entity has seen is given to another record after a restore.
 * Immutable.
 *
 * <p>Each listing maps the names of the logs to their descriptions with groups.
 *
 * @param start the listing before the other stores were copied
 */
record BackupCut(Map<String, JsonNode> start) {

  /**
   * Returns the descriptions to save. A log of results or dead letters ends earlier than the
   * others, because its records name offsets of their source, which the backup must have too.
   *
   * @param earlier a listing after the other stores were copied
   * @param later a listing after that one
   * @param isOutput tests if a processor has appended the last record of a log
   * @throws RuntimeFailure.Invalid if a log with groups has been deleted
   */
  List<ObjectNode> select(
      Map<String, JsonNode> earlier, Map<String, JsonNode> later, Predicate<JsonNode> isOutput) {
    for (JsonNode each : start.values()) {
      if (!each.path("groups").isEmpty() && findSame(each, later).isMissingNode()) {
        throw new RuntimeFailure.Invalid(
            "the log [%s] was deleted during the backup; repeat the backup"
                .formatted(each.path("name").asText()));
      }
    }
    return later.values().stream().map(each -> cut(each, earlier, isOutput)).toList();
  }

  private ObjectNode cut(
      JsonNode log, Map<String, JsonNode> earlier, Predicate<JsonNode> isOutput) {
    ObjectNode saved = log.deepCopy();
    findSame(log, start).path("groups").forEach(saved.putArray("groups")::add);
    long end = Math.max(log.path("first").asLong(), findSame(log, earlier).path("next").asLong());
    return end < log.path("next").asLong() && isOutput.test(log) ? saved.put("next", end) : saved;
  }

  /**
   * Checks that a copy has the records that its groups have consumed during the backup, since the
   * other copies may lack their effects. A group that stands still has lost its expired records in
   * the cluster too.
   *
   * @param now a listing after the log was copied
   * @throws RuntimeFailure.Invalid if retention has deleted such a record
   */
  void checkRetention(JsonNode copy, Map<String, JsonNode> now) {
    JsonNode before = findSame(copy, start);
    Map<String, Long> offsets = RestorePlan.groupsOf(before);
    RestorePlan.groupsOf(findSame(copy, now))
        .forEach((group, reached) -> {
          long needed = Math.max(before.path("first").asLong(), offsets.getOrDefault(group, 0L));
          if (needed < Math.min(reached, copy.path("first").asLong())) {
            throw new RuntimeFailure.Invalid(
                "retention has deleted offset %s of [%s] during the backup, and the group [%s] would need it after a restore; raise the retention, and repeat the backup"
                    .formatted(needed, copy.path("name").asText(), group));
          }
        });
  }

  /** Returns the description of this log in a listing; missing if there is none with its id. */
  private static JsonNode findSame(JsonNode log, Map<String, JsonNode> listing) {
    JsonNode found = listing.get(log.path("name").asText());
    return found != null && found.path("logId").equals(log.path("logId"))
        ? found
        : MissingNode.getInstance();
  }
}
