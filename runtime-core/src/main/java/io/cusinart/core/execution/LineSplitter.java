package io.cusinart.core.execution;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.util.function.Consumer;

/** Splits the bytes that one attempt writes to a standard stream into lines. Not thread-safe. */
final class LineSplitter {
  /** Longer lines are truncated. */
  static final int MAX_LINE_BYTES = 4_096;

  private final Consumer<String> lines;
  private final Charset charset;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private boolean truncated;

  LineSplitter(Charset charset, Consumer<String> lines) {
    this.charset = charset;
    this.lines = lines;
  }

  void write(byte[] bytes, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      if (bytes[i] == '\n') {
        endLine();
      } else if (line.size() < MAX_LINE_BYTES) {
        line.write(bytes[i]);
      } else {
        truncated = true;
      }
    }
  }

  /** Emits a last line that has no line separator. */
  void finish() {
    if (line.size() > 0) {
      endLine();
    }
  }

  private void endLine() {
    String text = line.toString(charset);
    boolean dropLast = text.endsWith(truncated ? "\uFFFD" : "\r");
    String whole = dropLast ? text.substring(0, text.length() - 1) : text;
    String shown = truncated ? whole + " [truncated]" : whole;
    line.reset();
    truncated = false;
    lines.accept(shown);
  }
}
