package io.cusinart.childjvms.driver;

/**
 * Ends the child processes of a driver whose {@code main} has thrown, if another attempt follows.
 * After the exit, the worker could not find those that have only just started. Immutable.
 */
public final class AttemptCleanup {

  /** The system property that marks an attempt with a restart left. */
  static final String PROPERTY = "cusinart-command.restart-left";

  private final boolean restartLeft = System.clearProperty(PROPERTY) != null;

  /** Takes the system property. Without it, this object does nothing. */
  public AttemptCleanup() {}

  /** Handles an exception of {@code main}. */
  public void onUncaught() {
    if (restartLeft) {
      DriverWatch.killDescendants();
    }
  }
}
