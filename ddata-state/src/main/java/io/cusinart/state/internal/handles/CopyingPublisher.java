package io.cusinart.state.internal.handles;

import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives subscribers their own copies, so that they cannot change the object with which a {@link
 * LatestPublisher} compares the next value. Thread-safe.
 */
record CopyingPublisher<V>(Flow.Publisher<Snapshot<V>> source) implements Flow.Publisher<V> {

  /** A value that can be decoded again. Equal to the snapshots of equal values. */
  static final class Snapshot<V> {
    private final V value;
    private final Supplier<V> decoder;

    Snapshot(Supplier<V> decoder) {
      this.value = decoder.get();
      this.decoder = decoder;
    }

    private V copy() {
      return ImmutableValues.hasImmutableContent(value) ? value : decoder.get();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Snapshot<?> snapshot && value.equals(snapshot.value);
    }

    @Override
    public int hashCode() {
      return value.hashCode();
    }
  }

  @Override
  public void subscribe(Flow.Subscriber<? super V> subscriber) {
    source.subscribe(new Copier<>(Objects.requireNonNull(subscriber, "subscriber")));
  }

  private record Copier<V>(Flow.Subscriber<? super V> target)
      implements Flow.Subscriber<Snapshot<V>> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      target.onSubscribe(subscription);
    }

    @Override
    public void onNext(Snapshot<V> snapshot) {
      target.onNext(snapshot.copy());
    }

    @Override
    public void onError(Throwable failure) {
      target.onError(failure);
    }

    @Override
    public void onComplete() {
      target.onComplete();
    }
  }
}
