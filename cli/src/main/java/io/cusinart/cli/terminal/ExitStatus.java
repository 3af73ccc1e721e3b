package io.cusinart.cli.terminal;

/** The exit statuses of the command. */
public final class ExitStatus {

  public static final int DONE = 0;

  /** The command failed, and nothing was changed. */
  public static final int FAILED = 1;

  /** The command was called incorrectly, and nothing was changed. */
  public static final int MISUSED = 2;

  /**
   * The command failed, and the change may or may not have been applied: check before repeating it.
   */
  public static final int MAYBE_CHANGED = 3;

  private ExitStatus() {}
}
