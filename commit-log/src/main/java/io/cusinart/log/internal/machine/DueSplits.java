package io.cusinart.log.internal.machine;

import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.segment.OversizedSegment;
import io.cusinart.sharding.ShardFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The leader's search for a segment that a lowered retention must split. It reads files on another
 * thread, and finds one split at a time. Not thread-safe.
 */
final class DueSplits {

  /** A disk that is nearly full gives at most this part of its reserve to the copies of a log. */
  private static final int RESERVE_PARTS = 4;

  private record Candidate(String log, long number, OversizedSegment segment) {}

  private final LogTable table;
  private final ShardFiles files;
  private CompletableFuture<Optional<Operation>> found = nothing();

  DueSplits(LogTable table, ShardFiles files) {
    this.table = table;
    this.files = files;
  }

  private static CompletableFuture<Optional<Operation>> nothing() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** Starts a search, unless one is running. */
  void search(long wallMillis, long reserveBytes) {
    if (!found.isDone()) {
      return;
    }
    var candidates = new ArrayList<Candidate>();
    for (NamedLog each : table.logs()) {
      each.log()
          .findOversized(wallMillis)
          .ifPresent(segment -> candidates.add(new Candidate(each.name(), each.number(), segment)));
    }
    if (!candidates.isEmpty()) {
      long room = Math.max(files.spareBytes(), reserveBytes / RESERVE_PARTS);
      found = files.submit(() -> firstSplit(candidates, room)).toCompletableFuture();
    }
  }

  private static Optional<Operation> firstSplit(List<Candidate> candidates, long roomBytes) {
    for (Candidate each : candidates) {
      Operation.Builder operation = Operation.newBuilder().setLog(each.log).setNumber(each.number);
      each.segment.readSplit(roomBytes).ifPresent(operation::setSplit);
      if (operation.hasSplit()) {
        return Optional.of(operation.build());
      }
    }
    return Optional.empty();
  }

  /** Returns the split that a search has found, once. A failed search has found none. */
  Optional<Operation> take() {
    if (!found.isDone()) {
      return Optional.empty();
    }
    Optional<Operation> split = found.exceptionally(_ -> Optional.empty()).join();
    found = nothing();
    return split;
  }
}
