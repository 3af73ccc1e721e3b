package io.cusinart.core.console;

import io.cusinart.core.support.text.ShellWords;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a command line into words by the quoting rules of a shell. Pure.
 *
 * <ul>
 *   <li>Words are separated by spaces and tabs.
 *   <li>Within {@code '…'} every character is literal.
 *   <li>Within {@code "…"} every character is literal except {@code \}, which escapes the next one.
 *   <li>Outside of quotes, {@code \} also escapes the next character.
 *   <li>Quotes may begin or end within a word, and {@code ''} is an empty word.
 * </ul>
 */
public final class CommandTokenizer {

  private static final char NONE = 0;

  private final List<String> words = new ArrayList<>();
  private final StringBuilder word = new StringBuilder();
  private boolean inWord;
  private char quote = NONE;

  private CommandTokenizer() {}

  /**
   * Returns the words of a command line.
   *
   * @throws IllegalArgumentException if the line ends within a quote or after a backslash
   */
  public static List<String> of(String line) {
    var tokenizer = new CommandTokenizer();
    boolean escaped = false;
    for (int i = 0; i < line.length(); i++) {
      char next = line.charAt(i);
      if (escaped) {
        tokenizer.word.append(next);
        escaped = false;
      } else if (next == '\\' && tokenizer.quote != '\'') {
        tokenizer.inWord = true;
        escaped = true;
      } else {
        tokenizer.addCharacter(next);
      }
    }
    if (escaped || tokenizer.quote != NONE) {
      throw new IllegalArgumentException(
          "the line ends within a quote or after a \\; close the quote, or write \\\\ for a"
              + " backslash");
    }
    tokenizer.endWord();
    return List.copyOf(tokenizer.words);
  }

  private void addCharacter(char next) {
    if (quote != NONE) {
      if (next == quote) {
        quote = NONE;
      } else {
        word.append(next);
      }
    } else if (next == '\'' || next == '"') {
      quote = next;
      inWord = true;
    } else if (next == ' ' || next == '\t') {
      endWord();
    } else {
      word.append(next);
      inWord = true;
    }
  }

  private void endWord() {
    if (inWord) {
      words.add(word.toString());
      word.setLength(0);
      inWord = false;
    }
  }

  /** Returns a command line that {@link #of} splits into exactly these words. */
  public static String join(List<String> words) {
    return String.join(" ", words.stream().map(ShellWords::quote).toList());
  }
}
