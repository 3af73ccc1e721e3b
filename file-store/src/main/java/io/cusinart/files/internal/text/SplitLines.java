package io.cusinart.files.internal.text;

import io.cusinart.api.RuntimeFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;

/**
 * The lines that begin in a range of a text. Lines are cut at the bytes LF and CR before they are
 * decoded, so the charset must not use these bytes within a character. Not thread-safe.
 */
final class SplitLines extends Spliterators.AbstractSpliterator<SplitLines.Line> {

  static final int MAX_LINE_BYTES = 16 << 20;

  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * A line.
   *
   * @param end LF, CRLF or CR; empty if the text ends without one
   */
  record Line(String text, String end) {

    /** Drops the byte order mark, which in joined files may begin any line. */
    Line withoutMark() {
      int first = 0;
      while (first < text.length() && text.charAt(first) == '\uFEFF') {
        first++;
      }
      return first == 0 ? this : new Line(text.substring(first), end);
    }
  }

  private final InputStream source;
  private final LineCharset decoder;
  private final long end;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private boolean aligned;
  private long position;
  private int next;
  private int filled;
  private int scanned;

  /**
   * Creates the lines of a range.
   *
   * @param source the text from the byte before {@code offset}, or from its beginning for 0
   */
  SplitLines(InputStream source, LineCharset decoder, long offset, long end) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.source = source;
    this.decoder = decoder;
    this.end = end;
    this.position = Math.max(0, offset - 1);
    this.aligned = offset == 0;
  }

  Charset charset() {
    return decoder.charset();
  }

  /** Returns the position of the next line in the text. */
  long position() {
    try {
      // The rest of a line that begins earlier belongs to another split.
      while (!aligned && position < end && fill()) {
        advance(findLineEnd() - next);
        aligned = !skipLineEnd().isEmpty();
      }
      return position;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public boolean tryAdvance(Consumer<? super Line> action) {
    Line written = nextLine().orElse(null);
    Line line = written == null ? null : requireText(written).withoutMark();
    if (line == null || (line.text().isEmpty() && line.end().isEmpty())) {
      return false;
    }
    action.accept(line);
    return true;
  }

  /**
   * Refuses a line of one zero, which is the rest of a line break in UTF-16. Windows PowerShell
   * appends such text to any file, and it is often valid UTF-8.
   */
  Line requireText(Line line) {
    if (line.text().equals("\0")) {
      throw new RuntimeFailure.Invalid(
          "%s has a line of one zero byte, as it would if UTF-16 was appended to it; save all of it as UTF-8, or read it with open"
              .formatted(decoder.name()));
    }
    return line;
  }

  /** Returns the next line, with its byte order mark. */
  Optional<Line> nextLine() {
    try {
      return position() < end && fill() ? Optional.of(readLine()) : Optional.empty();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Skips the next line if the scanner accepts it. */
  boolean skipOrdinary(FieldScanner scanner) {
    int behind = position() < end ? scanner.scan(buffer, next, filled) : FieldScanner.DECLINED;
    if (behind == FieldScanner.DECLINED) {
      return false;
    }
    scanned = next;
    advance(behind - next);
    return true;
  }

  /** Returns the fields of the line that {@link #skipOrdinary} has just skipped. */
  List<String> copySkippedFields(FieldScanner scanner) {
    return scanner.copyFields(buffer, scanned);
  }

  private Line readLine() throws IOException {
    long start = position;
    var bytes = new ByteArrayOutputStream(findLineEnd() - next);
    String ending = "";
    while (ending.isEmpty() && fill()) {
      int count = findLineEnd() - next;
      if (bytes.size() + count > MAX_LINE_BYTES) {
        throw new RuntimeFailure.Invalid(
            "the line at byte %s of %s has more than 16 MiB; read the object with open"
                .formatted(start, decoder.name()));
      }
      bytes.write(buffer, next, count);
      advance(count);
      ending = skipLineEnd();
    }
    return new Line(decoder.decode(bytes, start), ending);
  }

  private int findLineEnd() {
    int at = next;
    while (at < filled && buffer[at] != '\n' && buffer[at] != '\r') {
      at++;
    }
    return at;
  }

  /** Skips the end of a line, and returns it; empty if the buffer has ended before it. */
  private String skipLineEnd() throws IOException {
    if (next == filled) {
      return "";
    }
    boolean lineFeed = buffer[next] == '\n';
    advance(1);
    if (lineFeed) {
      return "\n";
    } else if (fill() && buffer[next] == '\n') {
      advance(1);
      return "\r\n";
    }
    return "\r";
  }

  private void advance(int count) {
    next += count;
    position += count;
  }

  private boolean fill() throws IOException {
    if (next == filled) {
      filled = Math.max(0, source.read(buffer));
      next = 0;
    }
    return next < filled;
  }
}
