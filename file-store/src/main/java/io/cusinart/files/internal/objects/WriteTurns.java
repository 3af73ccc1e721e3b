package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the ranged writes of this node commit one after another for each object, since only one of
 * the commits that are based on the same version can succeed. Thread-safe.
 */
final class WriteTurns {

  /** The threads that write one object. */
  private static final class Writers {
    final ReentrantLock turn = new ReentrantLock(/* fair= */ true);
    final AtomicLong commits = new AtomicLong();

    /** Changed only by the functions that the map runs for this object. */
    int count;
  }

  private final Map<List<String>, Writers> objects = new ConcurrentHashMap<>();
  private final Duration patience;

  /** Creates turns for which a thread waits until none of those before it succeeds in this time. */
  WriteTurns(Duration patience) {
    this.patience = patience;
  }

  /** Runs a commit after those that were given before it for the same object. Blocks. */
  <T> T run(String bucket, String key, Supplier<T> commit) {
    List<String> name = List.of(bucket, key);
    Writers writers = objects.compute(name, (_, found) -> enter(found));
    try {
      awaitTurn(writers, key);
      try {
        T result = commit.get();
        writers.commits.incrementAndGet();
        return result;
      } finally {
        writers.turn.unlock();
      }
    } finally {
      objects.computeIfPresent(name, (_, found) -> --found.count == 0 ? null : found);
    }
  }

  private static Writers enter(@Nullable Writers found) {
    Writers writers = found == null ? new Writers() : found;
    writers.count++;
    return writers;
  }

  private void awaitTurn(Writers writers, String key) {
    try {
      long before;
      do {
        before = writers.commits.get();
        if (writers.turn.tryLock(patience.toNanos(), TimeUnit.NANOSECONDS)) {
          return;
        }
      } while (writers.commits.get() > before);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the waiting thread was interrupted");
    }
    throw new RuntimeFailure.Unavailable(
        "no earlier write to [%s] has succeeded for %s s, and nothing was written; try again"
            .formatted(key, patience.toSeconds()),
        Duration.ofSeconds(1));
  }
}
