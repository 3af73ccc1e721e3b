package io.cusinart.cli.terminal;

import io.cusinart.api.internal.ControlCharacters;
import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The output of commands. It masks control characters, because messages contain the text of tasks
 * and peers. It writes numbers in the same format in every locale, because programs parse them.
 * Thread-safe.
 */
public final class PlainWriter extends PrintWriter {

  private final PrintWriter to;

  /** Creates a writer on top of {@code to} that flushes after each line. */
  public PlainWriter(PrintWriter to) {
    super(to, true);
    this.to = to;
  }

  /**
   * Returns a writer to the same place that changes nothing. It is for the data that a user has
   * asked for, and for the command's own control sequences.
   */
  public static PrintWriter verbatim(PrintWriter writer) {
    return writer instanceof PlainWriter plain ? plain.to : writer;
  }

  @Override
  public void write(String text, int offset, int length) {
    to.write(ControlCharacters.maskInLines(text.substring(offset, offset + length)));
  }

  @Override
  public void write(char[] text, int offset, int length) {
    write(new String(text, offset, length));
  }

  @Override
  public void write(int character) {
    write(String.valueOf((char) character));
  }

  @Override
  @SuppressWarnings("AnnotateFormatMethod") // like the overridden method
  public PrintWriter format(String format, @Nullable Object... values) {
    return format(Locale.ROOT, format, values);
  }
}
