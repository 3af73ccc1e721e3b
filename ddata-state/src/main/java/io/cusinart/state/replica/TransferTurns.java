package io.cusinart.state.replica;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Lets one repair read at a time, so that a bucket is not read from each worker. Thread-safe. */
final class TransferTurns {
  /** Limits the wait for another repair, whose worker may hang. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final Replica replica;
  private final AtomicLong replies = new AtomicLong();
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

  TransferTurns(Replica replica) {
    this.replica = replica;
  }

  void countReply() {
    replies.incrementAndGet();
  }

  /** Returns the number of buckets and parts that have arrived from all workers. */
  long replies() {
    return replies.get();
  }

  /** Starts a transfer when the previous one has ended. */
  synchronized CompletionStage<Void> run(Supplier<CompletionStage<Void>> transfer) {
    last =
        replica
            .deadlines()
            .whenEnded(MAX_WAIT, last)
            .thenComposeAsync(_ -> transfer.get(), replica.executor());
    return last;
  }
}
