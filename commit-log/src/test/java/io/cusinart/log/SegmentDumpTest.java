package io.cusinart.log;

import static io.cusinart.log.SimulatedLogs.FOLDER;
import static io.cusinart.log.SimulatedLogs.LOG;
import static io.cusinart.log.SimulatedLogs.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.segment.SegmentDump;
import io.cusinart.log.v1.LogProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reading of segments without a node. */
final class SegmentDumpTest {

  /** "hello world" at the offsets 0 and 1, each after its length. */
  private static final String PLAIN =
      "000000000000000d0a0b68656c6c6f20776f726c64000000000000000f0a0b68656c6c6f20776f726c641001";

  private static List<String> dump(Path folder) throws IOException {
    var lines = new ArrayList<String>();
    SegmentDump.read(
        folder,
        new SegmentDump.Listener() {
          @Override
          public void onRecord(LogProto.Record record) {
            lines.add(record.getOffset() + " " + record.getValue().toStringUtf8());
          }

          @Override
          public void onDamage(String line) {
            lines.add(line.substring(folder.toString().length() + 1));
          }
        });
    return lines;
  }

  @Test
  void storeWithoutChecksumsIsReadUpToItsTornEnd(@TempDir Path folder) throws IOException {
    Files.write(folder.resolve("0.store"), HexFormat.of().parseHex(PLAIN + "000000000000000f0a"));
    Files.write(folder.resolve("0.index"), new byte[1_024]); // As after a crash.
    Files.writeString(folder.resolve("notes.store"), "no segment");

    assertThat(dump(folder))
        .containsExactly(
            "0 hello world", "1 hello world", "0.store, offset 2: the batch at byte 44 is cut off");
  }

  @Test
  void readingContinuesAfterADamagedBatch(@TempDir Path directory) throws IOException {
    var shard = new StoredShard(StoredShard.emptyDisk());
    shard.apply(LogClient.on(LOG).setConfigure(Configure.getDefaultInstance()).build());
    shard.apply(request("", 0, "a"), request("", 0, "b", "c"), request("", 0, "d"));
    Path folder = Files.createDirectory(directory.resolve(FOLDER));
    byte[] store = shard.disk.read(FOLDER + "0.store");
    store[75]++;
    Files.write(folder.resolve("0.store"), store);
    Files.write(folder.resolve("0.index"), shard.disk.read(FOLDER + "0.index"));

    assertThat(SegmentDump.findLogs(directory)).containsExactly(folder.toRealPath());
    assertThat(dump(folder))
        .containsExactly(
            "0 a", "0.store, offset 1: the batch at byte 38 does not match its checksum", "3 d");
  }
}
