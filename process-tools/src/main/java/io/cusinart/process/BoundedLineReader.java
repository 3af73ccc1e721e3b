package io.cusinart.process;

import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/**
 * Reads lines of limited length, so that a child that never ends its line cannot fill this JVM's
 * memory. Longer lines are split. Not thread-safe.
 */
final class BoundedLineReader {

  /** Maximum length of a line in characters. */
  static final int MAX_CHARS = 16_384;

  private final Reader in;
  private final char[] chunk = new char[8_192];
  private final StringBuilder line = new StringBuilder();
  private int next;
  private int limit;

  BoundedLineReader(Reader in) {
    this.in = in;
  }

  /** Returns the next line without its terminator, or null at the end of the stream. Blocks. */
  @Nullable String next() throws IOException {
    while (true) {
      if (next == limit && !fill()) {
        return line.isEmpty() ? null : takeLine();
      }
      char c = chunk[next++];
      if (c == '\n') {
        return takeLine();
      }
      if (line.length() == MAX_CHARS) {
        next--;
        return takeLine();
      }
      line.append(c);
    }
  }

  private boolean fill() throws IOException {
    limit = Math.max(0, in.read(chunk));
    next = 0;
    return limit > 0;
  }

  private String takeLine() {
    int end = line.length();
    boolean carriageReturn = end > 0 && line.charAt(end - 1) == '\r';
    String text = line.substring(0, carriageReturn ? end - 1 : end);
    line.setLength(0);
    return text;
  }
}
