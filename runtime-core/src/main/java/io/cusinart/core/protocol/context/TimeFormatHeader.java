package io.cusinart.core.protocol.context;

import java.util.Map;

/**
 * The header without which a worker of release 15 would not write the times of a shared result in
 * UTC. Later workers always do, so that a recomputation yields the same bytes. Neither nested tasks
 * nor propagators see the header. Stateless.
 */
public final class TimeFormatHeader {

  private static final String NAME = "cusinart.utc";

  private TimeFormatHeader() {}

  /** Returns the headers with this one. */
  public static Map<String, String> addTo(Map<String, String> headers) {
    return ContextHeaders.merge(headers, Map.of(NAME, "true"));
  }

  /** Returns the other headers. */
  public static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }
}
