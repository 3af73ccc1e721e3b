package io.cusinart.core.internal.results;

import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.execution.PipelinedBatch;
import io.cusinart.core.services.Registration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The claims that a batch makes for its elements before they start.
 *
 * <p>The batch keeps them, and makes recalls wait, only while it has a fast {@link BatchPace}.
 * Behind a slow element they would hold up other tasks, for which that element may even be waiting.
 * If the batch is not recalled then, its next element claims the remaining keys again. Thread-safe.
 */
final class EarlyClaims implements Registration {

  /** The key of an element. */
  record Key(int position, TaskId task, String key) {}

  private final PipelinedBatch batch;
  private final KeyedResult.Store store;
  private final List<Key> keys;

  // Guarded by this object.
  private final Map<String, KeyClaim> early = new HashMap<>();
  private @Nullable KeyClaim latest;
  private @Nullable Registration timer;
  private boolean closed;

  EarlyClaims(PipelinedBatch batch, KeyedResult.Store store, List<Key> keys) {
    this.batch = batch;
    this.store = store;
    this.keys = List.copyOf(keys);
    if (store.results() instanceof ResultClaims) {
      batch.deferRecalls();
    }
  }

  /**
   * Returns the claim of the running element; null if the store has no claims. Unless that was sent
   * early, it is sent together with those of the following elements.
   *
   * @param settled the keys that need no claim
   */
  synchronized @Nullable KeyClaim take(TaskContext task, String key, Set<String> settled) {
    latest = early.remove(key);
    if (latest == null && store.results() instanceof ResultClaims claims) {
      latest = claimRemaining(claims, task, key, settled);
    }
    return latest;
  }

  private synchronized KeyClaim claimRemaining(
      ResultClaims claims, TaskContext task, String key, Set<String> settled) {
    var members = store.node().membership();
    Claimant running = KeyClaim.claimantOf(members, task);
    var own = new KeyClaim(claims, members, task, key, running);
    if (batch.isAtLast()) {
      batch.resumeRecalls();
      return own;
    }
    own.send();
    int position = batch.position();
    long nowNanos = store.node().scheduler().nanoTime();
    for (Key each : keys) {
      boolean needed = !each.key().equals(key) && !settled.contains(each.key());
      if (each.position() > position && needed && !early.containsKey(each.key())) {
        Claimant claimant = running.aheadOf(each.task().toString(), nowNanos);
        var claim = new KeyClaim(claims, members, task, each.key(), claimant);
        early.put(each.key(), claim);
        claim.send();
      }
    }
    // No other worker would be faster while the store does not answer at all, as during its start.
    own.whenAnswered(() -> store.node().scheduler().execute(this::startSampling));
    return own;
  }

  /** Asks again for the keys that others have held, since they have had time to store results. */
  synchronized void refresh() {
    early.values().stream().filter(KeyClaim::hasFoundHolder).forEach(KeyClaim::send);
  }

  private synchronized void startSampling() {
    if (timer == null) {
      scheduleSample(new BatchPace());
    }
  }

  private synchronized void scheduleSample(BatchPace pace) {
    if (!closed) {
      timer = store.node().scheduler().after(BatchPace.SAMPLE_INTERVAL, () -> takeSample(pace));
    }
  }

  private void takeSample(BatchPace pace) {
    if (pace.recordSample(batch.position(), batch.runsUserCode() || hasMetHolder())) {
      releaseAll();
      batch.resumeRecalls();
    } else {
      scheduleSample(pace);
    }
  }

  private synchronized boolean hasMetHolder() {
    return latest != null && latest.hasWaited();
  }

  private synchronized void releaseAll() {
    timer = null;
    early.values().forEach(KeyClaim::release);
    early.clear();
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (timer != null) {
      timer.close();
    }
    releaseAll();
  }
}
