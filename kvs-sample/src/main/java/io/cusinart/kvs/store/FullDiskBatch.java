package io.cusinart.kvs.store;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Carries out a batch while the disks of its shard are full. Operations that store a value are
 * refused before they are sent: a command takes space in the log even if the replicas refuse it, or
 * if it replaces a value. Stateless.
 */
final class FullDiskBatch {

  private FullDiskBatch() {}

  /** Sends the operations that store no value. An atomic batch is sent whole or not at all. */
  static CompletionStage<BatchReply> send(
      StoreBatch batch, Function<StoreBatch, CompletionStage<BatchReply>> sender) {
    List<Operation> allowed =
        batch.operations().stream().filter(each -> !storesValue(each)).toList();
    if (allowed.size() == batch.operations().size()) {
      return sender.apply(batch);
    } else if (batch.atomic()) {
      return CompletableFuture.completedStage(BatchReply.of(BatchReply.Status.FULL));
    } else if (allowed.isEmpty()) {
      return CompletableFuture.completedStage(withRefusals(batch, List.of()));
    }
    return sender
        .apply(new StoreBatch(allowed, batch.watched(), false, batch.limits()))
        .thenApply(
            reply -> reply.results().isEmpty() ? reply : withRefusals(batch, reply.results()));
  }

  /** Puts the refusals between the results, and ends where a large reply has ended early. */
  private static BatchReply withRefusals(StoreBatch batch, List<OperationResult> ofAllowed) {
    var results = new ArrayList<OperationResult>();
    Iterator<OperationResult> remaining = ofAllowed.iterator();
    for (Operation each : batch.operations()) {
      if (storesValue(each)) {
        results.add(OperationResult.of(OperationResult.Status.FULL));
      } else if (remaining.hasNext()) {
        results.add(remaining.next());
      } else {
        break;
      }
    }
    return new BatchReply(BatchReply.Status.DONE, results);
  }

  private static boolean storesValue(Operation operation) {
    return switch (operation) {
      case Operation.Put _, Operation.PutIfAllAbsent _, Operation.Append _ -> true;
      case Operation.Increment _, Operation.IncrementDecimal _ -> true;
      case Operation.Copy copy -> !copy.renames();
      case Operation.Delete _, Operation.Clear _, Operation.Expire _ -> false;
      case Operation.Get _, Operation.Scan _, Operation.Count _, Operation.Export _ -> false;
      case Operation.Changes _, Operation.MemoryUsage _ -> false;
    };
  }
}
