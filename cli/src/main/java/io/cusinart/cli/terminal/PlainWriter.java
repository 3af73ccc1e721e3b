package io.cusinart.cli.terminal;

import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes numbers in the same format in every locale, because programs parse the output of commands.
 */
public final class PlainWriter extends PrintWriter {

  /** Creates a writer on top of {@code to} that flushes after each line. */
  public PlainWriter(PrintWriter to) {
    super(to, true);
  }

  @Override
  @SuppressWarnings("AnnotateFormatMethod") // like the overridden method
  public PrintWriter format(String format, @Nullable Object... values) {
    return format(Locale.ROOT, format, values);
  }
}
