package io.cusinart.state.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.storage.Frame;
import io.cusinart.core.storage.Segment;
import io.cusinart.core.storage.SimulatedDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/internals/protocols/journal.md} with the bytes that are written. */
final class JournalDocumentTest {

  private static final Codec<String> TEXT =
      new Codec<>() {
        @Override
        public byte[] encode(String value) {
          return value.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Optional<byte[]> encodeChange(String value, String stored) {
          return Optional.of(encode(value.substring(stored.length())));
        }

        @Override
        public String decode(List<byte[]> records) {
          var all = new StringBuilder();
          records.forEach(each -> all.append(new String(each, StandardCharsets.UTF_8)));
          return all.toString();
        }
      };

  private static String document() throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.exists(root.resolve("runtime-api"))) {
      root = Objects.requireNonNull(root.getParent(), "these tests run inside the project");
    }
    return Files.readString(root.resolve("docs/internals/protocols/journal.md"));
  }

  private static void write(Journal<String> journal, String value) throws IOException {
    var frame = new FrameBuilder<String>();
    journal.addEntry(frame, "d0", value);
    journal.write(frame);
  }

  /** Turns red when the format changes and the document does not. */
  @Test
  void documentedBytesOfTheJournalMatchTheCode() throws Exception {
    var disk = new SimulatedDisk(new Random(1));
    var settings =
        new Journal.Settings(
            "node a of cluster c", 4_096, () -> Instant.parse("2026-01-01T00:00:00Z"));
    Journal<String> journal = Journal.open(disk, TEXT, settings);
    write(journal, "one");
    write(journal, "one+1");
    String name = Segment.nameOf(1);
    Segment segment = Segment.read(1, disk.read(name));

    var lines = new ArrayList<String>();
    for (Frame frame : segment.frames()) {
      lines.add("at " + frame.position());
      for (int at = frame.position(); at < frame.end(); at += Frame.HEADER) {
        lines.add("  " + HexFormat.of().formatHex(disk.read(name), at, at + Frame.HEADER));
      }
    }
    String text = String.join("\n", lines);
    assertThat(document().contains(text)).as("the document says%n%s", text).isTrue();
    assertThat(Journal.open(disk, TEXT, settings).values()).containsEntry("d0", "one+1");
  }

  @Test
  void documentedKindsOfEntriesMatchTheCode() throws Exception {
    for (Entry.Kind kind : Entry.Kind.values()) {
      assertThat(document()).contains("| %d | `%s` |".formatted(kind.number(), kind));
    }
  }
}
