package io.cusinart.files;

import io.cusinart.files.internal.text.CsvDialect;
import io.cusinart.files.internal.text.CsvDialect.Quoting;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/** The form of a CSV table. Immutable, and may be sent to tasks. */
public final class CsvFormat {

  /** RFC 4180 in UTF-8 with a header, whose separator is detected. */
  public static final CsvFormat DEFAULT = new CsvFormat();

  private final CsvDialect dialect;

  /** Also called by the deserializer, which then sets the field. */
  private CsvFormat() {
    this(CsvDialect.of(CsvOptions.DEFAULT));
  }

  private CsvFormat(CsvDialect dialect) {
    this.dialect = dialect;
  }

  CsvDialect dialect() {
    return dialect;
  }

  private CsvFormat with(CsvOptions options) {
    return new CsvFormat(dialect.withOptions(options));
  }

  /** Returns a copy with the charset of a table that has no byte order mark. */
  public CsvFormat withCharset(Charset charset) {
    return with(dialect.options().withCharset(charset));
  }

  /**
   * Returns a copy with this character between fields. By default it is the one of comma,
   * semicolon, tab and {@code |} that occurs in the first record, or the one that a first line
   * {@code sep=;} names.
   *
   * @throws IllegalArgumentException for a quote, a line break, or the character of comments
   */
  public CsvFormat withSeparator(char separator) {
    return with(dialect.options().withSeparator(separator));
  }

  /** Returns a copy for a table whose first record is data. */
  public CsvFormat withoutHeader() {
    return with(dialect.options().withoutHeader());
  }

  /**
   * Returns a copy that ignores this number of lines before the table, such as a title.
   *
   * @throws IllegalArgumentException if the number is negative
   */
  public CsvFormat withSkippedLines(int lines) {
    return with(dialect.options().withSkippedLines(lines));
  }

  /**
   * Returns a copy that ignores the lines that begin with a character, except within a quoted
   * field. This also applies to a header that begins with it.
   *
   * @throws IllegalArgumentException for a quote, a line break, or the separator
   */
  public CsvFormat withComments(char first) {
    return new CsvFormat(dialect.withComments(first));
  }

  /**
   * Returns a copy that accepts any first record. By default, an evident title or comment is
   * refused, and a possible one causes a warning.
   */
  public CsvFormat withoutTitleCheck() {
    return new CsvFormat(dialect.withoutTitleCheck());
  }

  /**
   * Returns a copy in which a quote is an ordinary character, as in the exports of many databases.
   * Each line is then one record.
   */
  public CsvFormat withoutQuotes() {
    return new CsvFormat(dialect.withQuoting(Quoting.OFF));
  }

  /**
   * Returns a copy in which a quote at the beginning of a field always encloses it. By default that
   * is so too, but a table that seems to be written without quoting causes a warning, or is refused
   * if its separator is a tab or {@code |}.
   */
  public CsvFormat withQuotes() {
    return new CsvFormat(dialect.withQuoting(Quoting.ON));
  }

  /**
   * Returns a copy that skips records with a malformed quote or a wrong number of fields. Each is
   * logged with its line by the node that reads it. After a malformed quote, reading continues in
   * the line that follows the record's first line.
   *
   * <p>Some faults remain errors, because skipping could lose valid records. A malformed header is
   * an error, and so are bytes that are not text in the charset. An invalid record whose later
   * lines look like records is an error unless the format is {@code withQuotes()}, since stray
   * quotes may have merged them. A table in which about two thirds of the records or more are
   * invalid, as below a title, is an error unless the format is {@code withoutTitleCheck()}.
   *
   * @param max the number of records that may be skipped in each object; one more is an error
   * @throws IllegalArgumentException if {@code max} is negative
   */
  public CsvFormat withInvalidRecordsSkipped(int max) {
    return new CsvFormat(dialect.withMaxSkipped(max));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CsvFormat format && dialect.equals(format.dialect);
  }

  @Override
  public int hashCode() {
    return dialect.hashCode();
  }

  @Override
  public String toString() {
    return "CsvFormat[" + dialect + "]";
  }
}
