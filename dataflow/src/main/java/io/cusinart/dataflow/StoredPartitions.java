package io.cusinart.dataflow;

import io.cusinart.api.Outcome;
import io.cusinart.api.Parts;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.SharedResult;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The results of a stage, which stay on the workers until this object is closed. Thread-safe. */
final class StoredPartitions implements AutoCloseable {

  private final List<SharedResult<Parts<Object>>> results;
  private volatile Optional<List<Long>> sizes = Optional.empty();

  StoredPartitions(List<SharedResult<Parts<Object>>> results) {
    this.results = List.copyOf(results);
  }

  int count() {
    return results.size();
  }

  /** Returns the results of both objects, which must no longer be used. */
  StoredPartitions followedBy(StoredPartitions later) {
    return new StoredPartitions(Stream.concat(results.stream(), later.results.stream()).toList());
  }

  /** Returns the part with this index of each result. */
  <E> List<Shared<Iterable<E>>> parts(int index) {
    return results.stream().map(each -> each.<E>part(index)).toList();
  }

  /**
   * Returns the encoded size of all results. If a task does not complete, returns {@link
   * Merge#UNKNOWN_BYTES} at once, and leaves the failure to the readers. Blocks.
   */
  double awaitBytes() {
    return awaitBytes(new CompletableFuture<>());
  }

  /** Like {@link #awaitBytes()}, but the size is also unknown when this time has passed. */
  double awaitBytes(Duration limit) {
    var timeout = new CompletableFuture<Double>();
    try {
      return awaitBytes(
          timeout.completeOnTimeout(Merge.UNKNOWN_BYTES, limit.toMillis(), TimeUnit.MILLISECONDS));
    } finally {
      timeout.cancel(false);
    }
  }

  private double awaitBytes(CompletableFuture<Double> failure) {
    var bytes = new ArrayList<CompletionStage<Double>>();
    for (SharedResult<?> each : results) {
      bytes.add(each.task().outcome().thenApply(outcome -> bytesOf(outcome, failure)));
    }
    // A stage that is derived from a task's lets a waiting parent give up its thread.
    return bytes.stream()
        .mapToDouble(each -> Stages.join(each.applyToEither(failure, size -> size)))
        .sum();
  }

  /** Returns the encoded size of each result, if all tasks have completed. */
  Optional<List<Long>> findSizes() {
    if (sizes.isEmpty()) {
      List<Long> known = completed().map(Outcome.Completed::value).toList();
      sizes = Optional.of(known).filter(_ -> known.size() == results.size());
    }
    return sizes;
  }

  /** Like {@link #findSizes}, when all tasks have completed or one has failed. Blocks. */
  Optional<List<Long>> awaitSizes() {
    if (findSizes().isEmpty()) {
      var _ = awaitBytes();
    }
    return findSizes();
  }

  /** Passes on the sum of the run times of the tasks, if and when all of them complete. */
  void onRunTime(Consumer<Duration> action) {
    var open = new AtomicInteger(results.size());
    var nanos = new AtomicLong();
    for (SharedResult<?> each : results) {
      var _ =
          each.task()
              .outcome()
              .thenAccept(outcome -> {
                outcome.receipt().attempts().forEach(run -> nanos.addAndGet(run.ran().toNanos()));
                if (outcome instanceof Outcome.Completed && open.decrementAndGet() == 0) {
                  action.accept(Duration.ofNanos(nanos.get()));
                }
              });
    }
  }

  private Stream<Outcome.Completed<Long>> completed() {
    return results.stream()
        .map(each -> each.task().outcome().toCompletableFuture())
        .filter(CompletableFuture::isDone)
        .mapMulti((outcome, next) -> {
          if (outcome.join() instanceof Outcome.Completed<Long> completed) {
            next.accept(completed);
          }
        });
  }

  private static double bytesOf(Outcome<Long> outcome, CompletableFuture<Double> failure) {
    if (outcome instanceof Outcome.Completed<Long> completed) {
      return completed.value();
    }
    failure.complete(Merge.UNKNOWN_BYTES);
    return Merge.UNKNOWN_BYTES;
  }

  /** Returns the first part of each result, in this many groups of consecutive ones. */
  List<PartitionReaders.Fetched<Object, Object, Object>> inGroups(int count) {
    List<Shared<Iterable<Map.Entry<Object, Object>>>> parts = parts(0);
    var groups = new ArrayList<PartitionReaders.Fetched<Object, Object, Object>>();
    int from = 0;
    for (int size : Layout.of(parts.size()).withMaxPacks(count).packs()) {
      groups.add(
          new PartitionReaders.Fetched<>(List.copyOf(parts.subList(from, from + size)), List.of()));
      from += size;
    }
    return groups;
  }

  /**
   * Returns the elements for reading them once. Each result is released when it has been read, and
   * all are released when the stream is closed or a task fails.
   */
  <E> Stream<E> drain() {
    var elements = new Drain<E>();
    results.forEach(each -> elements.watch(each.task()));
    return PartIterator.stream(elements).onClose(this::cancel);
  }

  @Override
  public void close() {
    // The last tasks first, or they would start on the threads that the first ones have freed.
    results.reversed().forEach(SharedResult::close);
  }

  /** Closing alone would not stop a task for whose result a reader is waiting. */
  private void cancel() {
    close();
    results.forEach(each -> each.task().cancel());
  }

  private final class Drain<E> implements Iterator<E> {
    private final Iterator<E> elements =
        new PartIterator<E>(parts(0), index -> results.get(index).close());
    private final AtomicReference<@Nullable TaskHandle<Long>> firstFailed = new AtomicReference<>();

    void watch(TaskHandle<Long> task) {
      var _ =
          task.outcome()
              .thenAccept(outcome -> {
                if (!(outcome instanceof Outcome.Completed)
                    && firstFailed.compareAndSet(null, task)) {
                  cancel();
                }
              });
    }

    @Override
    public boolean hasNext() {
      boolean more = read(elements::hasNext);
      if (!more) {
        cancel();
      }
      return more;
    }

    @Override
    public E next() {
      return read(elements::next);
    }

    /** Throws the first failure, rather than the cancellations that it has caused. */
    private <R> R read(Supplier<R> operation) {
      try {
        return operation.get();
      } catch (RuntimeFailure | CancellationException failure) {
        TaskHandle<Long> cause = firstFailed.get();
        cancel();
        if (cause != null) {
          cause.join();
        }
        throw failure;
      }
    }
  }
}
