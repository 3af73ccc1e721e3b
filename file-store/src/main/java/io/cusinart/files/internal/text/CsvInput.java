package io.cusinart.files.internal.text;

import io.cusinart.files.internal.text.SplitLines.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The numbered lines of a CSV table, with the separators that its beginning suggests. Not
 * thread-safe.
 */
final class CsvInput {

  /** The separators that are detected. */
  static final String SEPARATORS = ",;\t|";

  /** The first line with which a file tells Excel its separator. */
  private static final Pattern DECLARATION = Pattern.compile("\"?sep=([^\"])\"?");

  private static final Pattern LINE = Pattern.compile("([^\r\n]*+)(\r\n|[\r\n]|\\z)");

  private static final int MAX_PEEKED_CHARS = 1 << 20;

  private final CsvDialect dialect;
  private final StringBuilder separators = new StringBuilder();
  private SplitLines lines;
  private long lineNumber;

  /** Lines that were put back. They are one text, which needs less memory than many short lines. */
  private String unread = "";

  private int unreadFrom;

  /** Skips the lines before the table, and looks at its first record. */
  CsvInput(SplitLines lines, CsvDialect dialect) {
    this.lines = lines;
    this.dialect = dialect;
    for (Optional<Line> next = nextLine(); next.isPresent(); next = nextLine()) {
      String text = next.get().text();
      Matcher declared = DECLARATION.matcher(text);
      if (lineNumber == 1 && declared.matches()) {
        separators.append(declared.group(1).charAt(0));
      } else if (lineNumber > dialect.options().skippedLines()
          && !isBlank(text)
          && !isComment(text)) {
        long first = lineNumber;
        putBack(readFirstRecord(next.get()), first);
        break;
      }
    }
  }

  /** A tab is not blank here, since it separates two empty fields. */
  static boolean isBlank(String text) {
    return text.chars().allMatch(each -> each == ' ');
  }

  /** Returns the number of fields that a line has if quotes are ordinary characters. */
  static int countFields(String line, char separator) {
    int fields = 1;
    for (int at = line.indexOf(separator); at >= 0; at = line.indexOf(separator, at + 1)) {
      fields++;
    }
    return fields;
  }

  private boolean isComment(String text) {
    return dialect.comment().isPresent()
        && !text.isEmpty()
        && text.charAt(0) == dialect.comment().get();
  }

  /** Returns the text of the first record, and notes the separators outside of its quotes. */
  private String readFirstRecord(Line first) {
    boolean declared = !separators.isEmpty();
    var text = new StringBuilder(first.text()).append(first.end());
    boolean quoted = false;
    boolean mayOpenQuote = true;
    for (int at = 0; at < text.length(); at++) {
      char each = text.charAt(at);
      boolean separates = !quoted && SEPARATORS.indexOf(each) >= 0;
      boolean toggles = each == '"' && dialect.hasQuotes() && (quoted || mayOpenQuote);
      quoted ^= toggles;
      mayOpenQuote = separates || toggles;
      if (separates && !declared && separators.indexOf(String.valueOf(each)) < 0) {
        separators.append(each);
      }
      if (quoted && at == text.length() - 1 && at < SplitLines.MAX_LINE_BYTES) {
        nextQuotedLine().ifPresent(next -> text.append(next.text()).append(next.end()));
      }
    }
    return text.toString();
  }

  /** Returns the declared separator, or else all usual ones that occur in the first record. */
  String separators() {
    return separators.toString();
  }

  /** Returns the number of the line that was read last, from 1. */
  long lineNumber() {
    return lineNumber;
  }

  /** Returns the next line that is neither empty nor a comment. */
  Optional<Line> nextRecordStart() {
    Optional<Line> next = nextLine();
    while (next.isPresent() && (next.get().text().isEmpty() || isComment(next.get().text()))) {
      next = nextLine();
    }
    return next;
  }

  /** Returns some of the next records, without the malformed ones, and has them be read again. */
  List<CsvRow> peekRows(char separator, int max) {
    long first = lineNumber + 1;
    var rows = new ArrayList<CsvRow>();
    var text = new StringBuilder();
    while (rows.size() < max && text.length() < MAX_PEEKED_CHARS) {
      Line written = readLine().orElse(null);
      if (written == null) {
        break;
      }
      text.append(written.text()).append(written.end());
      Line line = written.withoutMark();
      if (!line.text().isEmpty() && !isComment(line.text())) {
        rows.add(new CsvRowParser(line, this, separator, dialect.hasQuotes()).parse());
        text.append(rows.getLast().laterLines());
      }
    }
    putBack(text.toString(), first);
    rows.removeIf(row -> row.defect().isPresent() || isBlank(row.firstLine()));
    return rows;
  }

  private Optional<Line> nextLine() {
    return readLine().map(lines::requireText).map(Line::withoutMark);
  }

  /** Returns a line that begins within quotes, where a byte order mark belongs to the field. */
  Optional<Line> nextQuotedLine() {
    return readLine();
  }

  private Optional<Line> readLine() {
    if (unreadFrom < unread.length()) {
      Matcher line = LINE.matcher(unread).region(unreadFrom, unread.length());
      var _ = line.lookingAt();
      unreadFrom = line.end();
      lineNumber++;
      return Optional.of(new Line(line.group(1), line.group(2)));
    }
    Optional<Line> next = lines.nextLine();
    lineNumber += next.isPresent() ? 1 : 0;
    return next;
  }

  /** Skips the next line if the scanner accepts it. */
  boolean skipOrdinary(FieldScanner scanner) {
    if (unreadFrom < unread.length() || !lines.skipOrdinary(scanner)) {
      return false;
    }
    lineNumber++;
    return true;
  }

  /** Returns the fields of the line that {@link #skipOrdinary} has just skipped. */
  List<String> copySkippedFields(FieldScanner scanner) {
    return lines.copySkippedFields(scanner);
  }

  /** Returns the position of the next line; -1 while lines that were put back remain. */
  long position() {
    return unreadFrom < unread.length() ? -1 : lines.position();
  }

  /** Continues with a later part of the same text, which has this number of lines before it. */
  void continueWith(SplitLines later, long linesBefore) {
    lines = later;
    lineNumber = linesBefore;
    unreadFrom = unread.length();
  }

  /** Has the lines that were read last, with their line breaks, be read again. */
  void putBack(String text, long firstLine) {
    if (!text.isEmpty()) {
      unread = text + unread.substring(unreadFrom);
      unreadFrom = 0;
      lineNumber = firstLine - 1;
    }
  }
}
