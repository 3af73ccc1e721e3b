package io.cusinart.sharding.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The reads of a task that pages through a shard, which outlast a failover. Stateless. */
public final class PageReads {

  /** Covers an election on a busy machine, and the start of a service on demand. */
  private static final Duration RETRY_PERIOD = Duration.ofMinutes(1);

  private static final Duration PAUSE = Duration.ofMillis(200);

  private PageReads() {}

  /** Returns the result of a read, which is repeated while its shard is unavailable. Blocks. */
  public static <T> T await(Supplier<CompletionStage<T>> read) {
    // The last attempt throws its failure.
    return Polling.until(RETRY_PERIOD, PAUSE, () -> tryRead(read))
        .orElseGet(() -> Stages.join(read.get()));
  }

  private static <T> Optional<T> tryRead(Supplier<CompletionStage<T>> read) {
    try {
      return Optional.of(Stages.join(read.get()));
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate _) {
      return Optional.empty();
    }
  }
}
