package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.log.internal.machine.LogLineage;
import io.cusinart.log.internal.segment.Log;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides what a restore does with one log. It only adds: no record is changed, no group is set
 * back, and no setting is replaced. Immutable.
 *
 * @param saved the description in the backup, with the groups
 * @param live the description in the store, with the groups; missing if there is no such log
 */
record RestorePlan(String name, JsonNode saved, JsonNode live) {

  static final String SEGMENT_BYTES = "segmentBytes";

  /** The settings, with the values that a new log has. */
  private static final Map<String, Long> DEFAULTS = defaults();

  private static Map<String, Long> defaults() {
    var defaults = new LinkedHashMap<String, Long>();
    defaults.put(SEGMENT_BYTES, Log.DEFAULTS.getSegmentBytes());
    defaults.put("retainBytes", 0L);
    defaults.put("retainMillis", 0L);
    return defaults;
  }

  long first() {
    return saved.path("first").asLong();
  }

  long end() {
    return saved.path("next").asLong();
  }

  /** Returns true if the log is missing or has never had a record. */
  boolean isBlank() {
    return live.path("next").asLong() == 0;
  }

  /** Returns the offset of the first record that the log lacks. */
  long start() {
    return isBlank() ? first() : live.path("next").asLong();
  }

  /** Returns why the offsets of the log are not a beginning of those of its backup. */
  Optional<String> findConflict() {
    if (isBlank()) {
      return Optional.empty();
    } else if (start() > end()) {
      return Optional.of(
          "it has reached offset %s, and its backup ends at %s".formatted(start(), end()));
    } else if (live.path("first").asLong() != first()) {
      return Optional.of(
          "it begins at offset %s, and its backup at %s".formatted(live.path("first"), first()));
    }
    return Optional.empty();
  }

  /** Returns true if the log has all records. A blank one counts only if the backup is its own. */
  boolean isComplete() {
    return isBlank()
        ? end() == 0 && live.has("logId") && live.path("logId").equals(saved.path("logId"))
        : start() == end();
  }

  /**
   * Returns the settings to restore: those that an incomplete log has left at their default. In a
   * complete log a default may be deliberate, and the former retention would delete records.
   */
  ObjectNode settings() {
    ObjectNode settings = LogTarget.object();
    DEFAULTS.forEach((setting, unset) -> {
      long wanted = saved.path(setting).asLong(unset);
      if (!isComplete() && live.path(setting).asLong(unset) == unset && wanted != unset) {
        settings.put(setting, wanted);
      }
    });
    return settings;
  }

  /**
   * Returns the lineage to give to an incomplete log, by which entities know which of its records
   * they have. A log that has records of its own keeps its identity.
   */
  Optional<String> lineage() {
    String before = saved.path(LogLineage.FIELD).asText();
    return saved.has("logId") && (isBlank() || live.has(LogLineage.FIELD))
        ? Optional.of(LogLineage.extend(before, saved.path("logId").asLong(), end()))
        : Optional.empty();
  }

  /**
   * Returns the offsets to commit: those of missing groups, and of groups that are behind because
   * the log was incomplete.
   *
   * @param current the description of the log after its records were restored
   */
  Map<String, Long> commits(JsonNode current) {
    Map<String, Long> existing = groupsOf(current);
    Map<String, Long> commits = groupsOf(saved);
    commits
        .entrySet()
        .removeIf(each ->
            existing.containsKey(each.getKey())
                && (isComplete() || existing.get(each.getKey()) >= each.getValue()));
    return commits;
  }

  /** Describes each setting and group of the log that stays different from its backup. */
  List<String> differences(JsonNode current) {
    var differences = new ArrayList<String>();
    for (String each : DEFAULTS.keySet()) {
      if (current.path(each).asLong() != saved.path(each).asLong()) {
        differences.add(
            "[%s] keeps %s %s; its backup has %s"
                .formatted(name, each, current.path(each), saved.path(each)));
      }
    }
    Map<String, Long> existing = groupsOf(current);
    existing.keySet().removeAll(commits(current).keySet());
    groupsOf(saved)
        .forEach((group, offset) -> {
          if (!existing.getOrDefault(group, offset).equals(offset)) {
            differences.add(
                "[%s] keeps its group [%s] at offset %s; its backup has %s"
                    .formatted(name, group, existing.get(group), offset));
          }
        });
    return differences;
  }

  static Map<String, Long> groupsOf(JsonNode log) {
    var groups = new LinkedHashMap<String, Long>();
    log.path("groups")
        .forEach(each -> groups.put(each.path("name").asText(), each.path("offset").asLong()));
    return groups;
  }
}
