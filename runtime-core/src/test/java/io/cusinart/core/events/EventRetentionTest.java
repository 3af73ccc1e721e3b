package io.cusinart.core.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.Fuzz;
import io.cusinart.core.records.RecordMappingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which events outlast a full log and a restart. */
final class EventRetentionTest {
  private static final InstantSource CLOCK = () -> Instant.ofEpochMilli(42);

  /** The file of a node that has recorded one event, and has not stopped. */
  private static final String AFTER_A_CRASH =
      "a2666576656e747381a2656576656e74a56873657175656e6365076a77616c6c4d696c6c697309646b696e6464646f776e646e6f64656162647465787461746567726f757064646f776e66636c6f736564f4";

  private final EventLog log = new EventLog("7f", CLOCK);

  private void add(int count, String kind, String node, String text) {
    log.add(Collections.nCopies(count, new EventDetails(kind, node, text)), "client"::equals);
  }

  /** Also checks that each number is either returned or counted as lost. */
  private List<Event> readAll() {
    var all = new ArrayList<Event>();
    long lost = 0;
    for (EventPage page = log.after(0);
        !page.events().isEmpty();
        page = log.after(all.getLast().sequence())) {
      all.addAll(page.events());
      lost += page.lost();
    }
    assertThat(lost + all.size()).isEqualTo(all.getLast().sequence());
    return all;
  }

  @Test
  void routineEventsDoNotDisplaceFailures() {
    for (int failure = 0; failure < 700; failure++) {
      add(1, "program", "a", "Job-1@a of ada: failed");
      add(2, "program", "a", "Job-2@a of ada: running");
      add(2, "program", "a", "Job-2@a of ada: finished");
      add(2, "back", "client", "client is back");
    }

    assertThat(readAll())
        .hasSize(EventLog.MAX_EVENTS)
        .filteredOn(each -> each.text().endsWith("failed"))
        .hasSize(700);
  }

  @Test
  void aLogFullOfFailuresHasTheLatestRoutineEvents() {
    add(EventLog.MAX_EVENTS, "suspected", "a", "");
    add(500, "joined", "client", "");

    EventPage latest = log.after(EventLog.MAX_EVENTS + 500 - EventLog.LATEST_EVENTS);
    assertThat(latest.lost()).isZero();
    assertThat(latest.events()).hasSize(EventLog.LATEST_EVENTS);
  }

  @Test
  void recurringFailuresDoNotDisplaceRareOnes() {
    add(1, "removed", "a", "a was removed");
    add(1, "warning", "a", "disk: 80 % full");
    add(EventLog.MAX_EVENTS, "removed", "client", "client was removed");
    add(EventLog.MAX_EVENTS, "warning", "a", "restart: b is restarting");

    assertThat(readAll()).map(Event::text).startsWith("a was removed", "disk: 80 % full");
  }

  @Test
  void aCrashIsReportedAfterTheEarlierEvents(@TempDir Path directory) throws IOException {
    Files.write(directory.resolve(EventFile.NAME), HexFormat.of().parseHex(AFTER_A_CRASH));

    assertThat(reopen(directory)).startsWith(new Event(1, 9, "down", "b", "t"));
    assertThat(reopen(directory)).map(Event::kind).containsExactly("down", "crashed");
  }

  @Test
  @Tag("slow")
  void aFailureIsSavedWhileTheNodeRuns(@TempDir Path directory) {
    EventLog running = EventLog.open("1", CLOCK, "a", directory);
    try {
      running.add(List.of(new EventDetails("down", "b", "cut \uD83D")));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> Files.exists(directory.resolve(EventFile.NAME)));

      assertThat(reopen(directory)).map(Event::kind).containsExactly("down", "crashed");
    } finally {
      running.close();
    }
  }

  @Test
  void aDamagedFileOrAMissingDirectoryIsHarmless(@TempDir Path directory) throws Exception {
    for (String damaged : List.of("", "f6", "a0ff", AFTER_A_CRASH.substring(0, 60))) {
      Files.write(directory.resolve(EventFile.NAME), HexFormat.of().parseHex(damaged));
      assertThat(reopen(directory)).allMatch(each -> each.kind().equals("crashed"));
    }
    assertThat(reopen(directory.resolve("missing"))).isEmpty();
    Fuzz.of(
            "event file",
            Stream.of(HexFormat.of().parseHex(AFTER_A_CRASH)),
            RecordMappingException.class,
            EventFile.Contents::decode)
        .quickly();
  }

  private static List<Event> reopen(Path directory) {
    EventLog next = EventLog.open("2", CLOCK, "a", directory);
    next.close();
    return next.after(0).events();
  }
}
