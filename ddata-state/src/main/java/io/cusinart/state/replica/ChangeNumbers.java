package io.cusinart.state.replica;

import io.cusinart.state.internal.ChangeTracker;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The numbers of a replica's own and received changes, through all incarnations. Thread-safe. */
final class ChangeNumbers implements ChangeTracker {

  /** Writers that have left are kept, because tasks may still refer to them. */
  private static final int MAX_WRITERS = 2_000;

  private final ChangeLog log;
  private final Executor executor;
  private final Set<Long> incarnations = ConcurrentHashMap.newKeySet();
  private final Map<Long, ReceivedChanges> received = new ConcurrentHashMap<>();
  private final AtomicBoolean dependsOnReceived = new AtomicBoolean();
  private final Map<Long, Long> dependencies = new HashMap<>();
  private volatile long writer;
  private volatile @Nullable ChangeExchange exchange;

  ChangeNumbers(ChangeLog log, Executor executor) {
    this.log = log;
    this.executor = executor;
  }

  /** Begins an incarnation. */
  void attach(long incarnation, ChangeExchange next) {
    incarnations.add(incarnation);
    writer = incarnation;
    exchange = next;
  }

  ReceivedChanges from(long sender) {
    return received.computeIfAbsent(sender, _ -> new ReceivedChanges(executor));
  }

  /** Forgets the writers that are not members, if there are too many. */
  void prune(Set<Long> members) {
    if (received.size() > MAX_WRITERS) {
      received.keySet().retainAll(members);
    }
  }

  /** Tests whether the changes of a worker may reach the others at quite different times. */
  boolean isPaced() {
    ChangeExchange current = exchange;
    return current != null && current.isPaced();
  }

  /**
   * Records an update whose delta does not have its whole effect: it has removed an entry, whose
   * earlier values another worker has replaced, or another worker has already made its change.
   */
  void dependOnReceived() {
    dependsOnReceived.set(true);
  }

  @Override
  public Map<Long, Long> dependencies() {
    ChangeExchange current = exchange;
    return current != null && current.isPaced() ? updateDependencies(current) : Map.of();
  }

  private synchronized Map<Long, Long> updateDependencies(ChangeExchange current) {
    if (dependsOnReceived.getAndSet(false)) {
      received.forEach((sender, changes) ->
          dependencies.put(sender, changes.sendsChanges() ? changes.complete() : 0));
    }
    dependencies
        .entrySet()
        .removeIf(each ->
            current.link(each.getKey()).isEmpty() || each.getValue() <= stable(each.getKey()));
    return Map.copyOf(dependencies);
  }

  @Override
  public long writer() {
    return writer;
  }

  @Override
  public long lastChange() {
    return log.lastChange();
  }

  @Override
  public boolean has(long sender, long number) {
    ReceivedChanges known = received.get(sender);
    return number <= (known == null ? 0 : known.complete()) || incarnations.contains(sender);
  }

  @Override
  public CompletableFuture<Void> replicate() {
    ChangeExchange current = exchange;
    return current == null
        ? CompletableFuture.completedFuture(null)
        : current.waits().request(log.lastLocalWrite());
  }

  @Override
  public CompletableFuture<Void> whenReplicated() {
    ChangeExchange current = exchange;
    return current == null
        ? CompletableFuture.completedFuture(null)
        : current.waits().whenConfirmed(log.lastLocalWrite());
  }

  @Override
  public CompletableFuture<Void> fetchFromOthers(long sender) {
    ChangeExchange current = exchange;
    return current == null
        ? CompletableFuture.completedFuture(null)
        : current.fetchFromOthers(sender);
  }

  @Override
  public void beginWait() {
    ChangeExchange current = exchange;
    if (current != null) {
      current.beginWait();
    }
  }

  @Override
  public CompletionStage<Boolean> catchUp(long sender, long number) {
    ChangeExchange current = exchange;
    return current == null || has(sender, number)
        ? CompletableFuture.completedStage(has(sender, number))
        : current.catchUp(sender, number);
  }

  @Override
  public long stable(long sender) {
    ChangeExchange current = exchange;
    if (current != null && incarnations.contains(sender)) {
      return current.stable();
    }
    ReceivedChanges known = received.get(sender);
    return known == null ? 0 : known.stable();
  }
}
