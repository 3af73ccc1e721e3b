package io.cusinart.core.protocol.context;

import java.util.Map;

/**
 * The header of a batch whose elements must run as if each were a task of its own. Neither nested
 * tasks nor propagators see it. Stateless.
 */
public final class IndependenceHeader {

  private static final String NAME = "cusinart.independent";

  private IndependenceHeader() {}

  /** Returns the headers with this one. */
  public static Map<String, String> addTo(Map<String, String> headers) {
    return ContextHeaders.merge(headers, Map.of(NAME, "true"));
  }

  /** Returns whether the headers contain this one. */
  public static boolean isIn(Map<String, String> headers) {
    return headers.containsKey(NAME);
  }

  /** Returns the other headers. */
  public static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }
}
