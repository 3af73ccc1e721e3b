package io.cusinart.log.internal.machine;

import io.cusinart.log.internal.proto.StateProto.Read;
import io.cusinart.log.internal.segment.Log;
import io.cusinart.log.internal.segment.RecordPage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The reads that wait on a replica for records that it does not have yet. Not thread-safe. */
final class WaitingReads {

  private static final int MIN_PRUNE_COUNT = 1_024;

  private record Waiting(Read read, CompletableFuture<RecordPage> page) {}

  private final LogTable table;
  private final Map<String, List<Waiting>> byLog = new HashMap<>();
  private int added;
  private int pruneCount = MIN_PRUNE_COUNT;

  WaitingReads(LogTable table) {
    this.table = table;
  }

  /** Returns the answer, which its caller may cancel. It has no records if they were deleted. */
  CompletableFuture<byte[]> add(Read read) {
    var waiting = new Waiting(read, new CompletableFuture<>());
    CompletableFuture<byte[]> answer = waiting.page.thenApply(RecordPage::bytes);
    if (!tryAnswer(waiting)) {
      var _ = answer.whenComplete((_, _) -> waiting.page.cancel(false));
      byLog.computeIfAbsent(read.getLog(), _ -> new ArrayList<>()).add(waiting);
      if (++added >= pruneCount) {
        List.copyOf(byLog.keySet()).forEach(this::onChanged);
        added = 0;
        pruneCount = MIN_PRUNE_COUNT + byLog.values().stream().mapToInt(List::size).sum();
      }
    }
    return answer;
  }

  /** Answers the reads of a log that can be answered now, and drops those that were cancelled. */
  void onChanged(String log) {
    List<Waiting> waiting = byLog.remove(log);
    if (waiting != null) {
      waiting.removeIf(each -> each.page.isDone() || tryAnswer(each));
      if (!waiting.isEmpty()) {
        byLog.put(log, waiting);
      }
    }
  }

  private boolean tryAnswer(Waiting waiting) {
    Read read = waiting.read;
    Optional<Log> log =
        table
            .find(read.getLog())
            .filter(each -> each.number() == read.getNumber())
            .map(NamedLog::log);
    if (log.map(each -> read.getOffset() >= each.next())
        .orElse(table.isInFuture(read.getNumber()))) {
      return false;
    }
    var _ =
        log.map(each -> each.read(read))
            .orElse(CompletableFuture.completedStage(RecordPage.EMPTY))
            .whenComplete((page, failed) -> {
              if (failed == null) {
                waiting.page.complete(page);
              } else {
                waiting.page.completeExceptionally(failed);
              }
            });
    return true;
  }
}
