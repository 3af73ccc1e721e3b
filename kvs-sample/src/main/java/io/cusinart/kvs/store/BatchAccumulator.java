package io.cusinart.kvs.store;

import io.cusinart.sharding.internal.client.BatchCompleter;
import io.cusinart.sharding.internal.client.RequestAccumulator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one shard in which the batches of all callers are combined: one request is under
 * way, and what arrives meanwhile goes into the next, in order. So nobody waits for a batch to
 * fill. Thread-safe.
 */
final class BatchAccumulator {
  private static final int MAX_BATCH_BYTES = 128 * 1_024;
  private static final long MAX_WAITING_BYTES = 64L << 20;

  private final RequestAccumulator<StoreBatch, BatchReply> queue;

  /** Creates a queue whose sender never throws, and ends every stage in time. */
  BatchAccumulator(Function<StoreBatch, CompletionStage<BatchReply>> sender) {
    this(sender, null);
  }

  /** Creates a queue whose callbacks may block, if it has a completer. */
  BatchAccumulator(
      Function<StoreBatch, CompletionStage<BatchReply>> sender,
      @Nullable BatchCompleter completer) {
    this.queue =
        new RequestAccumulator<>(
            batches -> sender.apply(join(batches)).thenApply(reply -> split(reply, batches)),
            MAX_BATCH_BYTES,
            MAX_WAITING_BYTES,
            completer);
  }

  /** Sends a batch that is not atomic and not empty. All batches must have the same limits. */
  CompletionStage<BatchReply> send(StoreBatch batch) {
    return queue.send(batch, batch.sizeBytes());
  }

  boolean isCrowded() {
    return queue.isCrowded();
  }

  private static StoreBatch join(List<StoreBatch> batches) {
    var operations = new ArrayList<Operation>(batches.size());
    batches.forEach(each -> operations.addAll(each.operations()));
    return new StoreBatch(operations, List.of(), false, batches.getFirst().limits());
  }

  /** Returns the replies of the batches that were begun: not of all, if the results are large. */
  private static List<BatchReply> split(BatchReply reply, List<StoreBatch> batches) {
    List<OperationResult> results = reply.results();
    if (results.isEmpty()) {
      return Collections.nCopies(batches.size(), reply);
    }
    var replies = new ArrayList<BatchReply>(batches.size());
    for (int from = 0; from < results.size(); ) {
      int to = Math.min(results.size(), from + batches.get(replies.size()).operations().size());
      replies.add(new BatchReply(reply.status(), results.subList(from, to)));
      from = to;
    }
    return replies;
  }
}
