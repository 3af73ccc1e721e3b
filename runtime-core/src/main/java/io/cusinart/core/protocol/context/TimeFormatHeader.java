package io.cusinart.core.protocol.context;

import io.cusinart.core.internal.handles.TimeFormat;
import java.util.Map;

/**
 * The header of a task whose shared result has its times in UTC. The owner decides that once,
 * because a recomputation must yield the same bytes. Neither nested tasks nor propagators see the
 * header. Stateless.
 */
public final class TimeFormatHeader {

  private static final String NAME = "cusinart.utc";

  private TimeFormatHeader() {}

  /** Returns the headers with this one. */
  public static Map<String, String> addTo(Map<String, String> headers) {
    return ContextHeaders.merge(headers, Map.of(NAME, "true"));
  }

  /** Returns the format for the shared result of a task with these headers. */
  public static TimeFormat formatOf(Map<String, String> headers) {
    return headers.containsKey(NAME) ? TimeFormat.UTC : TimeFormat.LOCAL;
  }

  /** Returns the other headers. */
  public static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }
}
