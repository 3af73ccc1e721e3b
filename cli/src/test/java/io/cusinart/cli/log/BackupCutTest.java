package io.cusinart.cli.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The groups and records that the backup of a cluster selects. */
final class BackupCutTest {

  /** Describes the log {@code events}, with its group {@code g} if that has an offset. */
  private static ObjectNode log(long first, long next, long... offset) {
    ObjectNode log = LogTarget.object().put("name", "events").put("logId", 1);
    var groups = log.put("first", first).put("next", next).putArray("groups");
    for (long each : offset) {
      groups.addObject().put("name", "g").put("offset", each);
    }
    return log;
  }

  private static Map<String, JsonNode> listing(JsonNode log) {
    return Map.of("events", log);
  }

  private final BackupCut cut = new BackupCut(listing(log(0, 100, 90)));

  @Test
  void groupsAreFromTheStartAndRecordsFromTheEnd() {
    assertThat(cut.select(listing(log(0, 200, 190)), listing(log(0, 210, 200)), _ -> false))
        .containsExactly(log(0, 210, 90));
  }

  @Test
  void logOfResultsEndsBeforeTheOthers() {
    assertThat(cut.select(listing(log(0, 200, 190)), listing(log(0, 210, 200)), _ -> true))
        .containsExactly(log(0, 200, 90));
  }

  @Test
  void logThatWasCreatedMeanwhileHasItsRecordsAndNoGroups() {
    Map<String, JsonNode> later = listing(log(0, 50, 40));

    assertThat(new BackupCut(Map.of()).select(later, later, _ -> false))
        .containsExactly(log(0, 50));
  }

  @Test
  void logWithGroupsMustNotBeDeletedMeanwhile() {
    Map<String, JsonNode> createdAgain = listing(log(0, 200).put("logId", 2));
    for (Map<String, JsonNode> later : List.of(Map.<String, JsonNode>of(), createdAgain)) {
      assertThatThrownBy(() -> cut.select(later, later, _ -> false))
          .hasMessageStartingWith("the log [events] was deleted during the backup");
      assertThat(new BackupCut(listing(log(0, 100))).select(later, later, _ -> false))
          .containsExactlyElementsOf(later.values().stream().map(ObjectNode.class::cast).toList());
    }
  }

  @Test
  void retentionMustNotDeleteWhatAGroupHasConsumedMeanwhile() {
    Map<String, JsonNode> now = listing(log(150, 300, 290));

    assertThatCode(() -> cut.checkRetention(log(90, 200), now)).doesNotThrowAnyException();
    assertThatThrownBy(() -> cut.checkRetention(log(91, 200), now))
        .hasMessageStartingWith("retention has deleted offset 90 of [events]");
    assertThatThrownBy(() -> new BackupCut(listing(log(5, 100))).checkRetention(log(6, 200), now))
        .hasMessageStartingWith("retention has deleted offset 5 of [events]");
  }

  @Test
  void groupThatStandsStillDoesNotPreventABackup() {
    assertThatCode(() -> cut.checkRetention(log(150, 200), listing(log(150, 300, 90))))
        .doesNotThrowAnyException();
  }
}
