package io.cusinart.files.internal.text;

import io.cusinart.files.internal.text.SplitLines.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses one record (RFC 4180). A quote within a field that does not begin with one is an ordinary
 * character. FastCSV, which writes the tables, can neither turn quoting off nor continue after an
 * error. Not thread-safe; used once.
 */
final class CsvRowParser {

  private static final int MAX_FIELDS = 65_536;
  private static final int MAX_RECORD_CHARS = SplitLines.MAX_LINE_BYTES;
  private static final char QUOTE = '"';

  private final CsvInput input;
  private final char separator;
  private final boolean hasQuotes;
  private final List<String> fields = new ArrayList<>();
  private final List<String> quoted = new ArrayList<>();
  private final StringBuilder laterLines = new StringBuilder(0);
  private Line line;
  private int at;
  private int chars;

  /** Prepares to parse the record that begins with the line that was just read from the input. */
  CsvRowParser(Line first, CsvInput input, char separator, boolean hasQuotes) {
    this.line = first;
    this.input = input;
    this.separator = separator;
    this.hasQuotes = hasQuotes;
  }

  CsvRow parse() {
    long number = input.lineNumber();
    String firstLine = line.text();
    Optional<String> defect = readField();
    while (defect.isEmpty() && at < line.text().length()) {
      at++;
      defect =
          fields.size() < MAX_FIELDS
              ? readField()
              : Optional.of("more than %s fields".formatted(MAX_FIELDS));
    }
    if (defect.isEmpty() && chars > MAX_RECORD_CHARS) {
      defect = Optional.of("more than %s characters".formatted(MAX_RECORD_CHARS));
    }
    return new CsvRow(number, firstLine, laterLines.toString(), fields, quoted, defect);
  }

  /** Reads up to the next separator or the end of the record, and returns the defect, if any. */
  private Optional<String> readField() {
    if (hasQuotes && isAt(QUOTE)) {
      at++;
      return readQuotedField();
    }
    int start = at;
    at = indexOrEnd(separator);
    addField(line.text().substring(start, at));
    return Optional.empty();
  }

  private Optional<String> readQuotedField() {
    var value = new StringBuilder();
    while (true) {
      int start = at;
      at = indexOrEnd(QUOTE);
      value.append(line.text(), start, at);
      if (isAt(QUOTE)) {
        at++;
        if (!isAt(QUOTE)) {
          return closeQuotedField(value.toString());
        }
        value.append(QUOTE);
        at++;
      } else if (chars + value.append(line.end()).length() > MAX_RECORD_CHARS) {
        return Optional.of(
            "a quote that is not closed within %s characters".formatted(MAX_RECORD_CHARS));
      } else if (!advanceLine()) {
        return Optional.of("a quote that is not closed");
      }
    }
  }

  private Optional<String> closeQuotedField(String value) {
    addField(value);
    quoted.add(value);
    if (at == line.text().length() || isAt(separator)) {
      return Optional.empty();
    }
    return Optional.of(
        "text after a closing quote"
            + (laterLines.isEmpty() ? "" : " in line " + input.lineNumber()));
  }

  private boolean advanceLine() {
    Optional<Line> next = input.nextQuotedLine();
    if (next.isPresent()) {
      line = next.get();
      at = 0;
      laterLines.append(line.text()).append(line.end());
    }
    return next.isPresent();
  }

  private void addField(String value) {
    fields.add(value);
    chars += value.length();
  }

  private boolean isAt(char expected) {
    return at < line.text().length() && line.text().charAt(at) == expected;
  }

  private int indexOrEnd(char wanted) {
    int index = line.text().indexOf(wanted, at);
    return index < 0 ? line.text().length() : index;
  }
}
