package io.cusinart.core.protocol.context;

import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The header of a task that works for a spawned actor. Such a task runs in the worker's own JVM,
 * where the object is. Propagators and nested tasks do not see the header. Stateless.
 */
public final class ActorHeader {
  private static final String NAME = "cusinart.actor";
  private static final String CALL = "call";

  /** The header of a task for which an actor may be waiting. Nested tasks inherit it. */
  private static final String ABOVE = "cusinart.actor-above";

  private static final Pattern ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private ActorHeader() {}

  /** Returns the headers of a task that this actor submits. */
  public static Map<String, String> addAbove(Map<String, String> headers, UUID actor) {
    return ContextHeaders.merge(headers, Map.of(ABOVE, actor.toString()));
  }

  /** Tests if an actor has submitted a task, directly or through other tasks. */
  public static boolean isBelowActor(Map<String, String> headers) {
    return headers.containsKey(ABOVE);
  }

  /** Returns the nearest actor above a task, if any. */
  public static @Nullable UUID actorAbove(Map<String, String> headers) {
    String id = headers.get(ABOVE);
    return id != null && ID.matcher(id).matches() ? UUID.fromString(id) : null;
  }

  /** Returns the headers without the actor above. */
  public static Map<String, String> removeAbove(Map<String, String> headers) {
    return ContextHeaders.remove(headers, ABOVE);
  }

  /** Returns the headers of a task that creates an actor, or of one for an existing actor. */
  public static Map<String, String> addTo(Map<String, String> headers, boolean creates) {
    return ContextHeaders.merge(headers, Map.of(NAME, creates ? "spawn" : CALL));
  }

  /** Tests if a task is for an existing actor. A restart neither refuses nor awaits such tasks. */
  public static boolean isCall(Map<String, String> headers) {
    return CALL.equals(headers.get(NAME));
  }

  /** Tests if a task creates an actor, or is for an existing one. */
  public static boolean isIn(Map<String, String> headers) {
    return headers.containsKey(NAME);
  }

  static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }
}
