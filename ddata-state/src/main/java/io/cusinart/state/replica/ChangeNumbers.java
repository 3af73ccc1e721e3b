package io.cusinart.state.replica;

import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.state.internal.ChangeTracker;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The numbers of a replica's own and received changes, through all incarnations. Thread-safe. */
final class ChangeNumbers implements ChangeTracker {

  /** Writers that have left are kept, because tasks may still refer to them. */
  private static final int MAX_WRITERS = 2_000;

  private final ChangeLog log;
  private final Executor executor;
  private final Set<Long> incarnations = ConcurrentHashMap.newKeySet();
  private final Map<Long, ReceivedChanges> received = new ConcurrentHashMap<>();
  private final ChangeDependencies dependencies;
  private volatile long writer;
  private volatile @Nullable ChangeExchange exchange;

  ChangeNumbers(ChangeLog log, Executor executor) {
    this.log = log;
    this.executor = executor;
    this.dependencies =
        new ChangeDependencies(
            log,
            sender -> incarnations.contains(sender) ? Long.MAX_VALUE : stable(sender),
            this::isTrusted);
  }

  /** Begins an incarnation. */
  void attach(long incarnation, ChangeExchange next) {
    // Tokens leave out the changes that became stable while this worker was not a member.
    received.clear();
    incarnations.add(incarnation);
    writer = incarnation;
    exchange = next;
  }

  ReceivedChanges from(long sender) {
    return received.computeIfAbsent(sender, _ -> new ReceivedChanges(executor));
  }

  /** Forgets the writers that are not members, if there are too many. */
  void prune(Set<Long> members) {
    dependencies.prune(members::contains);
    if (received.size() > MAX_WRITERS) {
      received.keySet().retainAll(members);
    }
  }

  private boolean isTrusted(long sender) {
    ChangeExchange current = exchange;
    return current != null && current.isTrusted(sender);
  }

  /** See {@link ChangeDependencies#add}. */
  void onMerged(StateToken sources) {
    dependencies.add(sources);
  }

  /** Returns changes that give a worker all that this replica has now. */
  StateToken sources() {
    StateToken others = StateToken.of(dependencies.ofReplica());
    return others.merge(own());
  }

  /** Returns the changes that were made on this replica. */
  StateToken own() {
    return StateToken.of(writer, lastChange());
  }

  @Override
  public void dependOnReceived() {
    dependencies.onRemoval();
  }

  @Override
  public Map<Long, Long> dependencies() {
    return dependencies.ofRemovals();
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
