package io.cusinart.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.nio.charset.Charset;
import java.util.Optional;

/**
 * A part of each {@link CsvFormat}. Its name and components are sent and stored with it. Immutable.
 *
 * @param charsetName the charset of a table without a byte order mark
 * @param separator the character between fields. If empty, it is the one of comma, semicolon, tab
 *     and {@code |} that occurs in the first record, or the one that a line {@code sep=;} names
 * @param header whether the first record has the names of the columns
 * @param skippedLines the number of lines before the table, such as a title
 */
public record CsvOptions(
    String charsetName, Optional<Character> separator, boolean header, int skippedLines) {

  /** UTF-8 with a header, whose separator is detected. */
  public static final CsvOptions DEFAULT = new CsvOptions(UTF_8.name(), Optional.empty(), true, 0);

  /** Checks all values. */
  public CsvOptions {
    charsetName = Charset.forName(requireNonNull(charsetName, "charsetName")).name();
    if (separator.filter(each -> "\"\r\n".indexOf(each) >= 0).isPresent()) {
      throw new IllegalArgumentException("the separator must not be a quote or a line break");
    }
    if (skippedLines < 0) {
      throw new IllegalArgumentException("skippedLines must be 0 or more but is " + skippedLines);
    }
  }

  /** Returns the charset of a table without a byte order mark. */
  public Charset charset() {
    return Charset.forName(charsetName);
  }

  /** Returns a copy with this charset. */
  public CsvOptions withCharset(Charset charset) {
    return new CsvOptions(charset.name(), separator, header, skippedLines);
  }

  /** Returns a copy with this character between fields. */
  public CsvOptions withSeparator(char newSeparator) {
    return new CsvOptions(charsetName, Optional.of(newSeparator), header, skippedLines);
  }

  /** Returns a copy for a table whose first record is data. */
  public CsvOptions withoutHeader() {
    return new CsvOptions(charsetName, separator, false, skippedLines);
  }

  /** Returns a copy that ignores this number of lines before the table. */
  public CsvOptions withSkippedLines(int lines) {
    return new CsvOptions(charsetName, separator, header, lines);
  }
}
