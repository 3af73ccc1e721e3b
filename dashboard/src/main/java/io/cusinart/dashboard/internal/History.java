package io.cusinart.dashboard.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The latest entries of a sequence, which readers follow by their numbers. Not thread-safe. */
final class History<T> {
  private final int capacity;
  private final Deque<T> entries = new ArrayDeque<>();
  private long last;

  History(int capacity) {
    this.capacity = capacity;
  }

  /** Adds an entry, and returns the one that it has displaced. */
  Optional<T> add(T entry) {
    entries.addLast(entry);
    last++;
    return entries.size() > capacity ? Optional.of(entries.removeFirst()) : Optional.empty();
  }

  /** Returns the number of the latest entry; the first one has the number 1. */
  long last() {
    return last;
  }

  /** Returns the entries that are kept and have a greater number, the oldest first. */
  List<T> after(long number) {
    return newestFirst().limit(last - Math.clamp(number, 0, last)).toList().reversed();
  }

  Stream<T> newestFirst() {
    return entries.reversed().stream();
  }
}
