package io.cusinart.api;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** A subscriber that collects the results of a {@code map} up to its first failure. Used once. */
final class ResultCollector<O> implements Flow.Subscriber<Outcome<O>> {

  private record Result<O>(long sequence, O value) {}

  private final List<Result<O>> results = new ArrayList<>();
  private final CompletableFuture<Optional<Outcome<O>>> firstFailure = new CompletableFuture<>();

  private ResultCollector() {}

  /** Returns the results in the order of their tasks. Blocks. */
  static <O> List<O> collect(Flow.Publisher<Outcome<O>> outcomes) {
    var collector = new ResultCollector<O>();
    try {
      outcomes.subscribe(collector);
      Stages.join(collector.firstFailure).ifPresent(Outcome::orThrow);
    } finally {
      collector.firstFailure.cancel(false);
    }
    return collector.results.stream()
        .sorted(Comparator.comparingLong(Result::sequence))
        .map(Result::value)
        .toList();
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    var _ = firstFailure.whenComplete((_, _) -> subscription.cancel());
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(Outcome<O> outcome) {
    if (outcome instanceof Outcome.Completed<O>(O value, Receipt receipt)) {
      results.add(new Result<>(receipt.task().sequence(), value));
    } else {
      firstFailure.complete(Optional.of(outcome));
    }
  }

  @Override
  public void onError(Throwable failure) {
    firstFailure.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    firstFailure.complete(Optional.empty());
  }
}
