package io.cusinart.state.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.internal.OverwrittenEntries;
import io.cusinart.state.internal.protocol.StateClientProtocol.Descriptor;
import io.cusinart.state.internal.protocol.StateOperations.Change;
import io.cusinart.state.replica.BucketWire;
import io.cusinart.state.replica.Replica;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The copy of a value that a client keeps for one subscriber. Thread-safe. */
final class ClientSubscription {

  private final Descriptor handle;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private volatile Optional<Replica.Listener> listener = Optional.empty();

  /** The parts that the current stream has sent. Guarded by this object. */
  private final SortedMap<Integer, Bucket> received = new TreeMap<>();

  /** The last whole value. */
  private volatile Map<Integer, Bucket> parts = Map.of();

  private volatile String refusal = "";

  /** When the value that was last read changes by itself. */
  private volatile long expiryMillis = Long.MAX_VALUE;

  ClientSubscription(Descriptor handle) {
    this.handle = handle;
  }

  Descriptor handle() {
    return handle;
  }

  CompletionStage<Void> ready() {
    return ready;
  }

  void listen(Replica.Listener next) {
    listener = Optional.of(next);
  }

  /** Returns the latest value, or throws why the name cannot be read. */
  Map<Integer, Bucket> read(long nowMillis) {
    if (!refusal.isEmpty()) {
      throw new RuntimeFailure.Invalid(refusal);
    }
    Map<Integer, Bucket> latest = parts;
    var expiries = new LongSummaryStatistics();
    for (Bucket part : latest.values()) {
      part.forEach((_, store) -> {
        for (DotStore.Write each : store.writes()) {
          if (each.content().expiresAtMillis() > nowMillis) {
            expiries.accept(each.content().expiresAtMillis());
          }
        }
      });
    }
    expiryMillis = expiries.getMin();
    int home = new Replica.Location(handle.name(), false).index();
    return OverwrittenEntries.hide(handle.entryKey(), home, latest);
  }

  /** Prepares for a new stream, which sends all parts again. */
  synchronized void restart() {
    received.clear();
  }

  synchronized void apply(Change change) {
    change.parts().forEach(each -> received.put(each.index(), BucketWire.read(each.bucket())));
    if (!change.more()) {
      refusal = change.refusal();
      if (refusal.isEmpty()) {
        parts = new TreeMap<>(received);
      }
      ready.complete(null);
      listener.ifPresent(Replica.Listener::onChanged);
    }
  }

  /**
   * Tells the subscriber of an expiry, which workers remove later, or not at all while they fail.
   */
  void checkExpiry(long nowMillis) {
    if (nowMillis >= expiryMillis) {
      listener.ifPresent(Replica.Listener::onChanged);
    }
  }

  void close() {
    listener.ifPresent(Replica.Listener::onClosed);
    ready.complete(null);
  }
}
