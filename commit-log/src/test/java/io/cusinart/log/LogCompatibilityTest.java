package io.cusinart.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Stages;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.log.CommitLogRecord.Header;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the logs in the data directory of a node of commit 10ada3e4. Phase 0 was written before the
 * snapshots, and phase 1 is only in the Raft logs. Never regenerate the archive; add another for a
 * new format.
 */
@Tag("cluster")
@Timeout(120)
final class LogCompatibilityTest {

  private static final String ARCHIVE = "/compatibility/log-10ada3e4.zip";
  private static final int PHASE_RECORDS = 37;

  private static void unpack(Path directory) throws IOException {
    try (var zip =
        new ZipInputStream(
            requireNonNull(LogCompatibilityTest.class.getResourceAsStream(ARCHIVE)))) {
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(requireNonNull(file.getParent()));
        Files.copy(zip, file);
      }
    }
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
  }

  /** Returns a text that differs in every 64 KiB. */
  private static CommitLogRecord text(String name, int size) {
    var all = new StringBuilder();
    for (int block = 0; all.length() < size; block++) {
      all.append((name + " block " + block + "\n").repeat(8_192), 0, 65_536);
    }
    return CommitLogRecord.of(all.substring(0, size));
  }

  private static List<CommitLogRecord> events(int phase) {
    byte[] everyByte = new byte[256];
    IntStream.range(0, 256).forEach(i -> everyByte[i] = (byte) i);
    List<Header> headers =
        List.of(
            new Header("größe", new byte[] {'1'}),
            new Header("größe", new byte[0]),
            new Header("none", null));
    byte[] value = ("phase " + phase).getBytes(UTF_8);
    var records = new ArrayList<CommitLogRecord>();
    records.add(
        new CommitLogRecord(0, new byte[] {'k', 0, -1}, value, headers, 1_700_000_000_000L));
    records.add(CommitLogRecord.of("gone".getBytes(UTF_8), null));
    records.add(CommitLogRecord.of(""));
    records.add(CommitLogRecord.of(null, everyByte));
    IntStream.range(0, 32).forEach(i -> records.add(text(phase + " " + i / 4 + " " + i % 4, 200)));
    records.add(text("large", phase == 0 ? 1 << 20 : 70_000));
    return records;
  }

  /** Returns the records from an offset on, each with the offset 0. */
  private static List<CommitLogRecord> readAll(CommitLog log, long from) {
    var all = new ArrayList<CommitLogRecord>();
    for (boolean more = true; more; ) {
      more = all.addAll(Stages.join(log.read(from + all.size(), 100)));
    }
    return all.stream()
        .map(each ->
            new CommitLogRecord(0, each.key(), each.value(), each.headers(), each.timestamp()))
        .toList();
  }

  @Test
  void recordsSettingsGroupsAndProducersOpenWhole(@TempDir Path directory) throws IOException {
    unpack(directory);
    var settings = NodeSettings.defaults().withName("solo").withData(directory.toString());
    try (var server = new ServedLogs(settings);
        var logs = CommitLogs.open(server.node.services())) {
      assertThat(logs.list())
          .map(each -> List.of(each.name(), each.first(), each.next(), each.retention()))
          .containsExactly(
              List.of("default", 0L, 2L, Retention.UNLIMITED),
              List.of("events", 0L, 74L, Retention.ofAge(Duration.ofDays(36_500))),
              List.of("trimmed", 16L, 20L, Retention.ofBytes(4_096)));
      assertThat(readAll(logs.get("default"), 0))
          .containsExactly(CommitLogRecord.of("default 0"), CommitLogRecord.of("default 1"));
      assertThat(readAll(logs.get("trimmed"), 16))
          .isEqualTo(IntStream.range(16, 20).mapToObj(i -> text("" + i, 1_100)).toList());
      assertThat(Stages.join(logs.get("trimmed").group("late").position()).expired()).isEqualTo(14);
      CommitLog log = logs.get("events");
      for (int phase = 0; phase < 2; phase++) {
        assertPhase(log, phase);
      }
      assertThat(
              Stages.join(log.append("shop-0", PHASE_RECORDS, List.of(CommitLogRecord.of("new")))))
          .isEqualTo(74);
    }
  }

  private static void assertPhase(CommitLog log, int phase) {
    List<CommitLogRecord> events = events(phase);
    long start = (long) phase * PHASE_RECORDS;
    String producer = "shop-" + phase;
    int last = PHASE_RECORDS - 1;

    assertThat(readAll(log, start).subList(0, PHASE_RECORDS)).isEqualTo(events);
    assertThat(Stages.join(log.group("group-" + phase).position()).offset())
        .isEqualTo(7 + 40L * phase);
    assertThat(Stages.join(log.append(producer, last, List.of(events.getLast()))))
        .isEqualTo(start + last);
    assertThatThrownBy(() -> Stages.join(log.append(producer, last, List.of(events.getFirst()))))
        .hasMessageContaining("other records");
  }
}
