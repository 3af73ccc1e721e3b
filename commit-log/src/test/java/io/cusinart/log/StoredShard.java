package io.cusinart.log;

import io.cusinart.core.services.Scheduler;
import io.cusinart.core.storage.MemoryDisk;
import io.cusinart.log.internal.machine.LogStateMachine;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Operations;
import io.cusinart.log.internal.proto.StateProto.Read;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.internal.proto.StateProto.Results;
import io.cusinart.log.internal.segment.RecordPage;
import io.cusinart.sharding.internal.files.FileSource;
import io.cusinart.sharding.internal.files.ReplicatedFiles;
import io.cusinart.testkit.services.SimulatedCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** One replica's state machine with its files in memory, without Raft. Not thread-safe. */
final class StoredShard implements FileSource {

  static final long WALL_MILLIS = 1_700_000_000_000L;

  final MemoryDisk disk;
  final ReplicatedFiles files;

  /** The version that all replicas understand. */
  int version;

  final LogStateMachine machine = new LogStateMachine(() -> WALL_MILLIS, 1_000_000, () -> version);

  StoredShard(MemoryDisk disk) {
    this.disk = disk;
    Scheduler scheduler = new SimulatedCluster(1, 1).node(1).services().scheduler();
    this.files =
        new ReplicatedFiles(
            new ReplicatedFiles.Host(disk, Runnable::run, scheduler, 1 << 20, false),
            this,
            fatal -> {
              throw fatal;
            });
    files.reset(machine);
  }

  /** Opens the files of another shard from its snapshot, as after a restart. */
  StoredShard(StoredShard before) throws IOException {
    this(before.disk);
    var snapshot = new ByteArrayOutputStream();
    before.files.checkpoint().writeTo(snapshot);
    before.machine.snapshot().writeTo(snapshot);
    var content = new ByteArrayInputStream(snapshot.toByteArray());
    files.restore(content);
    machine.restore(content);
  }

  static MemoryDisk emptyDisk() {
    return new MemoryDisk(new AtomicLong(Long.MAX_VALUE));
  }

  @Override
  public List<Long> members() {
    return List.of();
  }

  @Override
  public CompletionStage<byte[]> fetch(long member, String file, long position, int length) {
    throw new AssertionError("there is no other replica");
  }

  /** Applies operations as the leader, and writes their files. */
  List<Result> apply(Operation... operations) {
    byte[] command =
        Operations.newBuilder().addAllOperations(List.of(operations)).build().toByteArray();
    byte[] reply = machine.apply(machine.prepare(command), 0);
    files.tick(0);
    return LogStateMachine.parse(Results.parser(), reply).getResultsList();
  }

  List<CommitLogRecord> read(long offset) {
    Read read =
        Read.newBuilder()
            .setLog(SimulatedLogs.LOG)
            .setNumber(1)
            .setOffset(offset)
            .setMax(100)
            .setMaxBytes(1 << 20)
            .build();
    return RecordConversion.recordsOf(
        new RecordPage(machine.watch(read.toByteArray()).toCompletableFuture().join()));
  }
}
