package io.cusinart.core.protocol.context;

import io.cusinart.api.TaskId;
import java.util.Map;

/**
 * The header of an attempt that repeats nothing, although it is not the first one: workers have
 * refused or given back all earlier ones before they started. Neither nested tasks nor propagators
 * see the header. Stateless.
 */
public final class MovedHeader {

  private static final String NAME = "cusinart.moved";

  private MovedHeader() {}

  /** Returns the headers with this one. */
  public static Map<String, String> addTo(Map<String, String> headers, TaskId task) {
    return ContextHeaders.merge(headers, Map.of(NAME, task.toString()));
  }

  /** Tests if the header is about this task. A worker of release 15 passes it to nested ones. */
  public static boolean isIn(Map<String, String> headers, TaskId task) {
    String moved = headers.get(NAME);
    return moved != null && moved.equals(task.toString());
  }

  static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }
}
