package io.cusinart.state.internal.handles;

import io.cusinart.api.state.Replicated;
import io.cusinart.state.crdt.Bucket;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * The base class of the handles whose value is in one bucket. Thread-safe.
 *
 * @param <V> the value as read by users
 */
public abstract class BucketHandle<V> implements Replicated<V> {

  public final HandleContext context;

  BucketHandle(HandleContext context) {
    this.context = context;
  }

  /** Returns the value that the bucket has. */
  abstract V value(Bucket bucket);

  @Override
  public final String name() {
    return context.name();
  }

  @Override
  public CompletionStage<V> get() {
    return context.read(this::value);
  }

  @Override
  public final Flow.Publisher<V> changes() {
    return new CopyingPublisher<>(
        context.changes(bucket -> new CopyingPublisher.Snapshot<>(() -> value(bucket))));
  }

  @Override
  public final CompletionStage<Void> delete() {
    return context.watch(() -> context.delete().thenAccept(_ -> {}));
  }
}
