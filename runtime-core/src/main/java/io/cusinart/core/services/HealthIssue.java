package io.cusinart.core.services;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.internal.ControlCharacters;

/**
 * A problem found by a health check. Immutable.
 *
 * @param check name of the check: one word
 * @param blocking whether the node is not ready because of it; otherwise it is a warning
 * @param text one line for operators: the problem, the measured value, the limit and what to do
 */
public record HealthIssue(String check, boolean blocking, String text) {

  private static final int MAX_CHARS = 300;
  private static final String RESTART_SUFFIX = ":needs-restart";

  /** Replaces line breaks in the text and truncates it. */
  public HealthIssue {
    requireNonNull(check, "check");
    text = oneLine(requireNonNull(text, "text"), MAX_CHARS);
  }

  /** Returns the text without line breaks, truncated to the given length. */
  public static String oneLine(String text, int maxChars) {
    return ControlCharacters.toLine(text, maxChars);
  }

  /** Returns an issue that makes the node not ready. */
  public static HealthIssue blocks(String check, String text) {
    return new HealthIssue(check, true, text);
  }

  /**
   * Returns an issue that makes the node not ready, and that only a new process fixes. If it lasts
   * for a minute, a worker that a supervisor runs restarts itself as soon as the cluster can spare
   * it. The issue's {@link #check} is the given name, followed by {@code :needs-restart}.
   */
  public static HealthIssue needsRestart(String check, String text) {
    return new HealthIssue(requireNonNull(check, "check") + RESTART_SUFFIX, true, text);
  }

  /** Returns whether this issue was created by {@link #needsRestart}. */
  public boolean asksForRestart() {
    return blocking && check.endsWith(RESTART_SUFFIX);
  }

  /** Returns a warning. */
  public static HealthIssue warns(String check, String text) {
    return new HealthIssue(check, false, text);
  }
}
