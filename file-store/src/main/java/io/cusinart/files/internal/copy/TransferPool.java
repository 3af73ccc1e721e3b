package io.cusinart.files.internal.copy;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * Runs the transfers of one copy concurrently. A problem of one file does not stop the others, but
 * a store that stays unavailable does. Used once.
 */
public final class TransferPool {

  /** A small file mostly waits for round trips and for the disks of the nodes. */
  private static final int THREADS_FOR_SMALL_FILES = 32;

  /** A large file has several blocks in flight, so a few of them fill the network. */
  private static final int THREADS_FOR_LARGE_FILES = 3;

  /** While one batch waits for the directory, others keep the disks busy. */
  private static final int THREADS_FOR_BATCHES = 4;

  private static final int MAX_BATCH_FILES = 128;
  private static final long MAX_BATCHED_BYTES = 64 << 10;
  private static final long MAX_SMALL_BYTES = 1 << 20;
  private static final int MAX_ATTEMPTS = 4;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

  private interface Step {
    void run() throws IOException;
  }

  private final CopyProgress progress;
  private final Consumer<CopyProgress.Counts> reports;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** Creates a pool that reports the counts every two seconds while it runs. */
  public TransferPool(CopyProgress progress, Consumer<CopyProgress.Counts> reports) {
    this.progress = progress;
    this.reports = reports;
  }

  CopyProgress progress() {
    return progress;
  }

  static boolean isSmall(Transfer transfer) {
    return transfer.size() <= MAX_SMALL_BYTES;
  }

  /**
   * Blocks until each transfer has ended or was reported as a problem.
   *
   * @throws RuntimeFailure if the copy cannot continue
   */
  void run(List<? extends Transfer> transfers) {
    transfers.forEach(each -> progress.expectFile(each.size()));
    runWorkers(workersFor(transfers));
  }

  /** Like {@link #run(List)}, but copies tiny files in batches. */
  <T extends Transfer> void run(List<T> transfers, BatchCopy<T> together) {
    transfers.forEach(each -> progress.expectFile(each.size()));
    List<Runnable> workers =
        workersFor(transfers.stream().filter(each -> each.size() > MAX_BATCHED_BYTES).toList());
    List<List<T>> batches =
        transfers.stream()
            .filter(each -> each.size() <= MAX_BATCHED_BYTES)
            .gather(Gatherers.windowFixed(MAX_BATCH_FILES))
            .toList();
    workers.addAll(workersFor(batches, THREADS_FOR_BATCHES, each -> copyBatch(each, together)));
    runWorkers(workers);
  }

  private List<Runnable> workersFor(List<? extends Transfer> transfers) {
    List<? extends Transfer> large = transfers.stream().filter(each -> !isSmall(each)).toList();
    List<? extends Transfer> small = transfers.stream().filter(TransferPool::isSmall).toList();
    var workers = new ArrayList<Runnable>();
    workers.addAll(workersFor(large, THREADS_FOR_LARGE_FILES, this::copyIfChanged));
    workers.addAll(workersFor(small, THREADS_FOR_SMALL_FILES, this::copyIfChanged));
    return workers;
  }

  /** Returns workers that take the items from one queue. */
  private <T> List<Runnable> workersFor(List<? extends T> items, int threads, Consumer<T> action) {
    Queue<T> queue = new ConcurrentLinkedQueue<>(items);
    Runnable drain =
        () -> {
          for (T next = queue.poll(); next != null && !isStopped(); next = queue.poll()) {
            action.accept(next);
          }
        };
    return Collections.nCopies(Math.min(threads, items.size()), drain);
  }

  private void runWorkers(List<Runnable> actions) {
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().name("copy-", 1).factory())) {
      var workers = new ArrayList<CompletableFuture<?>>();
      actions.forEach(each -> workers.add(CompletableFuture.runAsync(each, threads)));
      try {
        await(allOrFirstFailure(workers));
      } finally {
        stopped.countDown();
        var _ = threads.shutdownNow();
      }
    }
  }

  private static CompletableFuture<Void> allOrFirstFailure(List<CompletableFuture<?>> workers) {
    var all = CompletableFuture.allOf(workers.toArray(CompletableFuture<?>[]::new));
    for (CompletableFuture<?> each : workers) {
      var _ =
          each.exceptionally(failed -> {
            all.completeExceptionally(failed);
            return null;
          });
    }
    return all;
  }

  private void await(CompletableFuture<Void> end) {
    while (true) {
      try {
        end.get(REPORT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException _) {
        reports.accept(progress.counts());
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof RuntimeException cause
            ? cause
            : new IllegalStateException(failed.getCause());
      } catch (InterruptedException _) {
        throw interrupted();
      }
    }
  }

  private <T extends Transfer> void copyBatch(List<T> batch, BatchCopy<T> together) {
    var changed = new LinkedHashSet<T>();
    for (T each : batch) {
      reportProblems(
          each,
          () -> {
            if (!skipIfUnchanged(each)) {
              changed.add(each);
            }
          });
    }
    for (T copied : changed.isEmpty() ? List.<T>of() : together.copy(List.copyOf(changed))) {
      changed.remove(copied);
      progress.new Attempt().addCopied(copied.size());
      progress.countCopied();
    }
    changed.forEach(each -> reportProblems(each, () -> copyWithRetries(each)));
  }

  private void copyIfChanged(Transfer transfer) {
    reportProblems(
        transfer,
        () -> {
          if (!skipIfUnchanged(transfer)) {
            copyWithRetries(transfer);
          }
        });
  }

  private boolean skipIfUnchanged(Transfer transfer) throws IOException {
    CopyProgress.Attempt comparison = progress.new Attempt();
    boolean unchanged = transfer.isUnchanged(comparison::addKept);
    comparison.discard();
    if (unchanged) {
      progress.countUnchanged(transfer.size());
    }
    return unchanged;
  }

  private void reportProblems(Transfer transfer, Step step) {
    try {
      step.run();
    } catch (IOException failed) {
      // Stopping interrupts the other threads, which closes their files.
      if (!isStopped()) {
        progress.reportProblem(transfer.name(), transfer.explain(failed));
      }
    } catch (RuntimeFailure.Invalid | RuntimeFailure.Corrupt refused) {
      progress.reportProblem(transfer.name(), String.valueOf(refused.getMessage()));
    }
  }

  /** Outlasts the failure of one node. */
  private void copyWithRetries(Transfer transfer) throws IOException {
    for (int number = 1; !isStopped(); number++) {
      CopyProgress.Attempt attempt = progress.new Attempt();
      try {
        transfer.copy(attempt);
        progress.countCopied();
        return;
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failed) {
        if (number == MAX_ATTEMPTS) {
          throw failed;
        }
        attempt.discard();
        awaitStop(RETRY_DELAY.multipliedBy(number));
      }
    }
  }

  private boolean isStopped() {
    return stopped.getCount() == 0;
  }

  private void awaitStop(Duration timeout) {
    try {
      var _ = stopped.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  private static CancellationException interrupted() {
    Thread.currentThread().interrupt();
    return new CancellationException("the copy was interrupted");
  }
}
