package io.cusinart.core.events.buffer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A limited number of events, in the order of their arrival. Pure; not thread-safe.
 *
 * <p>The latest events are always kept. Of the others, a full buffer drops the oldest routine
 * event. If there is none, it drops the oldest event of the largest group (longest queue drop), so
 * that a recurring failure does not displace a rare one.
 *
 * @param <E> the type of the events
 */
public final class EventBuffer<E> {
  private final int capacity;
  private final int latest;
  private final Function<E, String> groupOf;
  private final List<E> events = new ArrayList<>();

  /**
   * Creates an empty buffer.
   *
   * @param latest the number of events that are always kept; at most the capacity
   * @param groupOf returns one of the {@link EventGroups}; called often
   */
  public EventBuffer(int capacity, int latest, Function<E, String> groupOf) {
    this.capacity = capacity;
    this.latest = latest;
    this.groupOf = groupOf;
  }

  /** Appends an event, and drops another one if the buffer is full. */
  public void add(E event) {
    events.add(event);
    if (events.size() > capacity) {
      List<String> older = events.subList(0, events.size() - latest).stream().map(groupOf).toList();
      int routine = older.indexOf(EventGroups.ROUTINE);
      events.remove(routine >= 0 ? routine : older.indexOf(commonestOf(older)));
    }
  }

  private static String commonestOf(List<String> groups) {
    var sizes = new LinkedHashMap<String, Integer>();
    groups.forEach(each -> sizes.merge(each, 1, Integer::sum));
    return Collections.max(sizes.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  /** Returns a copy of the events, the oldest first. */
  public List<E> toList() {
    return List.copyOf(events);
  }
}
