package io.cusinart.core.protocol.context;

import java.util.Map;

/**
 * The header with the writes to replicated state that a task must see. Nested tasks inherit it, and
 * propagators do not see it. Stateless.
 */
public final class StateHeader {

  private static final String NAME = "cusinart.state";

  private StateHeader() {}

  /** Returns the headers with further writes. */
  public static Map<String, String> add(Map<String, String> headers, StateToken writes) {
    Map<String, String> header = Map.of(NAME, read(headers).merge(writes).toText());
    return headers.isEmpty() ? header : ContextHeaders.merge(headers, header);
  }

  /** Returns the writes in the headers. */
  public static StateToken read(Map<String, String> headers) {
    String text = headers.get(NAME);
    return text == null ? StateToken.NONE : StateToken.fromText(text);
  }

  /** Returns the other headers. */
  static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }
}
