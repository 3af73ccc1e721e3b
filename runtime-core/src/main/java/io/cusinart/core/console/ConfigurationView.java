package io.cusinart.core.console;

import io.cusinart.api.internal.ControlCharacters;
import java.util.List;

/**
 * The reply to a console command: lines for the client to print, or a question for its user.
 * Immutable.
 *
 * @param lines without line terminators; control characters are replaced by {@code ?}
 */
public record ConfigurationView(Kind kind, List<String> lines) {

  /** The result of a command. */
  public enum Kind {
    /** The command was carried out. */
    DONE,
    /** The command was not carried out; the line says why, and which values are allowed. */
    REFUSED,
    /**
     * The command needs confirmation: the line is a question, and repeating the command with {@code
     * --yes} carries it out.
     */
    ASKS
  }

  /** Replaces control characters, which could change the state of the terminal. */
  public ConfigurationView {
    lines = lines.stream().map(ControlCharacters::mask).toList();
  }

  /** Returns the reply to a command that was carried out. */
  public static ConfigurationView done(List<String> lines) {
    return new ConfigurationView(Kind.DONE, lines);
  }

  /** Returns the reply to a command that was not carried out. */
  public static ConfigurationView refused(String why) {
    return new ConfigurationView(Kind.REFUSED, List.of(why));
  }

  static ConfigurationView asks(String question) {
    return new ConfigurationView(Kind.ASKS, List.of(question));
  }
}
