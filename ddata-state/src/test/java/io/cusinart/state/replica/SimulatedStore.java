package io.cusinart.state.replica;

import io.cusinart.api.state.Consistency;
import io.cusinart.state.crdt.Bucket;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A store without gossip. A write takes some time, and is lost if its incarnation ends first. Not
 * thread-safe.
 */
final class SimulatedStore implements BucketStore {
  private final Replica replica;
  private final Map<BucketId, Bucket> disk;
  private final Supplier<Duration> delays;
  private final Set<CompletableFuture<Void>> pending;
  private final Set<BucketSlot> inFlight = new HashSet<>();
  private boolean loaded;
  private boolean closed;

  SimulatedStore(
      Replica replica,
      Map<BucketId, Bucket> disk,
      Supplier<Duration> delays,
      Set<CompletableFuture<Void>> pending) {
    this.replica = replica;
    this.disk = disk;
    this.delays = delays;
    this.pending = pending;
    later(this::load);
  }

  private void later(Runnable step) {
    var _ =
        replica
            .scheduler()
            .after(
                delays.get(),
                () -> {
                  if (!closed) {
                    step.run();
                  }
                });
  }

  private void load() {
    disk.forEach((id, bucket) ->
        replica.slots().get(id.ordinal()).joinFromStore(BucketWire.read(BucketWire.write(bucket))));
    loaded = true;
    for (BucketSlot slot : replica.slots()) {
      if (slot.id().durable() && (!slot.isEmpty() || slot.hasWaitingBatch(Consistency.local()))) {
        write(slot);
      }
      slot.loaded().complete(null);
    }
  }

  @Override
  @SuppressWarnings("CollectionUndefinedEquality") // a future equals itself alone
  public void write(BucketSlot slot) {
    if (!loaded || closed || !inFlight.add(slot)) {
      return;
    }
    CompletableFuture<Void> done =
        slot.takeBatch(Consistency.local()).map(Batch::done).orElseGet(CompletableFuture::new);
    Bucket version = slot.bucket();
    pending.add(done);
    later(() -> {
      disk.put(slot.id(), version);
      pending.remove(done);
      inFlight.remove(slot);
      if (slot.hasWaitingBatch(Consistency.local())) {
        write(slot);
      }
      done.complete(null);
    });
  }

  @Override
  public void close() {
    closed = true;
  }
}
