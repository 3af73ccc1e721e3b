package io.cusinart.state.internal.worker;

import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.SpreadLayout;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Deletes a name on a worker, either in memory or on disk. Immutable.
 *
 * @param collections the sets and maps among the deleted kinds, which may be spread
 */
record NameDeletion(NameBuckets buckets, List<EntryKey> collections, NameBuckets.Remover remover) {

  /** Returns the deletion of one kind of a name. */
  static NameDeletion ofKind(NameBuckets buckets, EntryKey name) {
    return new NameDeletion(
        buckets,
        name.isOfCollection() ? List.of(name) : List.of(),
        (builder, which) -> {
          builder.before().forEachOf(name, (each, _) -> builder.remove(each, which));
          builder
              .before()
              .forEachDeclarationOf(name, (at, dot) -> builder.remove(at, which.and(dot::equals)));
        });
  }

  /** Returns the deletion of all kinds of a name. */
  static NameDeletion ofAllKinds(NameBuckets buckets) {
    String name = buckets.home().name();
    return new NameDeletion(
        buckets,
        EntryKey.collectionsNamed(name),
        (builder, which) ->
            builder.before().forEachOf(name, (each, _) -> builder.remove(each, which)));
  }

  /**
   * Removes the writes that this node has, and then those that a read at the consistency finds.
   *
   * @param onFetched is called between these steps
   */
  CompletionStage<Void> run(Runnable onFetched) {
    int home = buckets.home().index();
    var edits = new LinkedHashMap<Integer, Consumer<DeltaBuilder>>();
    // The home comes first, because it may have values that the other parts have overwritten.
    IntStream.concat(IntStream.of(home), collections.stream().flatMapToInt(buckets::otherParts))
        .forEach(part -> edits.put(part, builder -> remover.remove(builder, _ -> true)));
    boolean oneBucket = collections.isEmpty();
    CompletionStage<Void> removed =
        buckets.remove(
            oneBucket ? IntStream.of(home) : IntStream.range(0, SpreadLayout.PARTS),
            () -> buckets.write(edits, Optional.empty()),
            () -> (oneBucket ? buckets.fetchHome() : buckets.fetchAll()).thenRun(onFetched),
            remover);
    return oneBucket ? removed : removed.thenCompose(_ -> buckets.confirmRemovals());
  }
}
