package io.cusinart.core.events.buffer;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Divides events into the groups that compete for room in an {@link EventBuffer}. It goes by kind
 * and text, so that it also applies to the events that another node has sent. Pure.
 *
 * <p>Routine events are clients that join and leave, builds that are loaded and unloaded, and
 * programs that start and finish.
 */
public final class EventGroups {

  /** The group of the events that each successful run of a program causes. */
  public static final String ROUTINE = "";

  private static final Set<String> ROUTINE_OF_CLIENTS =
      Set.of("joined", "back", "up", "draining", "left");
  private static final Pattern ROUTINE_OF_BUILDS =
      Pattern.compile("the build \\S+ (of .* was loaded|was unloaded.*)");
  private static final Pattern ROUTINE_OF_PROGRAMS =
      Pattern.compile("\\S+ of [^:]*: (running|finished).*");

  private EventGroups() {}

  /**
   * Returns the group of an event.
   *
   * @param client whether the event reports a change in the membership of a client
   */
  public static String of(String kind, String text, boolean client) {
    if (client) {
      return ROUTINE_OF_CLIENTS.contains(kind) ? ROUTINE : "client " + kind;
    }
    return switch (kind) {
      case "code" -> ROUTINE_OF_BUILDS.matcher(text).matches() ? ROUTINE : kind;
      case "program" -> ROUTINE_OF_PROGRAMS.matcher(text).matches() ? ROUTINE : kind;
      // These texts begin with the name of the health check.
      case "warning", "not-ready", "well-again" -> kind + " " + text.split(" ", 2)[0];
      default -> kind;
    };
  }
}
