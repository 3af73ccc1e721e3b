package io.cusinart.files.internal.text;

import io.cusinart.files.internal.text.SplitLines.Line;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The characters of a CSV table, with the separators that its beginning suggests. The lines before
 * the table are passed on empty, so that the parser counts them. Not thread-safe.
 */
final class CsvInput extends Reader {

  private static final String SEPARATORS = ",;\t|";

  /** The first line with which a file tells Excel its separator. */
  private static final Pattern DECLARATION = Pattern.compile("\"?sep=([^\"])\"?");

  private final Iterator<Line> lines;
  private final StringBuilder separators = new StringBuilder();
  private long emptyLines;
  private CharBuffer pending = CharBuffer.allocate(0);

  /** Reads up to the end of the first record. */
  CsvInput(Iterator<Line> lines, int skippedLines) {
    this.lines = lines;
    for (; lines.hasNext(); emptyLines++) {
      Line line = lines.next();
      Matcher declared = DECLARATION.matcher(line.text());
      if (emptyLines == 0 && declared.matches()) {
        separators.append(declared.group(1).charAt(0));
      } else if (emptyLines >= skippedLines && !isBlank(line.text())) {
        pending = CharBuffer.wrap(readFirstRecord(line));
        break;
      }
    }
  }

  /** A tab is not blank here, since it separates two empty fields. */
  static boolean isBlank(String text) {
    return text.chars().allMatch(each -> each == ' ');
  }

  /** Returns the text of the first record, and notes the separators outside of its quotes. */
  private StringBuilder readFirstRecord(Line first) {
    boolean declared = !separators.isEmpty();
    var text = new StringBuilder(first.text()).append(first.end());
    boolean quoted = false;
    boolean mayOpenQuote = true;
    for (int at = 0; at < text.length(); at++) {
      char each = text.charAt(at);
      boolean separates = !quoted && SEPARATORS.indexOf(each) >= 0;
      boolean toggles = each == '"' && (quoted || mayOpenQuote);
      quoted ^= toggles;
      mayOpenQuote = separates || toggles;
      if (separates && !declared && separators.indexOf(String.valueOf(each)) < 0) {
        separators.append(each);
      }
      if (quoted && at == text.length() - 1 && at < SplitLines.MAX_LINE_BYTES && lines.hasNext()) {
        Line next = lines.next();
        text.append(next.text()).append(next.end());
      }
    }
    return text;
  }

  /** Returns the declared separator, or else all usual ones that occur in the first record. */
  String separators() {
    return separators.toString();
  }

  /** Returns the separator; empty if the first record has several kinds. */
  Optional<Character> findSeparator() {
    return separators.length() > 1
        ? Optional.empty()
        : Optional.of(separators.isEmpty() ? ',' : separators.charAt(0));
  }

  @Override
  public int read(char[] target, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, target.length);
    int done = 0;
    for (; done < length && emptyLines > 0; emptyLines--) {
      target[offset + done++] = '\n';
    }
    while (done < length && (pending.hasRemaining() || lines.hasNext())) {
      if (!pending.hasRemaining()) {
        Line line = lines.next();
        pending = CharBuffer.wrap(line.text() + line.end());
      }
      int count = Math.min(length - done, pending.remaining());
      pending.get(target, offset + done, count);
      done += count;
    }
    return done == 0 && length > 0 ? -1 : done;
  }

  /** Does nothing: the owner of the lines closes them. */
  @Override
  public void close() {}
}
