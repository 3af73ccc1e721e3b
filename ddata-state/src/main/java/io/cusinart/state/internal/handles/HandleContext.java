package io.cusinart.state.internal.handles;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.WriteCompletion;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The common part of all handles: reads and writes one name of one kind. Immutable. */
public interface HandleContext {

  StateContext state();

  /** Returns the codec for the classes of the handle's creator. */
  ValueCodec values();

  EntryKey key();

  StateKind kind();

  HandleContext withLevel(Consistency newLevel);

  /** Returns a context whose writes complete by a rule. On a client, its worker decides. */
  HandleContext withCompletion(WriteCompletion newCompletion);

  WriteCompletion completion();

  /** Makes a write of the handle's user; see {@link WriteCompletion#watch}. */
  default <R extends @Nullable Object> CompletionStage<R> watch(
      Supplier<CompletionStage<R>> write) {
    return completion().watch(write);
  }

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

  /** Returns the context for a blocking handle, if it differs from this one. */
  default Optional<HandleContext> forBlockingCalls() {
    return Optional.empty();
  }

  /** Like {@link #write}, for an update that depends on the current value. */
  default <R> CompletionStage<R> update(Function<DeltaBuilder, R> update) {
    return write(update);
  }

  /** Adds to a counter, and returns its new value. */
  default CompletionStage<Long> increment(long by) {
    return write(builder -> {
      long before = Counter.valueIn(this, builder.before());
      Counter.add(this, builder, by);
      return before + by;
    });
  }

  /** Writes the value of a register or flag. */
  CompletionStage<Void> set(EncodedValue value);

  /** Removes the value of a flag. */
  CompletionStage<Void> clear();

  /**
   * Applies a function to the value of a set element or map key, which is empty if it is absent.
   */
  <R> CompletionStage<R> lookup(ElementKey element, Function<Optional<EncodedValue>, R> reader);

  CompletionStage<Void> put(ElementKey element, EncodedValue value);

  CompletionStage<Void> remove(ElementKey element);

  /** Counts the elements of a set or map. */
  CompletionStage<ElementCount> count();

  /** Like {@link #read}, with all buckets of a set or map, by their indexes. */
  <R> CompletionStage<R> readParts(Function<Map<Integer, Bucket>, R> reader);

  /** Like {@link #update}, with all buckets of a set or map. */
  <R> CompletionStage<R> updateParts(Function<Map<Integer, Bucket>, ElementChanges<R>> update);

  /** Like {@link #changes}, with all buckets of a set or map. */
  <R> Flow.Publisher<R> changesOfParts(Function<Map<Integer, Bucket>, R> reader);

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

  /** Returns whether the calls are sent to a worker. */
  default boolean isOnClient() {
    return false;
  }
}
