package io.cusinart.log;

import static io.cusinart.log.SimulatedLogs.FOLDER;
import static io.cusinart.log.SimulatedLogs.LOG;
import static io.cusinart.log.SimulatedLogs.contentOf;
import static io.cusinart.log.SimulatedLogs.request;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.MemoryDisk;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Operations;
import io.cusinart.log.internal.proto.StateProto.Result;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The bytes that a shard stores, and what it makes of damaged ones. */
final class StoredShardTest {

  private static final Path GOLDEN = Path.of("src/test/resources/golden/commit-log-1.properties");
  private static final Operation CREATE =
      LogClient.on(LOG).setConfigure(Configure.newBuilder().setSegmentBytes(1_024)).build();
  private static final CommitLogRecord FULL =
      new CommitLogRecord(0, new byte[0], null, List.of(new CommitLogRecord.Header("h", null)), 5);

  /** Returns the command, the files and the snapshot of a small shard, in hexadecimal. */
  private static Map<String, String> currentFormat() throws IOException {
    var shard = new StoredShard(StoredShard.emptyDisk());
    Operations command =
        Operations.newBuilder()
            .addOperations(CREATE)
            .addOperations(
                new AppendRequest().add(RecordConversion.toMessage(FULL)).build(LOG, "", 0))
            .addOperations(request("p", 7, "hello", "world"))
            .addOperations(
                LogClient.on(LOG)
                    .setGroupChange(GroupChange.newBuilder().setGroup("g").setCommit(1)))
            .build();
    shard.apply(command.getOperationsList().toArray(Operation[]::new));
    var snapshot = new ByteArrayOutputStream();
    shard.files.checkpoint().writeTo(snapshot);
    shard.machine.snapshot().writeTo(snapshot);
    var format = new TreeMap<String, String>();
    format.put("command", HexFormat.of().formatHex(shard.machine.prepare(command.toByteArray())));
    format.put("snapshot", HexFormat.of().formatHex(snapshot.toByteArray()));
    for (String each : shard.disk.names()) {
      format.put(each, HexFormat.of().formatHex(shard.disk.read(each)));
    }
    return format;
  }

  private static Map<String, String> golden() throws IOException {
    return Files.readAllLines(GOLDEN).stream()
        .map(line -> line.split("=", 2))
        .collect(Collectors.toMap(each -> each[0], each -> each[1]));
  }

  @Test
  void shardWritesVersionOne() throws IOException {
    assertThat(currentFormat()).isEqualTo(golden());
  }

  @Test
  void versionOneOpensFromItsSnapshotAndFromItsCommand() throws IOException {
    MemoryDisk disk = StoredShard.emptyDisk();
    for (String each : List.of(FOLDER + "0.store", FOLDER + "0.index")) {
      disk.write(each, 0, ByteBuffer.wrap(goldenBytes(each)));
    }
    var restored = new StoredShard(disk);
    var snapshot = new ByteArrayInputStream(goldenBytes("snapshot"));
    restored.files.restore(snapshot);
    restored.machine.restore(snapshot);
    var replayed = new StoredShard(StoredShard.emptyDisk());
    replayed.machine.apply(goldenBytes("command"), 0);

    for (StoredShard each : List.of(restored, replayed)) {
      assertThat(each.read(0))
          .startsWith(FULL)
          .extracting(CommitLogRecord::text)
          .containsExactly("", "hello", "world");
      List<Result> results =
          each.apply(
              request("p", 7, "hello", "world"), LogClient.on(LOG).setDescribeGroup("g").build());
      assertThat(results.getFirst().getOffset()).isOne();
      assertThat(results.getLast().getGroup().getLag()).isEqualTo(2);
    }
  }

  private static byte[] goldenBytes(String name) throws IOException {
    return HexFormat.of().parseHex(requireNonNull(golden().get(name)));
  }

  @Test
  void noFlippedBitAndNoTruncationYieldsAWrongRecord() throws IOException {
    var shard = new StoredShard(StoredShard.emptyDisk());
    shard.apply(CREATE);
    for (int i = 0; i < 12; i += 2) {
      shard.apply(request("", 0, contentOf(i), contentOf(i + 1)));
    }
    for (String file : List.of(FOLDER + "0.store", FOLDER + "0.index", FOLDER + "6.index")) {
      byte[] intact = shard.disk.read(file);
      for (int bit = 0; bit < 8 * intact.length; bit++) {
        byte[] flipped = intact.clone();
        flipped[bit / 8] = (byte) (flipped[bit / 8] ^ (1 << (bit % 8)));
        checkReads(
            shard,
            file,
            bit % 8 == 0 ? List.of(flipped, Arrays.copyOf(intact, bit / 8)) : List.of(flipped));
      }
      shard.disk.write(file, 0, ByteBuffer.wrap(intact));
    }
  }

  /** Damage in a store costs the records of its batch; damage in an index costs none. */
  private static void checkReads(StoredShard shard, String file, List<byte[]> versions)
      throws IOException {
    for (byte[] content : versions) {
      shard.disk.delete(file);
      shard.disk.write(file, 0, ByteBuffer.wrap(content));
      var replica = new StoredShard(shard);
      int lost = 0;
      for (long offset = 1; offset < 12; offset += 2) {
        try {
          List<CommitLogRecord> page = replica.read(offset);
          assertThat(page.getFirst().offset()).isEqualTo(offset);
          assertThat(page.stream().allMatch(each -> each.text().equals(contentOf(each.offset()))))
              .isTrue();
        } catch (CompletionException failed) {
          assertThat(failed.getCause()).isInstanceOf(RuntimeFailure.Corrupt.class);
          lost++;
        }
      }
      assertThat(lost > 0).isEqualTo(file.endsWith(".store"));
    }
  }

  @Test
  void appendsAreRefusedWithoutSpaceWhileDeletionsPass() {
    var free = new AtomicLong(1_000_000 + 100_000);
    var shard = new StoredShard(new MemoryDisk(free));
    shard.apply(CREATE, request("", 0, "x".repeat(200_000)));

    List<Result> results =
        shard.apply(request("", 0, "y"), LogClient.on(LOG).setDelete(true).build());

    assertThat(results).extracting(Result::getCode).containsExactly(Code.UNAVAILABLE.grpc, 0);
    assertThat(results.getLast().getLogs(0).getNext()).isOne();
  }
}
