package io.cusinart.files.internal.text;

import io.cusinart.files.CsvOptions;
import java.util.Optional;

/**
 * The values of a {@link io.cusinart.files.CsvFormat}. Immutable.
 *
 * @param comment the first character of the lines that are ignored
 * @param titleCheck whether a first record that looks like a title or a comment is reported
 * @param maxSkipped the number of invalid records that may be skipped in each object
 */
public record CsvDialect(
    CsvOptions options,
    Quoting quoting,
    Optional<Character> comment,
    boolean titleCheck,
    int maxSkipped) {

  /** The meaning of a quote at the beginning of a field. */
  public enum Quoting {
    /** It encloses the field, but a table that seems to be written without quoting is reported. */
    CHECKED,
    /** It encloses the field. */
    ON,
    /** It is a part of the field. */
    OFF
  }

  /** Checks all values. */
  public CsvDialect {
    if (comment.filter(each -> "\"\r\n".indexOf(each) >= 0).isPresent()
        || (comment.isPresent() && comment.equals(options.separator()))) {
      throw new IllegalArgumentException(
          "a comment must not begin with a quote, a line break or the separator");
    }
    if (maxSkipped < 0) {
      throw new IllegalArgumentException("max must be 0 or more but is " + maxSkipped);
    }
  }

  /** Returns the dialect with these options, and the defaults for all else. */
  public static CsvDialect of(CsvOptions options) {
    return new CsvDialect(options, Quoting.CHECKED, Optional.empty(), true, 0);
  }

  /** Returns a copy with these options. */
  public CsvDialect withOptions(CsvOptions changed) {
    return new CsvDialect(changed, quoting, comment, titleCheck, maxSkipped);
  }

  /** Returns a copy with this meaning of quotes. */
  public CsvDialect withQuoting(Quoting changed) {
    return new CsvDialect(options, changed, comment, titleCheck, maxSkipped);
  }

  /** Returns a copy with this first character of comments. */
  public CsvDialect withComments(char first) {
    return new CsvDialect(options, quoting, Optional.of(first), titleCheck, maxSkipped);
  }

  /** Returns a copy that accepts any first record. */
  public CsvDialect withoutTitleCheck() {
    return new CsvDialect(options, quoting, comment, false, maxSkipped);
  }

  /** Returns a copy that skips this number of invalid records. */
  public CsvDialect withMaxSkipped(int max) {
    return new CsvDialect(options, quoting, comment, titleCheck, max);
  }

  boolean hasQuotes() {
    return quoting != Quoting.OFF;
  }
}
