package io.cusinart.core.protocol.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;

/** The rules for the headers that carry the context of a task. Stateless. */
public final class ContextHeaders {

  /** The limit for the names and values of a task's headers together, in UTF-8. */
  public static final int MAX_BYTES = 8 * 1_024;

  private ContextHeaders() {}

  /** Returns the size of the names and values in UTF-8. */
  public static int sizeOf(Map<String, String> headers) {
    int bytes = 0;
    for (Map.Entry<String, String> each : headers.entrySet()) {
      bytes += each.getKey().getBytes(UTF_8).length + each.getValue().getBytes(UTF_8).length;
    }
    return bytes;
  }

  /** Returns the headers without the one of this name. */
  static Map<String, String> remove(Map<String, String> headers, String name) {
    if (!headers.containsKey(name)) {
      return headers;
    }
    if (headers.size() == 1) {
      return Map.of();
    }
    var others = new HashMap<>(headers);
    others.remove(name);
    return Map.copyOf(others);
  }

  /** Returns the headers that nested tasks inherit. */
  public static Map<String, String> inherited(Map<String, String> headers) {
    Map<String, String> others =
        MovedHeader.removeFrom(NamedJobHeader.removeFrom(JobInput.removeFrom(headers)));
    return IsolationHeaders.inherited(
        TimeFormatHeader.removeFrom(IndependenceHeader.removeFrom(ActorHeader.removeFrom(others))));
  }

  /** Returns the headers of the propagators, without those of the runtime. */
  public static Map<String, String> ofPropagators(Map<String, String> headers) {
    Map<String, String> others =
        Keeper.replaceIn(ActorHeader.removeAbove(inherited(headers)), null);
    return IsolationHeaders.removeFrom(
        StateHeader.removeFrom(AncestorKeys.removeFrom(TimedRun.removeFrom(others))));
  }

  /**
   * Returns an unmodifiable map of the headers of both maps, in which the added ones take
   * precedence. A header without a name or value is omitted, since an MDC may contain nulls.
   */
  public static Map<String, String> merge(Map<String, String> present, Map<String, String> added) {
    var merged = new HashMap<>(present);
    added.forEach((name, value) -> {
      if (name != null && value != null) {
        merged.put(name, value);
      }
    });
    return Map.copyOf(merged);
  }
}
