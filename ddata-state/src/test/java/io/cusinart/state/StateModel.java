package io.cusinart.state;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One node's view of all names, as plain sets of writes and of removals. It has no buckets, dots or
 * hashes. Not thread-safe.
 */
final class StateModel {

  /**
   * A write to an element. Kinds without elements use the element 0.
   *
   * @param time unique among the writes to the element
   */
  record Write(String name, int element, int value, long time, long expires) {}

  private final Set<Write> writes = new HashSet<>();
  private final Set<Write> removed = new HashSet<>();

  void add(Write write) {
    writes.add(write);
  }

  void put(Write write) {
    remove(write.name(), element -> element == write.element());
    add(write);
  }

  void remove(String name, Predicate<Integer> elements) {
    writes.stream()
        .filter(each -> each.name().equals(name) && elements.test(each.element()))
        .forEach(removed::add);
    writes.removeIf(removed::contains);
  }

  void learn(StateModel other) {
    writes.addAll(other.writes);
    removed.addAll(other.removed);
    writes.removeIf(removed::contains);
  }

  /** Returns the live writes of a name, earliest first. */
  Stream<Write> live(String name, long now) {
    return writes.stream()
        .filter(each -> each.name().equals(name) && each.expires() > now)
        .sorted(Comparator.comparingLong(Write::time));
  }

  /** Returns the latest value of each element. */
  Map<Integer, Integer> values(String name, long now) {
    return live(name, now)
        .collect(Collectors.toMap(Write::element, Write::value, (_, later) -> later));
  }
}
