package io.cusinart.core.protocol.context;

import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An actor that may outlive its program. Its tasks name it in a header, which nested tasks inherit
 * and calls do not. The values that these tasks share, and the actors that they spawn, end with it.
 * Immutable.
 *
 * @param worker the incarnation of the actor's worker
 */
public record Keeper(UUID actor, long worker) {
  private static final String HEADER = "cusinart.keeper";

  /** Returns the keeper of a task with these headers, if it has one. */
  public static Optional<Keeper> in(Map<String, String> headers) {
    String text = headers.get(HEADER);
    int at = text == null ? -1 : text.indexOf('@');
    if (text == null || at < 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Keeper(
              UUID.fromString(text.substring(0, at)), Long.parseLong(text.substring(at + 1))));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the headers with this keeper, or without any for null. */
  public static Map<String, String> replaceIn(
      Map<String, String> headers, @Nullable Keeper keeper) {
    return keeper == null
        ? ContextHeaders.remove(headers, HEADER)
        : ContextHeaders.merge(headers, Map.of(HEADER, keeper.actor + "@" + keeper.worker));
  }
}
