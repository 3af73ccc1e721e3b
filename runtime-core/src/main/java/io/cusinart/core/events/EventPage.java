package io.cusinart.core.events;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * A page of an event log. Immutable.
 *
 * @param log identifies the run of the node; another run starts with new sequence numbers
 * @param lost number of requested events that are no longer kept, up to the last one of this page
 * @param events sorted by sequence number; the numbers of lost events are skipped
 */
public record EventPage(String log, long lost, List<Event> events) {

  public EventPage {
    requireNonNull(log, "log");
    events = List.copyOf(requireNonNull(events, "events"));
  }
}
