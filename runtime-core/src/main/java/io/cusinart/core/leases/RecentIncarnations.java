package io.cusinart.core.leases;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** A set of incarnations that forgets the oldest one when it is full. Not thread-safe. */
final class RecentIncarnations {
  private final int capacity;
  private final SequencedSet<Long> incarnations = new LinkedHashSet<>();

  RecentIncarnations(int capacity) {
    this.capacity = capacity;
  }

  void add(long incarnation) {
    if (incarnations.add(incarnation) && incarnations.size() > capacity) {
      incarnations.removeFirst();
    }
  }

  boolean contains(long incarnation) {
    return incarnations.contains(incarnation);
  }

  List<Long> toList() {
    return List.copyOf(incarnations);
  }
}
