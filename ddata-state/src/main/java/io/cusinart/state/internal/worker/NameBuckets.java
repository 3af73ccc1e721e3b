package io.cusinart.state.internal.worker;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.SpreadLayout;
import io.cusinart.state.internal.SpreadCollections;
import io.cusinart.state.internal.handles.ElementChanges;
import io.cusinart.state.internal.handles.Handle;
import io.cusinart.state.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The buckets that hold one name on a worker, either in memory or on disk, as calls of one
 * consistency use them. A <i>part</i> is the index of such a bucket. Immutable.
 */
record NameBuckets(Replica replica, Replica.Location home, Consistency level) {

  /** Removes those of some writes in a bucket whose dots match. */
  interface Remover {
    void remove(DeltaBuilder builder, Predicate<Dot> which);
  }

  private static final Consistency ALL_WORKERS = Consistency.all(Duration.ofSeconds(10));

  SpreadCollections index() {
    return replica.spread();
  }

  boolean isLocal() {
    return level instanceof Consistency.Local;
  }

  Replica.Location locationOf(int part) {
    return new Replica.Location(home.name(), home.durable(), part);
  }

  Bucket bucket(int part) {
    return replica.bucketOf(locationOf(part));
  }

  /** Returns the current version of some buckets, in ascending order. */
  Map<Integer, Bucket> snapshot(IntStream parts) {
    var buckets = new TreeMap<Integer, Bucket>();
    parts.forEach(part -> buckets.put(part, bucket(part)));
    return buckets;
  }

  boolean isSpread(EntryKey name) {
    return index().namesAt(home.durable(), home.index()).contains(name);
  }

  /** Returns the parts of a collection other than its home. */
  IntStream otherParts(EntryKey name) {
    return index().partsOf(name, home.durable(), home.index());
  }

  /**
   * Returns true if this worker, or one from which it has fetched the home, may have other parts.
   */
  boolean mayBeSpread() {
    return !index().namesAt(home.durable(), home.index()).isEmpty()
        || index().wasReported(home.durable(), home.index());
  }

  CompletionStage<Void> fetchHome() {
    return replica.fetch(home, level);
  }

  /** Fetches the home, and other parts if the name may be spread. */
  CompletionStage<Void> fetchWith(List<Integer> parts) {
    return fetchWith(() ->
        allOf(
            parts.stream()
                .filter(part -> part != home.index())
                .map(part -> replica.fetch(locationOf(part), level))
                .toList()));
  }

  /** Fetches the home, and all other buckets if the name may be spread. */
  CompletionStage<Void> fetchAll() {
    return fetchWith(() -> replica.fetchAll(home.durable(), level));
  }

  private CompletionStage<Void> fetchWith(Supplier<CompletionStage<Void>> rest) {
    return mayBeSpread()
        ? allOf(List.of(fetchHome(), rest.get()))
        : fetchHome()
            .thenCompose(_ -> mayBeSpread() ? rest.get() : CompletableFuture.completedStage(null));
  }

  /**
   * Makes a write unless too few workers are available, or the disk that it needs hangs or has
   * failed. A failure that it throws fails the stage.
   */
  <R> CompletionStage<R> ifAttainable(Supplier<CompletionStage<R>> write) {
    Optional<RuntimeException> rejection = replica.rejection(level, home.durable());
    return rejection.isPresent()
        ? CompletableFuture.failedStage(rejection.get())
        : Handle.staged(write);
  }

  /**
   * Changes several buckets, for a call that has passed all checks. If the consistency becomes
   * unattainable meanwhile, the changes are still made on this node.
   */
  CompletionStage<Void> write(
      Map<Integer, Consumer<DeltaBuilder>> edits, Optional<Duration> timeToLive) {
    var written = new ArrayList<CompletionStage<?>>();
    edits.forEach((part, edit) -> written.add(write(locationOf(part), edit, timeToLive)));
    return allOf(written);
  }

  private CompletionStage<?> write(
      Replica.Location part, Consumer<DeltaBuilder> edit, Optional<Duration> timeToLive) {
    var made = new AtomicBoolean();
    Function<DeltaBuilder, Boolean> update =
        Handle.withoutResult(edit.andThen(_ -> made.set(true)));
    try {
      CompletionStage<Boolean> stage = replica.update(part, level, timeToLive, update, _ -> {});
      if (made.get()) {
        return stage;
      }
      var _ = replica.update(part, Consistency.local(), timeToLive, update, _ -> {});
      return indeterminateIfFailed(stage);
    } catch (RuntimeFailure.Unavailable _) {
      return CompletableFuture.failedStage(
          new RuntimeFailure.Indeterminate(
              "this node was closed during a change to [%s]; read it back before you repeat it"
                  .formatted(home.name())));
    }
  }

  /**
   * Makes removals in the background once all workers have stored a part, and none if one fails.
   */
  void removeOnceStored(int part, EntryKey name, List<ElementChanges.Removal> removals) {
    var local = new NameBuckets(replica, home, Consistency.local());
    var edits = new TreeMap<Integer, Consumer<DeltaBuilder>>();
    removals.forEach(each ->
        edits.merge(each.part(), builder -> each.applyTo(name, builder), Consumer::andThen));
    var _ =
        replica
            .update(locationOf(part), ALL_WORKERS, Optional.empty(), _ -> true, _ -> {})
            .thenComposeAsync(_ -> local.write(edits, Optional.empty()), replica.executor());
  }

  /**
   * Removes writes in two steps: at once those that this node has, and above the local consistency
   * also those that a fetch brings. Writes that this node makes in between stay, so that calls take
   * effect in their order.
   *
   * <p>The second step has all these buckets confirmed, because earlier changes may have removed
   * such writes from them on too few workers.
   *
   * @param parts the buckets that may have such writes
   */
  CompletionStage<Void> remove(
      IntStream parts,
      Supplier<CompletionStage<Void>> firstStep,
      Supplier<CompletionStage<Void>> fetch,
      Remover remover) {
    if (isLocal()) {
      return dependOnReceived(firstStep.get());
    }
    Map<Integer, Bucket> before = snapshot(parts);
    return dependOnReceived(
        allOf(List.of(firstStep.get(), removeFetched(before, fetch.get(), remover))));
  }

  /** Makes the tasks that follow a removal or an update see all that this node had by its end. */
  <R> CompletionStage<R> dependOnReceived(CompletionStage<R> call) {
    return call.whenComplete((_, _) -> replica.changes().dependOnReceived());
  }

  private CompletionStage<Void> removeFetched(
      Map<Integer, Bucket> before, CompletionStage<?> fetched, Remover remover) {
    return indeterminateIfFailed(fetched)
        .thenCompose(_ -> {
          var edits = new TreeMap<Integer, Consumer<DeltaBuilder>>();
          before.forEach((part, earlier) -> {
            Bucket now = bucket(part);
            if (!now.isSameObject(earlier) && changes(now, remover)) {
              edits.put(
                  part,
                  builder ->
                      remover.remove(
                          builder, dot -> !builder.isOwn(dot) || earlier.context().contains(dot)));
            }
          });
          // Of a collection that is deleted, confirmRemovals finds the other parts.
          var confirmed =
              new TreeSet<>(before.size() < SpreadLayout.PARTS ? before.keySet() : edits.keySet());
          confirmed.add(home.index());
          var local = new NameBuckets(replica, home, Consistency.local());
          return allOf(List.of(local.write(edits, Optional.empty()), confirmWhole(confirmed)));
        });
  }

  /** Has the consistency confirm all that this node has in some parts. */
  CompletionStage<Void> confirmWhole(Collection<Integer> parts) {
    return allOf(
        parts.stream().map(part -> write(locationOf(part), _ -> {}, Optional.empty())).toList());
  }

  /** Has the consistency confirm what earlier calls have removed from any part on this node. */
  CompletionStage<Void> confirmRemovals() {
    if (isLocal() || !mayBeSpread()) {
      return CompletableFuture.completedStage(null);
    }
    return indeterminateIfFailed(replica.findDiffering(home.durable(), level))
        .thenCompose(this::confirmWhole);
  }

  private static boolean changes(Bucket bucket, Remover remover) {
    var trial = new DeltaBuilder(bucket, new DeltaBuilder.Author(DeltaBuilder.CLIENT, 0, "", 0, 0));
    remover.remove(trial, _ -> true);
    return !bucket.join(trial.delta()).isSameObject(bucket);
  }

  private <R> CompletionStage<R> indeterminateIfFailed(CompletionStage<R> stage) {
    return stage.exceptionallyCompose(_ ->
        CompletableFuture.failedStage(
            new RuntimeFailure.Indeterminate(
                "the change to [%s] was made on this node and will reach the others, but too few of them have replied (%s); read it back before you repeat it"
                    .formatted(home.name(), level))));
  }

  static CompletionStage<Void> allOf(List<? extends CompletionStage<?>> stages) {
    return CompletableFuture.allOf(
        stages.stream()
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new));
  }
}
