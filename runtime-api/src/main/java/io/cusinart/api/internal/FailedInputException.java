package io.cusinart.api.internal;

import java.util.Optional;

/**
 * The place in a task's input at which another exception was thrown. It is never thrown, but added
 * to that exception as a suppressed one, so that the exception keeps its class. The worker appends
 * the place to the message that it reports. Immutable.
 */
public final class FailedInputException extends Exception {

  private static final long serialVersionUID = 1L;

  private FailedInputException(String place) {
    super(place, null, false, false);
  }

  /** Adds a place, such as {@code at line 3 of [b/k]}, to an exception. */
  public static void addTo(Throwable thrown, String place) {
    thrown.addSuppressed(new FailedInputException(place));
  }

  /** Returns the place that was added last, since a program may throw one instance repeatedly. */
  public static Optional<String> findPlace(Throwable thrown) {
    Optional<String> place = Optional.empty();
    for (Throwable each : thrown.getSuppressed()) {
      if (each instanceof FailedInputException) {
        place = Optional.ofNullable(each.getMessage());
      }
    }
    return place;
  }
}
