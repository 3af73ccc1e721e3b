package io.cusinart.log;

import static io.cusinart.log.SimulatedLogs.FOLDER;
import static io.cusinart.log.SimulatedLogs.LOG;
import static io.cusinart.log.SimulatedLogs.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.Fuzz;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Operations;
import io.cusinart.log.internal.proto.StateProto.Split;
import io.cusinart.log.internal.proto.StateProto.Trim;
import io.cusinart.log.internal.segment.RecordPage;
import io.cusinart.log.internal.segment.SegmentDump;
import io.cusinart.log.v1.LogProto;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Malformed commands, reads, snapshots and files of a shard. */
final class ShardFuzzTest {

  private static final int INPUTS = 3_000;
  private static final Operation CREATE =
      LogClient.on(LOG).setConfigure(Configure.newBuilder().setSegmentBytes(1_024)).build();

  /** Stands for no exception at all. */
  private static final class NoException extends Exception {
    private static final long serialVersionUID = 1L;
  }

  private final StoredShard shard = new StoredShard(StoredShard.emptyDisk());

  private void fill() {
    shard.files.reset(shard.machine);
    shard.apply(CREATE, request("p", 0, "a"), request("p", 1, "hello", "world"));
  }

  /** An exception would stop the shard on all replicas. */
  @Test
  void noCommandOrQueryThrows() throws InterruptedException {
    shard.version = 1;
    Split.Builder split =
        Split.newBuilder()
            .setNext(3)
            .addBatches(request("", 0, "hello", "world").getAppend().getChunks(0));
    Operations seed =
        Operations.newBuilder()
            .addOperations(LogClient.on(LOG).setNumber(1).setSplit(split))
            .addOperations(LogClient.on(LOG).setTrim(Trim.newBuilder().setNumber(1).setOffset(1)))
            .addOperations(
                LogClient.on(LOG).setGroupChange(GroupChange.newBuilder().setLease(true)))
            .addOperations(CREATE.toBuilder().setLog("new"))
            .addOperations(LogClient.on("new").setStartAt(9))
            .addOperations(request("p", 3, "b").toBuilder().setLog("new").setChained(true))
            .addOperations(LogClient.on(LOG).setList(true))
            .addOperations(LogClient.on(LOG).setDelete(true))
            .build();
    Fuzz.of(
            "log-command",
            NoException.class,
            command -> {
              fill();
              shard.machine.apply(shard.machine.prepare(command), 0);
              shard.machine.query(command, 0);
              shard.apply(request("", 0, "after"));
              shard.machine.snapshot().writeTo(OutputStream.nullOutputStream());
            })
        .with(Stream.of(seed.toByteArray()))
        .repeatably(INPUTS);
  }

  @Test
  void readIsAnsweredOrRefused() throws InterruptedException {
    fill();
    Fuzz.of(
            "log-read",
            LogFailure.class,
            read -> {
              CompletableFuture<byte[]> answer = shard.machine.watch(read).toCompletableFuture();
              if (!answer.cancel(false)) {
                var page = new RecordPage(Stages.join(answer));
                assertThat(page.records()).hasSize(page.count());
              }
            })
        .repeatably(INPUTS);
  }

  @Test
  void snapshotOpensOrIsRefused() throws InterruptedException {
    fill();
    Fuzz.of(
            "log-snapshot",
            IOException.class,
            snapshot -> {
              shard.machine.restore(new ByteArrayInputStream(snapshot));
              shard.apply(LogClient.on(LOG).setList(true).build());
              shard.machine.snapshot().writeTo(OutputStream.nullOutputStream());
            })
        .repeatably(INPUTS);
  }

  @Test
  void pageIsDecodedOrCorrupt() throws InterruptedException {
    Fuzz.of(
            "log-page",
            RuntimeFailure.Corrupt.class,
            answer -> RecordConversion.recordsOf(new RecordPage(answer)))
        .repeatably(INPUTS);
  }

  @Test
  void noIndexMakesAReadWrong() throws InterruptedException {
    fill();
    Fuzz.of(
            "log-index",
            NoException.class,
            index -> {
              shard.disk.write(FOLDER + "0.index", 0, ByteBuffer.wrap(index));
              assertThat(shard.read(2)).extracting(CommitLogRecord::text).containsExactly("world");
            })
        .repeatably(INPUTS);
  }

  @Test
  void dumpReportsDamageInsteadOfFailing(@TempDir Path folder) throws InterruptedException {
    var ignoring =
        new SegmentDump.Listener() {
          @Override
          public void onRecord(LogProto.Record record) {}

          @Override
          public void onDamage(String line) {}
        };
    byte[] index = Fuzz.corpus("log-index").findFirst().orElseThrow();
    Fuzz.of(
            "log-store",
            NoException.class,
            store -> {
              Path first = Files.write(folder.resolve("0.store"), store);
              Path second =
                  Files.write(folder.resolve("0.index"), store.length % 2 == 0 ? store : index);
              SegmentDump.read(folder, ignoring);
              // Some file systems force a file to disk when it is overwritten.
              Files.delete(first);
              Files.delete(second);
            })
        .repeatably(INPUTS / 3);
  }
}
