package io.cusinart.api.internal;

import java.util.regex.Pattern;

/**
 * Removes the control characters (C0, DEL and C1) from the text of diagnostics. A terminal obeys
 * them, and in a log they can forge lines. Stateless.
 */
public final class ControlCharacters {

  private static final Pattern ANY = Pattern.compile("\\p{Cc}");
  private static final Pattern EXCEPT_LAYOUT = Pattern.compile("[\\p{Cc}&&[^\t\n]](?<!\r(?=\n))");
  private static final Pattern INVISIBLE_RUN = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]+");

  private ControlCharacters() {}

  /** Returns a name or another field of a line with {@code ?} for each control character. */
  public static String mask(String field) {
    return ANY.matcher(field).replaceAll("?");
  }

  /** Like {@link #mask}, but keeps tabs and line ends. */
  public static String maskInLines(String lines) {
    return EXCEPT_LAYOUT.matcher(lines).replaceAll("?");
  }

  /** Returns a message with a space for each run of control and other invisible characters. */
  public static String toLine(String message) {
    return INVISIBLE_RUN.matcher(message).replaceAll(" ");
  }

  /** Like {@link #toLine(String)}, but cuts off what exceeds a length. */
  public static String toLine(String message, int maxChars) {
    String line = toLine(message);
    return line.length() <= maxChars ? line : line.substring(0, maxChars) + "…";
  }
}
