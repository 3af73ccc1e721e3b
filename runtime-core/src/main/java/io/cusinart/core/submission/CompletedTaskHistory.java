package io.cusinart.core.submission;

import io.cusinart.api.TaskId;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The most recently completed tasks, without their inputs and results. Thread-safe. A trace is
 * built only when an operator asks for it.
 */
final class CompletedTaskHistory {

  /** Number of tasks that are kept, which take little memory compared with the pending tasks. */
  static final int CAPACITY = 1_000;

  /**
   * A completed task, or a batch whose elements have the {@code outcomes} consecutive ids from
   * {@code first} on.
   */
  record CompletedTask(TaskId first, int outcomes, Supplier<TaskTrace> trace) {
    boolean contains(TaskId task) {
      return covers(first, outcomes, task);
    }
  }

  private final AtomicReferenceArray<@Nullable CompletedTask> ring =
      new AtomicReferenceArray<>(CAPACITY);
  private final AtomicInteger next = new AtomicInteger();

  /** Adds a task in place of the oldest. */
  void add(CompletedTask completed) {
    ring.set(Math.floorMod(next.getAndIncrement(), CAPACITY), completed);
  }

  Optional<TaskTrace> find(TaskId task) {
    for (int i = 0; i < CAPACITY; i++) {
      CompletedTask completed = ring.get(i);
      if (completed != null && completed.contains(task)) {
        return Optional.of(completed.trace().get());
      }
    }
    return Optional.empty();
  }

  /** Returns all tasks, the newest first. */
  Stream<CompletedTask> newestFirst() {
    int end = next.get();
    return IntStream.rangeClosed(1, CAPACITY)
        .mapToObj(age -> Optional.ofNullable(ring.get(Math.floorMod(end - age, CAPACITY))))
        .flatMap(Optional::stream);
  }

  /**
   * Returns whether the id is one of the {@code outcomes} consecutive ids from {@code first} on.
   */
  static boolean covers(TaskId first, int outcomes, TaskId task) {
    long offset = task.sequence() - first.sequence();
    return task.submitter() == first.submitter() && offset >= 0 && offset < outcomes;
  }
}
