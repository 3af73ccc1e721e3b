package io.cusinart.log.internal.machine;

import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Append;
import io.cusinart.log.internal.proto.StateProto.Chunk;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.internal.proto.StateProto.SavedLog;
import io.cusinart.log.internal.segment.Log;
import io.cusinart.sharding.ShardFiles;
import java.util.Optional;

/**
 * A log with its producers and groups. Not thread-safe.
 *
 * @param number identifies the log in its shard; a later log of the same name gets another one
 */
record NamedLog(String name, long number, Log log, Producers producers, Groups groups) {

  private static final int MAX_SEGMENTS = 20_000;

  static NamedLog open(ShardFiles files, SavedLog saved) {
    var log = new Log(files, saved);
    return new NamedLog(
        saved.getName(), saved.getNumber(), log, new Producers(saved), new Groups(log, saved));
  }

  SavedLog save() {
    SavedLog.Builder saved = SavedLog.newBuilder().setName(name).setNumber(number);
    log.saveTo(saved);
    producers.saveTo(saved);
    groups.saveTo(saved);
    return saved.build();
  }

  LogStatus.Builder describe() {
    return LogStatus.newBuilder()
        .setName(name)
        .setNumber(number)
        .setSettings(log.settings())
        .setFirst(log.first())
        .setNext(log.next())
        .setSizeBytes(log.sizeBytes());
  }

  /** Appends all records of a request or none, and returns the offset of the first. */
  Result append(Append append, long wallMillis, boolean withDigest) {
    int count = 0;
    for (Chunk each : append.getChunksList()) {
      if (!Log.isBatch(each)) {
        throw Code.INVALID_ARGUMENT.failure("a batch of the request is malformed");
      }
      count += each.getCount();
    }
    Optional<Result> earlier = producers.findEarlier(append, count);
    if (earlier.isPresent()) {
      return earlier.get();
    }
    if (log.segmentCount() >= MAX_SEGMENTS) {
      throw Code.FAILED_PRECONDITION.failure(
          "[%s] has %d segments, the limit; lower its retention, and raise its segmentBytes",
          name, MAX_SEGMENTS);
    }
    long offset = log.next();
    for (Chunk each : append.getChunksList()) {
      log.append(each.getCount(), each.getRecords().asReadOnlyByteBuffer(), wallMillis);
    }
    producers.onAppended(append, count, offset, withDigest);
    return Result.newBuilder().setOffset(offset).build();
  }

  /** Sets the first offset of a log that has never had a record. May be repeated. */
  void startAt(long offset) {
    LogStateMachine.checkStart(offset);
    if (log.next() == 0) {
      log.startAt(offset);
    } else if (log.first() != offset) {
      throw Code.FAILED_PRECONDITION.failure(
          "[%s] has reached offset %d and cannot start at %d; use a new log",
          name, log.next(), offset);
    }
  }
}
