package io.cusinart.core.events;

import static java.util.Objects.requireNonNull;

/** An event with the group that decides how long it is kept. Immutable. */
record GroupedEvent(Event event, String group) {

  GroupedEvent {
    requireNonNull(event, "event");
    requireNonNull(group, "group");
  }
}
