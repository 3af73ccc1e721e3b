package io.cusinart.state.replica;

import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.EntryKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The former dots of the counts that this run has written again in one bucket, after other workers
 * had dropped them. Not thread-safe; guarded by the lock of the slot.
 *
 * <p>Deltas overtake each other. Each delta with such a count therefore removes its former dots, or
 * a worker could have the count twice.
 */
final class RestoredCounts {
  private final Map<EntryKey, CausalContext> formerDots = new HashMap<>();

  /** Restores the own counts that a merge has dropped from an earlier version of the bucket. */
  void restore(DeltaBuilder builder, Bucket earlier) {
    formerDots.keySet().removeIf(key -> earlier.get(key).isEmpty());
    earlier
        .deltaSince(builder.before())
        .forEach((key, _) -> {
          if (!DeltaBuilder.isCounter(key)) {
            return;
          }
          DotStore store = earlier.get(key).orElseThrow();
          List<Write> merged = builder.writesAt(key);
          builder.restoreDroppedCounts(key, store);
          if (builder.writesAt(key).size() > merged.size()) {
            formerDots.merge(
                key,
                CausalContext.ofDots(
                    store.writes().stream().map(Write::dot).filter(builder::isOwn).toList()),
                CausalContext::union);
          }
        });
  }

  /** Returns a delta that also removes the former dots of its counts. */
  Bucket addRemovalsTo(Bucket delta) {
    Bucket complete = delta;
    for (int i = 0; !formerDots.isEmpty() && i < delta.size(); i++) {
      complete = complete.withContext(formerDots.getOrDefault(delta.keyAt(i), CausalContext.NONE));
    }
    return complete;
  }
}
