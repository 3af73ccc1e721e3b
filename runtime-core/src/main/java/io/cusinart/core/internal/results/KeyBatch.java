package io.cusinart.core.internal.results;

import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.PipelinedBatch;
import io.cusinart.core.services.Registration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one batch to the result store. Its keys are claimed together, and no element waits
 * until the result of an earlier one is stored, so the calls to a shard share their requests and
 * forced writes. Used by the thread of the batch.
 */
final class KeyBatch implements Registration {

  /** The size of the results after which the batch waits for the store, to limit their memory. */
  private static final long MAX_UNCONFIRMED_BYTES = 4 << 20;

  private final PipelinedBatch batch;
  private final KeyedResult.Store store;
  private final EarlyClaims claims;
  private final Map<String, Integer> lastPositions = new HashMap<>();

  /** The results for later elements with the same keys; empty if the store has failed. */
  private final Map<String, CompletableFuture<Optional<byte[]>>> repeated = new HashMap<>();

  private final List<CompletableFuture<?>> verdicts = new ArrayList<>();
  private long unconfirmedBytes;

  private KeyBatch(PipelinedBatch batch, KeyedResult.Store store) {
    this.batch = batch;
    this.store = store;
    var keys = new ArrayList<EarlyClaims.Key>();
    for (PipelinedBatch.Element each : batch.readAhead()) {
      if (each.input() instanceof KeyedInput<?>(String key, _)) {
        keys.add(new EarlyClaims.Key(each.position(), each.id(), key));
        lastPositions.put(key, each.position());
      }
    }
    this.claims = new EarlyClaims(batch, store, keys);
  }

  /** Returns the calls of the running element of a batch. Blocks while the store is opened. */
  static ResultCalls open(PipelinedBatch batch, TaskContext task, String key) {
    KeyBatch shared =
        batch.stateOf(KeyBatch.class, () -> new KeyBatch(batch, KeyedResult.Store.of(task)));
    return shared.new ElementCalls(task, key);
  }

  @Override
  public void close() {
    claims.close();
  }

  private void limitMemory() {
    if (unconfirmedBytes > MAX_UNCONFIRMED_BYTES) {
      verdicts.forEach(Stages::join);
      verdicts.clear();
      unconfirmedBytes = 0;
    }
  }

  private final class ElementCalls implements ResultCalls {
    private final TaskContext task;
    private final String key;
    private KeyedResult calls;

    ElementCalls(TaskContext task, String key) {
      this.task = task;
      this.key = key;
      this.calls = new KeyedResult(store, task, key, null);
    }

    @Override
    public Optional<Object> findOrClaim() {
      Optional<byte[]> stored = acquire();
      if (stored.isPresent()) {
        unconfirmedBytes += stored.get().length;
        keepIfRepeated(CompletableFuture.completedFuture(stored.get()));
      } else {
        batch.startRunTime();
      }
      return stored.map(calls::decode);
    }

    private Optional<byte[]> acquire() {
      limitMemory();
      Optional<byte[]> earlier = Optional.ofNullable(repeated.remove(key)).flatMap(Stages::join);
      if (earlier.isPresent()) {
        return earlier;
      }
      KeyClaim claim = claims.take(task, key, repeated.keySet());
      calls = new KeyedResult(store, task, key, claim);
      Optional<byte[]> stored = calls.acquire();
      if (claim != null && claim.hasWaited()) {
        claims.refresh();
      }
      return stored;
    }

    private void keepIfRepeated(CompletableFuture<byte[]> stored) {
      if (lastPositions.getOrDefault(key, 0) > batch.position()) {
        repeated.put(key, stored.handle((bytes, _) -> Optional.ofNullable(bytes)));
      }
    }

    @Override
    public @Nullable Object store(@Nullable Object result) {
      byte[] own = calls.encode(result);
      batch.stopRunTime();
      CompletableFuture<byte[]> winner = calls.startPut(own);
      var verdict = winner.handle((_, _) -> calls.findReplacement(own, winner));
      batch.confirmLater(verdict);
      verdicts.add(verdict);
      unconfirmedBytes += own.length;
      keepIfRepeated(winner);
      return result;
    }

    @Override
    public void release() {
      batch.stopRunTime();
      calls.release();
    }
  }
}
