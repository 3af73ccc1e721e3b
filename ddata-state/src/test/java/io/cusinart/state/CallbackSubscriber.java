package io.cusinart.state;

import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Requests all values, and passes them to a callback. Immutable. */
record CallbackSubscriber<T>(Consumer<T> callback) implements Flow.Subscriber<T> {

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(T value) {
    callback.accept(value);
  }

  @Override
  public void onError(Throwable failure) {
    throw new AssertionError(failure);
  }

  @Override
  public void onComplete() {}
}
