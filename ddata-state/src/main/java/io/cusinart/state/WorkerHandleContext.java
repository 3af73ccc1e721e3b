package io.cusinart.state;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.replica.Replica;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Function;

/**
 * The context of a handle on a worker: reads and writes the node's replica, with the checks that
 * apply to every call. Immutable.
 */
record WorkerHandleContext(
    WorkerState state,
    ValueCodec values,
    EntryKey key,
    StateKind kind,
    StateOptions options,
    Consistency level)
    implements HandleContext {

  /** Maximum encoded size of a bucket. Two of this size fit into one frame between nodes. */
  static final int MAX_BUCKET_BYTES = 128 * 1_024;

  @Override
  public WorkerHandleContext withLevel(Consistency newLevel) {
    return new WorkerHandleContext(state, values, key, kind, options, newLevel);
  }

  Replica.Location location() {
    return new Replica.Location(name(), options.durable());
  }

  @Override
  public <R> CompletionStage<R> read(Function<Bucket, R> reader) {
    return state.replica().whenOpened(name(), () -> readNow(reader));
  }

  private <R> CompletionStage<R> readNow(Function<Bucket, R> reader) {
    if (level instanceof Consistency.Local) {
      return readLocally(reader);
    }
    Optional<RuntimeFailure> rejection = usageConflict();
    return rejection.isPresent()
        ? CompletableFuture.failedStage(rejection.get())
        : state.replica().fetch(location(), level).thenCompose(_ -> readLocally(reader));
  }

  private <R> CompletionStage<R> readLocally(Function<Bucket, R> reader) {
    Optional<RuntimeFailure> rejection = usageConflict();
    if (rejection.isPresent()) {
      return CompletableFuture.failedStage(rejection.get());
    }
    mergeFromMemory();
    return CompletableFuture.completedStage(reader.apply(bucket()));
  }

  /**
   * Includes values that other nodes wrote in memory before they learned that the name is durable.
   */
  private void mergeFromMemory() {
    if (options.durable()) {
      state.replica().mergeFromMemory(key);
    }
  }

  private Bucket bucket() {
    return state.replica().bucketOf(name(), options.durable());
  }

  /**
   * Runs an update. Exceptions thrown by {@code update} reach the caller directly, except runtime
   * failures, which fail the stage.
   */
  @Override
  public <R> CompletionStage<R> write(Function<DeltaBuilder, R> update) {
    return state.replica().whenOpened(name(), () -> writeNow(update));
  }

  private <R> CompletionStage<R> writeNow(Function<DeltaBuilder, R> update) {
    mergeFromMemory();
    boolean timed = StateKindCodes.needsClock(kind) || options.timeToLive().isPresent();
    return write(
        usageConflict().or(() -> timed ? state.clockRejection() : Optional.empty()),
        builder -> {
          R result = update.apply(builder);
          builder.declareIfEmptied(key);
          state.countUpdate();
          return result;
        });
  }

  /**
   * Deletes the name. If two nodes have created the name with different kinds concurrently, the
   * name has both, and deleting one of them resolves the conflict.
   */
  @Override
  public CompletionStage<Boolean> delete() {
    return state.replica().whenOpened(name(), this::deleteNow);
  }

  private CompletionStage<Boolean> deleteNow() {
    mergeFromMemory();
    CompletionStage<Boolean> deleted = write(missingStore(), this::deleteAll);
    var inMemory = new WorkerHandleContext(state, values, key, kind, StateOptions.DEFAULT, level);
    // The entries in memory must be deleted too, or else the name would still be in use.
    return options.durable() && inMemory.bucket().kindOf(name(), state.nowMillis()) != 0
        ? deleted.thenCombine(inMemory.write(Optional.empty(), this::deleteAll), (done, _) -> done)
        : deleted;
  }

  private boolean deleteAll(DeltaBuilder builder) {
    builder.before().forEachOf(key, (each, _) -> builder.remove(each));
    builder.undeclare(key);
    return true;
  }

  private <R> CompletionStage<R> write(
      Optional<RuntimeFailure> rejection, Function<DeltaBuilder, R> update) {
    if (rejection.isPresent()) {
      return CompletableFuture.failedStage(rejection.get());
    }
    try {
      return state
          .replica()
          .update(location(), level, options.timeToLive(), update, this::checkSize);
    } catch (RuntimeFailure failure) {
      return CompletableFuture.failedStage(failure);
    }
  }

  private void checkSize(Bucket next) {
    state
        .memory()
        .refusal(name(), next.memoryBytes() - bucket().memoryBytes())
        .ifPresent(full -> {
          throw full;
        });
    if (next.bytes() > MAX_BUCKET_BYTES) {
      throw new RuntimeFailure.Invalid(
          "with this change to [%s], the names that share its bucket would take %d bytes, more than %d; %s"
              .formatted(name(), next.bytes(), MAX_BUCKET_BYTES, cure(next)));
    }
  }

  private static String cure(Bucket full) {
    return full.largestName()
        .map(largest ->
            String.format(
                Locale.ROOT,
                "spread the content of [%s], which takes %d of them, over several names, or delete some of it",
                largest.getKey(),
                largest.getValue()))
        .orElse("delete some names");
  }

  private Optional<RuntimeFailure> missingStore() {
    return options.durable() && state.settings().store().isEmpty()
        ? Optional.of(
            new RuntimeFailure.Invalid(
                "[%s] cannot be durable: this node has no data directory; give it one (--data, or cusinart.node.data)"
                    .formatted(name())))
        : Optional.empty();
  }

  /**
   * Returns a failure if the name already exists with another kind or durability, or if it is to be
   * durable and this node has no data directory. Empty if the call may proceed.
   */
  private Optional<RuntimeFailure> usageConflict() {
    return missingStore().or(this::kindConflict);
  }

  private Optional<RuntimeFailure> kindConflict() {
    return state
        .usageOf(name())
        .filter(usage -> usage.kind() != key.kind() || usage.durable() != options.durable())
        .map(usage ->
            usage.kind() == key.kind()
                ? usage.durable() ? "durable" : "in memory only"
                : "of the kind "
                    + StateKindCodes.of(usage.kind())
                        .map(StateKind::word)
                        .orElse("that only a newer version supports"))
        .map(actual ->
            new RuntimeFailure.Invalid(
                "[%s] is %s; use it or delete it as such, or choose another name"
                    .formatted(name(), actual)));
  }

  @Override
  public <R> Flow.Publisher<R> changes(Function<Bucket, R> reader) {
    return new LatestPublisher<>(
        listener -> state.replica().listen(location(), listener),
        () -> reader.apply(bucket()),
        state.replica().opened(name()));
  }
}
