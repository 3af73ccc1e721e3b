package io.cusinart.core.engine;

import io.cusinart.api.InputOutcome;
import io.cusinart.api.Outcome;
import io.cusinart.api.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Collects the results of a {@code mapAll} in the order of the inputs, up to the first failure.
 *
 * @param <O> a result
 */
final class OrderedResults<O> implements Flow.Subscriber<OrderedResults.Indexed<O>> {
  /** The outcome of the input with this index. */
  record Indexed<O>(long index, Outcome<O> outcome) {}

  private final List<@Nullable O> results = new ArrayList<>();
  private final CompletableFuture<Optional<Indexed<O>>> firstFailure = new TaskFuture<>();

  /** Waits for all results, or throws the first failure with the index of its input. Blocks. */
  @SuppressWarnings("NullAway") // Every placeholder has been replaced when the job completes.
  List<O> await() {
    try {
      Stages.join(firstFailure)
          .ifPresent(
              failure -> new InputOutcome<>(failure.index(), "", failure.outcome()).orThrow());
      return results.stream().toList();
    } finally {
      firstFailure.cancel(false);
    }
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    var _ = firstFailure.whenComplete((_, _) -> subscription.cancel());
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(Indexed<O> next) {
    if (next.outcome() instanceof Outcome.Completed<O>(O value, _)) {
      while (results.size() <= next.index()) {
        results.add(null);
      }
      results.set((int) next.index(), value);
    } else {
      // Frees the heap before the caller continues, in case the results have filled it.
      results.clear();
      firstFailure.complete(Optional.of(next));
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
