package io.cusinart.core.protocol.context;

import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The headers of a task that runs in a child JVM. Propagators do not see them. Stateless. */
public final class IsolationHeaders {
  private static final String PROGRAM = "cusinart.isolated-program";
  private static final String TASK = "cusinart.isolated";
  private static final String SUSPECTED = "cusinart.suspected";

  /** The reason why a submitter asks for a child JVM although the program has not. */
  public enum Suspected {
    /** Inputs of its computation crash the JVM. */
    ALL,
    /** Like {@link #ALL}, for a task that must not start twice. */
    ONCE,
    /** Two workers have died with the task, so it runs in a child or not at all. */
    REQUIRED;

    /** Returns the reason in these headers; null if they have none that this release knows. */
    public static @Nullable Suspected in(Map<String, String> headers) {
      String name = headers.get(SUSPECTED);
      return Stream.of(values()).filter(each -> each.name().equals(name)).findAny().orElse(null);
    }

    /** Returns the headers with this reason. */
    public Map<String, String> addTo(Map<String, String> headers) {
      return ContextHeaders.merge(headers, Map.of(SUSPECTED, name()));
    }
  }

  /** The headers of a program whose tasks are all isolated, including nested ones. */
  public static final Map<String, String> OF_PROGRAM = Map.of(PROGRAM, "true");

  private IsolationHeaders() {}

  /** Returns the headers of an isolated task that declares this memory; 0 for none. */
  public static Map<String, String> addTo(Map<String, String> headers, long memoryBytes) {
    return ContextHeaders.merge(headers, Map.of(TASK, Long.toString(memoryBytes)));
  }

  /** Tests if a task with these headers is isolated. */
  public static boolean isIn(Map<String, String> headers) {
    return (headers.containsKey(TASK) || headers.containsKey(PROGRAM))
        && !ActorHeader.isIn(headers);
  }

  /** Tests if a task is isolated or suspected, so that a worker looks for a child JVM. */
  public static boolean seeksChild(Map<String, String> headers) {
    return isIn(headers) || (headers.containsKey(SUSPECTED) && Suspected.in(headers) != null);
  }

  /** Tests if the submitter may choose the JVM of a task, which it may not for that of an actor. */
  public static boolean maySuspect(Map<String, String> headers) {
    return !isIn(headers) && !ActorHeader.isIn(headers);
  }

  /** Returns the memory that an isolated task declares; 0 for none. */
  public static long memoryBytesOf(Map<String, String> headers) {
    String bytes = headers.getOrDefault(TASK, "0");
    return bytes.matches("[0-9]{1,15}") ? Long.parseLong(bytes) : 1L << 50;
  }

  static Map<String, String> inherited(Map<String, String> headers) {
    return ContextHeaders.remove(ContextHeaders.remove(headers, TASK), SUSPECTED);
  }

  static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(inherited(headers), PROGRAM);
  }
}
