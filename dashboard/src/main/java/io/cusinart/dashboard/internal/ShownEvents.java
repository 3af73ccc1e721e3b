package io.cusinart.dashboard.internal;

import io.cusinart.core.events.Event;
import io.cusinart.core.events.buffer.EventBuffer;
import io.cusinart.core.events.buffer.EventGroups;
import java.util.stream.Stream;

/** The events of one node's log that the dashboard shows. Not thread-safe. */
final class ShownEvents {
  private static final int MAX_EVENTS = 200;
  private static final int LATEST_EVENTS = 100;

  private record Entry(Event event, String group) {}

  private final EventBuffer<Entry> entries =
      new EventBuffer<>(MAX_EVENTS, LATEST_EVENTS, Entry::group);

  void add(Event event, boolean ofClient) {
    entries.add(new Entry(event, EventGroups.of(event.kind(), event.text(), ofClient)));
  }

  Stream<Event> newestFirst() {
    return entries.toList().reversed().stream().map(Entry::event);
  }
}
