package io.cusinart.core.support.text;

/** Writes the arguments of commands that a user may paste into a shell. Stateless. */
public final class ShellWords {

  private ShellWords() {}

  /** Returns the text of a value, such as a path, as one word that a POSIX shell reads back. */
  public static String quote(Object value) {
    String word = value.toString();
    return word.matches("[\\w:.,=@%+/-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
