package io.cusinart.core.services;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A bounded queue of asynchronous jobs for each key. A job starts when the stage of the key's
 * previous job has completed; a key without jobs takes no memory. Thread-safe.
 */
public final class Mailboxes {

  private final Executor threads;
  private final int maxJobs;
  private final int maxJobsPerKey;

  /** The jobs of each key, beginning with the running one. */
  private final Map<String, Queue<Runnable>> queues = new HashMap<>();

  private int jobs;

  /**
   * Creates empty mailboxes.
   *
   * @param threads starts the jobs, never on the calling thread
   */
  public Mailboxes(Executor threads, int maxJobs, int maxJobsPerKey) {
    this.threads = threads;
    this.maxJobs = maxJobs;
    this.maxJobsPerKey = maxJobsPerKey;
  }

  /** Adds a job and returns its result; empty if a limit is reached. */
  public <T> Optional<CompletionStage<T>> offer(String key, Supplier<CompletionStage<T>> job) {
    var turn = new CompletableFuture<Void>();
    CompletionStage<T> result =
        turn.thenCompose(_ -> job.get()).whenComplete((_, _) -> startNext(key));
    return enqueue(key, () -> turn.complete(null)) ? Optional.of(result) : Optional.empty();
  }

  private synchronized boolean enqueue(String key, Runnable start) {
    if (jobs >= maxJobs) {
      return false;
    }
    Queue<Runnable> queue = queues.computeIfAbsent(key, _ -> new ArrayDeque<>());
    if (queue.size() >= maxJobsPerKey) {
      return false;
    }
    jobs++;
    queue.add(start);
    if (queue.size() == 1) {
      threads.execute(start);
    }
    return true;
  }

  private synchronized void startNext(String key) {
    Queue<Runnable> queue = Objects.requireNonNull(queues.get(key));
    queue.remove();
    jobs--;
    if (queue.isEmpty()) {
      queues.remove(key);
    } else {
      threads.execute(queue.element());
    }
  }
}
