package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.api.RuntimeFailure;
import java.util.Map;

/**
 * Reads one log, and fails if another has taken its name. Not thread-safe; blocks.
 *
 * @param id the {@code logId} of its description; empty from a server that has none
 */
record RecordConsumer(LogTarget target, String name, String id) {

  static final int PAGE_RECORDS = 10_000;

  private static final int WAIT_MILLIS = 5_000;

  /** Creates a reader of the log that has this description. */
  static RecordConsumer of(LogTarget target, JsonNode log) {
    return new RecordConsumer(target, log.path("name").asText(), log.path("logId").asText());
  }

  /**
   * Reads a page.
   *
   * @param follow true to wait a few seconds at the end of the log, and for ever for its servers
   */
  JsonNode read(long offset, long max, boolean follow) {
    var parameters =
        Map.of(
            "from", "" + offset,
            "max", "" + Math.clamp(max, 1, PAGE_RECORDS),
            "wait", "" + (follow ? WAIT_MILLIS : 0),
            "logId", id);
    return target.retry(follow, () -> target.get(LogTarget.pathOf(name, "records"), parameters));
  }

  /** Returns the oldest offset if a read was refused because retention has passed it. */
  long oldestAfter(long offset, RuntimeFailure.Invalid refused) {
    JsonNode log = target.retry(false, () -> target.get(LogTarget.pathOf(name), Map.of()));
    long oldest = log.path("first").asLong();
    if (oldest <= offset || (!id.isEmpty() && !id.equals(log.path("logId").asText(id)))) {
      throw refused;
    }
    return oldest;
  }

  void commit(String group, long offset, boolean forever) {
    var _ =
        target.retry(
            forever,
            () ->
                target.change(
                    "put",
                    LogTarget.pathOf(name, "groups", group),
                    Map.of("logId", id),
                    LogTarget.object().put("offset", offset)));
  }
}
