package io.cusinart.state;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EntryKey;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The common part of all handles: reads and writes one name of one kind. Immutable. */
interface HandleContext {

  StateContext state();

  /** Returns the codec for the classes of the handle's creator. */
  ValueCodec values();

  EntryKey key();

  StateKind kind();

  HandleContext withLevel(Consistency newLevel);

  /**
   * Applies a function to the bucket of this name, after fetching it from other nodes as the
   * consistency requires.
   */
  <R> CompletionStage<R> read(Function<Bucket, R> reader);

  /** Runs an update once, and completes when its changes have the required consistency. */
  <R> CompletionStage<R> write(Function<DeltaBuilder, R> update);

  /** Deletes the name. */
  CompletionStage<Boolean> delete();

  /**
   * Publishes the result of a function of the bucket, now and whenever a change to the bucket makes
   * it differ.
   */
  <R> Flow.Publisher<R> changes(Function<Bucket, R> reader);

  default String name() {
    return key().name();
  }

  /** Performs an action for each live entry of this name in the bucket. */
  default void forEach(Bucket bucket, BiConsumer<EntryKey, DotStore> each) {
    long now = state().nowMillis();
    bucket.forEachOf(
        key(),
        (entryKey, store) -> {
          if (store.isLive(now)) {
            each.accept(entryKey, store);
          }
        });
  }

  /** Returns the writes under one key of this name; empty if none are live. */
  default Optional<DotStore> liveEntry(Bucket bucket, EntryKey entryKey) {
    return bucket.get(entryKey).filter(store -> store.isLive(state().nowMillis()));
  }
}
