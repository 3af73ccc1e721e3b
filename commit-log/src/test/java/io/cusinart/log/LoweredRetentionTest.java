package io.cusinart.log;

import static io.cusinart.log.SimulatedLogs.FOLDER;
import static io.cusinart.log.SimulatedLogs.LOG;
import static io.cusinart.log.SimulatedLogs.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.storage.MemoryDisk;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.segment.SegmentDump;
import io.cusinart.log.v1.LogProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A retention that is lowered below the size or the time span of a segment. */
@Tag("pure")
final class LoweredRetentionTest {

  private static SimulatedLogs withOneSegment(long seed) {
    var logs = new SimulatedLogs(3, seed);
    logs.configure(Configure.newBuilder().setSegmentBytes(64 << 20));
    return logs;
  }

  @Test
  void lowerSizeFreesTheDisksOfAllReplicasAndKeepsTheNewestRecords() {
    SimulatedLogs logs = withOneSegment(1);
    logs.fill(1, 200);
    logs.cluster.node(3).kill();

    logs.configure(Configure.newBuilder().setRetainBytes(8_000));
    logs.advanceSeconds(10);

    assertThat(logs.describe(1).getSizeBytes()).isBetween(8_000L, 10_000L);
    logs.start(3);
    logs.restart(1);
    logs.fill(2, 1);
    logs.awaitEqualFiles(1, 2, 3);
    assertThat(logs.filesOf(3)).doesNotContainKey(logs.folder + "0.store");
    logs.assertComplete(3);
  }

  @Test
  void lowerAgeDeletesTheExpiredPartOfASegment() {
    SimulatedLogs logs = withOneSegment(2);
    logs.fill(1, 20);
    logs.advanceSeconds(60);
    logs.fill(1, 5);

    logs.configure(Configure.newBuilder().setRetainMillis(30_000));
    logs.advanceSeconds(10);

    assertThat(logs.describe(1).getFirst()).isEqualTo(20);
    logs.assertComplete(2);
  }

  private static Operation retain(long bytes) {
    return LogClient.on(LOG).setConfigure(Configure.newBuilder().setRetainBytes(bytes)).build();
  }

  /** Returns a shard with one segment of 100 records of 100 KB. */
  private static StoredShard withLargeSegment(MemoryDisk disk) {
    var shard = new StoredShard(disk);
    shard.version = 1;
    shard.apply(retain(0));
    IntStream.range(0, 100).forEach(i -> shard.apply(request("", 0, i + "x".repeat(100_000))));
    return shard;
  }

  /** Applies the next command of the leader, if it has one within two seconds. */
  private static boolean step(StoredShard shard, AtomicLong timeMillis) {
    Optional<byte[]> due =
        shard
            .machine
            .dueCommand(timeMillis.addAndGet(1_000))
            .or(() -> shard.machine.dueCommand(timeMillis.addAndGet(1_000)));
    due.ifPresent(command -> shard.machine.apply(shard.machine.prepare(command), 0));
    shard.files.tick(0);
    return due.isPresent();
  }

  private static LogStatus describe(StoredShard shard) {
    return shard.apply(LogClient.on(LOG).setDescribe(true).build()).getFirst().getLogs(0);
  }

  @Test
  void eachStepLeavesALogThatOpensAndIsDumpedWithoutDuplicates(@TempDir Path folder)
      throws IOException {
    StoredShard shard = withLargeSegment(StoredShard.emptyDisk());
    var time = new AtomicLong();
    shard.apply(retain(5_000_000));

    assertThat(List.of(step(shard, time), step(shard, time))).containsOnly(true);
    shard.apply(request("", 0, "100x"));

    var restarted = new StoredShard(shard);
    restarted.version = 1;
    assertThat(describe(restarted)).isEqualTo(describe(shard));
    for (int offset = 0; offset <= 100; offset++) {
      assertThat(restarted.read(offset).getFirst().text()).startsWith(offset + "x");
    }
    for (String each : shard.disk.names()) {
      Files.write(folder.resolve(each.substring(FOLDER.length())), shard.disk.read(each));
    }
    assertThat(dumpOffsets(folder))
        .isEqualTo(IntStream.rangeClosed(0, 100).mapToObj(Integer::toString).toList());
    assertThat(IntStream.range(0, 10).filter(_ -> step(restarted, time))).hasSize(2);
    assertThat(describe(restarted).getFirst()).isEqualTo(50);
  }

  private static List<String> dumpOffsets(Path folder) throws IOException {
    var lines = new ArrayList<String>();
    SegmentDump.read(
        folder,
        new SegmentDump.Listener() {
          @Override
          public void onRecord(LogProto.Record record) {
            lines.add(Long.toString(record.getOffset()));
          }

          @Override
          public void onDamage(String line) {
            lines.add(line);
          }
        });
    return lines;
  }

  @Test
  void nearlyFullDiskCopiesOnlyAFractionOfItsReserve() {
    StoredShard shard = withLargeSegment(new MemoryDisk(new AtomicLong(10_950_000)));
    var time = new AtomicLong();
    assertThat(shard.files.hasSpace()).isFalse();

    shard.apply(retain(2_000_000));
    assertThat(step(shard, time)).isFalse();
    shard.apply(retain(150_000));
    assertThat(List.of(step(shard, time), step(shard, time))).containsOnly(true);

    assertThat(describe(shard).getFirst()).isEqualTo(98);
  }

  @Test
  void splitThatWouldTakeTheDiskBelowItsReserveDoesNotBegin() {
    StoredShard shard = withLargeSegment(new MemoryDisk(new AtomicLong(14_000_000)));
    var time = new AtomicLong();
    assertThat(shard.files.hasSpace()).isTrue();

    shard.apply(retain(6_000_000));
    assertThat(step(shard, time)).isFalse();

    shard.apply(retain(2_000_000));
    assertThat(step(shard, time)).isTrue();
  }

  @Test
  void nothingIsSplitWhileAReplicaHasVersionZero() {
    StoredShard shard = withLargeSegment(StoredShard.emptyDisk());
    shard.version = 0;
    shard.apply(retain(150_000));

    assertThat(step(shard, new AtomicLong())).isFalse();
  }

  @Test
  void segmentsThatWereWrittenUnderTheirLimitAreNeverSplit() {
    var shard = new StoredShard(StoredShard.emptyDisk());
    shard.version = 1;
    shard.apply(retain(10_000));
    var time = new AtomicLong();

    for (int i = 0; i < 100; i++) {
      shard.apply(request("", 0, "x".repeat(i * 37 % 4_000)));
      step(shard, time);
      assertThat(step(shard, time)).as("a second command after the trim").isFalse();
    }
    assertThat(describe(shard).getFirst()).isPositive();
  }
}
