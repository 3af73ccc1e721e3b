package io.cusinart.kvs.store;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A batch for a shard whose disks are full. Operations that store a value are refused before they
 * are sent: a command takes space in the log even if the replicas refuse it, or if it replaces a
 * value. Immutable.
 *
 * <p>Overwrites and counters are refused too, because each write is appended to a log, and a
 * transaction with such a command is discarded as a whole. Reads, {@code DEL}, {@code FLUSHALL},
 * {@code RENAME}, expiry and backups continue. Deleted keys free their space with the shard's next
 * snapshot.
 */
record FullDiskBatch(StoreBatch batch) {

  /** Returns the operations that may be sent. An atomic batch is sent whole or not at all. */
  Optional<StoreBatch> allowedPart() {
    List<Operation> allowed =
        batch.operations().stream().filter(each -> !storesValue(each)).toList();
    if (allowed.size() == batch.operations().size()) {
      return Optional.of(batch);
    }
    return batch.atomic() || allowed.isEmpty()
        ? Optional.empty()
        : Optional.of(new StoreBatch(allowed, batch.watched(), false, batch.limits()));
  }

  /** Returns the reply to the whole batch if no part of it is allowed. */
  BatchReply refusal() {
    return batch.atomic() ? BatchReply.of(BatchReply.Status.FULL) : withRefusals(List.of());
  }

  /** Returns the reply to the whole batch, given the reply to its allowed part. */
  BatchReply completeReply(BatchReply ofAllowed) {
    return ofAllowed.results().isEmpty() ? ofAllowed : withRefusals(ofAllowed.results());
  }

  /** Puts the refusals between the results, and ends where a large reply has ended early. */
  private BatchReply withRefusals(List<OperationResult> ofAllowed) {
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
