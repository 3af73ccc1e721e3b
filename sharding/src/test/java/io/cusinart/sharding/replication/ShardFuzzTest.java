package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.sharding.BackupFile;
import io.cusinart.sharding.internal.directory.MemberRegistry;
import io.cusinart.sharding.internal.directory.TableRequest;
import io.cusinart.sharding.internal.directory.TableState;
import io.cusinart.sharding.internal.protocol.FileCheck;
import io.cusinart.sharding.internal.protocol.ReadRequest;
import io.cusinart.sharding.internal.protocol.ReadRequestCodec;
import io.cusinart.sharding.internal.protocol.ShardReplyCodec;
import io.cusinart.sharding.internal.protocol.ShardRequestCodec;
import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.internal.storage.RaftJournal;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import io.cusinart.sharding.internal.storage.VolatileStorage;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives malformed messages, records and backup files to the decoders of shards. */
final class ShardFuzzTest {

  private static final int INPUTS = 3_000;

  private static Stream<byte[]> golden(String names) {
    return Golden.of("sharding.txt").lines().stream()
        .filter(each -> each.name().matches(names))
        .map(Golden.Line::bytes);
  }

  private static void fuzz(String name, Stream<byte[]> corpus, MessageCodec<?> codec)
      throws InterruptedException {
    Fuzz.of(name, corpus, ProtocolFailure.class, input -> codec.read(new ProtobufReader(input)))
        .repeatably(INPUTS);
  }

  private static byte[] encode(ReadRequest request) {
    var bytes = Unpooled.buffer();
    new ReadRequestCodec().write(request, new ProtobufWriter(bytes));
    return ByteBufUtil.getBytes(bytes);
  }

  private static VolatileStorage storageWith(String log, byte[] entry) {
    var storage = new VolatileStorage();
    var _ = storage.log(log).append(entry);
    return storage;
  }

  @Test
  void requestsAndRepliesAreDecodedOrRefused() throws InterruptedException {
    fuzz(
        "shard requests",
        golden("Execute|Query|Heartbeats|.*Vote.*|Append.*|.*Snapshot.*|TimeoutNow"),
        new ShardRequestCodec());
    fuzz("shard replies", golden("Result|Session.*|NotLeader|Unknown|Busy"), new ShardReplyCodec());
    fuzz(
        "reads",
        Stream.of(
                new ReadRequest.Watch(1, new byte[] {2}, 3),
                new ReadRequest.Fetch(1, "a/0.store", 2, 3),
                new ReadRequest.Check(1, -2))
            .map(ShardFuzzTest::encode),
        new ReadRequestCodec());
    Fuzz.of(
            "file checks",
            Stream.of(new FileCheck(2, List.of("a/0.store")).encode()),
            IllegalArgumentException.class,
            FileCheck::decode)
        .repeatably(INPUTS);
  }

  @Test
  void recordsAboutMembersAreDecodedOrRefused() throws InterruptedException {
    fuzz("table requests", golden("GetState.*|.*Table"), TableRequest.CODEC);
    fuzz("table states", golden("TableState"), TableState.CODEC);
    fuzz("members", golden("members"), MemberRegistry.CODEC);
  }

  @Test
  void storedEntriesTermsAndSnapshotEndsAreDecodedOrRefused() throws InterruptedException {
    Fuzz.of(
            "entries",
            golden("entry"),
            IllegalArgumentException.class,
            input -> CommandBatch.decode(RaftJournal.decode(input).data()))
        .repeatably(INPUTS);
    Fuzz.of(
            "terms",
            golden("term|tombstone"),
            IllegalArgumentException.class,
            input -> new RaftJournal(storageWith("terms-0", input), 0).close())
        .repeatably(INPUTS);
    Fuzz.of(
            "snapshot ends",
            golden("snapshot-.*"),
            IllegalArgumentException.class,
            input -> new SnapshotStore(storageWith(SnapshotStore.nameOf(0, 0), input), 0).close())
        .repeatably(INPUTS);
  }

  @Test
  void backupIsRestoredWholeOrNotAtAll(@TempDir Path directory)
      throws IOException, InterruptedException {
    var format = new BackupFile("test");
    Path file = directory.resolve("backup");
    List<byte[]> pieces = List.of(Registers.bytes("one"), Registers.bytes("another"));
    var _ = format.write(file, pieces::forEach);

    Fuzz.of(
            "backups",
            Stream.of(Files.readAllBytes(file)),
            RuntimeFailure.class,
            input -> {
              Files.delete(file); // Faster than truncating it.
              var restored = new ArrayList<byte[]>();
              try {
                var _ = format.restore(Files.write(file, input), restored::add);
              } finally {
                assertThat(restored.size()).isIn(0, pieces.size());
                assertThat(restored).allSatisfy(each -> assertThat(pieces).contains(each));
              }
            })
        .repeatably(500);
  }
}
