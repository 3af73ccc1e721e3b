package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.machine.LogFailure;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A consumer group in a list of the logs, and the rules for an operator's changes of it. The log
 * itself takes any name for a group at the oldest record, so these rules catch the mistyped ones.
 * Refusals are {@link RuntimeFailure.Invalid}. Immutable.
 *
 * @param log the description of the group's log
 * @param name the name of the group, which need not exist
 */
record ListedGroup(JsonNode log, String name) {

  private static final int MAX_SHOWN_CHARS = 200;

  /** Returns a group whose log exists, and whose name is valid. */
  static ListedGroup of(Map<String, JsonNode> logs, String log, String name) {
    JsonNode listed = logs.get(log);
    if (listed == null) {
      throw new RuntimeFailure.Invalid(
          "there is no log [%s]; the logs are %s"
              .formatted(shorten(log), shorten(String.join(", ", logs.keySet()))));
    }
    try {
      return new ListedGroup(listed, LogClient.checkName("group", name));
    } catch (LogFailure malformed) {
      throw malformed.toRuntimeFailure();
    }
  }

  /** Returns a group that exists. */
  static ListedGroup existing(Map<String, JsonNode> logs, String log, String name) {
    ListedGroup group = of(logs, log, name);
    if (group.findStatus().isEmpty()) {
      String hint =
          logs.values().stream()
              .map(each -> new ListedGroup(each, name))
              .filter(each -> each.findStatus().isPresent())
              .findFirst()
              .map(other -> "did you mean --log %s?".formatted(other.logName()))
              .orElseGet(group::describeOtherGroups);
      throw new RuntimeFailure.Invalid("[%s] has no group [%s]; %s".formatted(log, name, hint));
    }
    return group;
  }

  private String describeOtherGroups() {
    List<String> names =
        log.path("groups").valueStream().map(each -> each.path("name").asText()).toList();
    return names.isEmpty()
        ? "it has none, and `log group set --create` adds one"
        : "its groups are " + shorten(String.join(", ", names));
  }

  private static String shorten(String text) {
    return HealthIssue.oneLine(text, MAX_SHOWN_CHARS);
  }

  String logName() {
    return log.path("name").asText();
  }

  /** Returns the offset and the lag of the group; empty if it does not exist. */
  Optional<JsonNode> findStatus() {
    return log.path("groups")
        .valueStream()
        .filter(each -> each.path("name").asText().equals(name))
        .findFirst();
  }

  /** Returns the offset that a number, {@code first} or {@code next} stands for. */
  long resolveOffset(String word) {
    long first = log.path("first").asLong();
    long next = log.path("next").asLong();
    long offset =
        switch (word) {
          case "first" -> first;
          case "next" -> next;
          default -> word.matches("[0-9]{1,18}") ? Long.parseLong(word) : -1;
        };
    if (offset < first || offset > next) {
      throw new RuntimeFailure.Invalid(
          "the offset in [%s] must be %s to %s, first or next, but is [%s]"
              .formatted(logName(), first, next, shorten(word)));
    }
    return offset;
  }

  /** Returns the offset after a record, which must be the next one that the group consumes. */
  long offsetAfter(long skipped) {
    long stored = findStatus().orElseThrow().path("offset").asLong();
    long due = Math.max(stored, log.path("first").asLong());
    if (due == log.path("next").asLong()) {
      throw new RuntimeFailure.Invalid(
          "group [%s] is at the end of [%s], offset %s, and has no record to skip"
              .formatted(name, logName(), due));
    }
    if (skipped != due) {
      throw new RuntimeFailure.Invalid(
          "group [%s] is at offset %s, and can skip only that record, not %s; `log group set` moves it elsewhere"
              .formatted(name, due, skipped));
    }
    return skipped + 1;
  }
}
