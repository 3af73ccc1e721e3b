package io.cusinart.log.internal.client;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Chunk;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.v1.LogProto;
import io.cusinart.log.v1.LogProto.ConsumeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Compares a repeated request with the records in the log, where the shard could not: requests that
 * were appended under version 0 have no digest. Stateless; never blocks.
 */
final class RepeatedAppends {

  private RepeatedAppends() {}

  /** Returns the results, with a failure for each repetition that has other records. */
  static CompletionStage<List<Result>> verify(
      LogClient client, List<Operation> operations, List<Result> results) {
    CompletionStage<List<Result>> verified = CompletableFuture.completedStage(results);
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i).getRepetition() == Result.Repetition.UNVERIFIED) {
        int index = i;
        verified = verified.thenCompose(all -> verify(client, operations.get(index), all, index));
      }
    }
    return verified;
  }

  private static CompletionStage<List<Result>> verify(
      LogClient client, Operation append, List<Result> results, int index) {
    long offset = results.get(index).getOffset();
    LogCursor cursor = client.cursor(append.getLog(), OptionalLong.of(offset));
    CompletionStage<Boolean> equal = CompletableFuture.completedStage(true);
    for (Chunk each : append.getAppend().getChunksList()) {
      equal =
          equal.thenCompose(
              soFar -> soFar ? continuesWith(cursor, recordsOf(each)) : stageOf(false));
    }
    return equal.handle((same, failed) -> {
      if (failed == null) {
        return same
            ? results
            : refuse(results, index, LogFailure.reusedSequence(append.getAppend(), offset));
      }
      LogFailure failure = LogFailure.of(failed);
      return refuse(
          results, index, failure.code() == Code.OUT_OF_RANGE ? expired(offset) : failure);
    });
  }

  private static LogFailure expired(long offset) {
    return Code.FAILED_PRECONDITION.failure(
        "the producer has already used this sequence at offset %d, which retention has deleted; continue with its next sequence, or use a new producer name",
        offset);
  }

  private static CompletionStage<Boolean> continuesWith(
      LogCursor cursor, List<LogProto.Record> expected) {
    return cursor
        .require(expected.size(), LogCursor.MAX_PAGE_BYTES)
        .thenCompose(page -> {
          List<LogProto.Record> stored =
              page.records().stream().map(each -> each.toBuilder().clearOffset().build()).toList();
          boolean equal = stored.equals(expected.subList(0, stored.size()));
          return equal && stored.size() < expected.size()
              ? continuesWith(cursor, expected.subList(stored.size(), expected.size()))
              : stageOf(equal);
        });
  }

  private static CompletionStage<Boolean> stageOf(boolean value) {
    return CompletableFuture.completedStage(value);
  }

  private static List<LogProto.Record> recordsOf(Chunk chunk) {
    try {
      return ConsumeResponse.parseFrom(chunk.getRecords()).getRecordsList();
    } catch (InvalidProtocolBufferException impossible) {
      throw new IllegalStateException("a request has encoded these records", impossible);
    }
  }

  /** Only UNKNOWN admits that a stream has appended requests after the one that failed. */
  private static List<Result> refuse(List<Result> results, int index, LogFailure failure) {
    boolean continued =
        results.stream()
            .skip(index + 1)
            .anyMatch(
                each -> each.getCode() == 0 && each.getRepetition() == Result.Repetition.NONE);
    var changed = new ArrayList<>(results);
    changed.set(
        index, (continued ? Code.UNKNOWN.failure("%s", failure.getMessage()) : failure).toResult());
    return changed;
  }
}
