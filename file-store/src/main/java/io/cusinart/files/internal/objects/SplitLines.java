package io.cusinart.files.internal.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;

/**
 * The lines that begin in a range of a text. Lines are cut at the byte LF before they are decoded,
 * which never divides a character of UTF-8. Not thread-safe.
 */
final class SplitLines extends Spliterators.AbstractSpliterator<String> {

  static final int MAX_LINE_BYTES = 16 << 20;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final String BYTE_ORDER_MARK = "\uFEFF";
  private static final String REPLACEMENT_CHARACTER = "\uFFFD";

  private final InputStream source;
  private final String name;
  private final long end;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private boolean aligned;
  private long position;
  private int next;
  private int filled;

  /**
   * Creates the lines of a range.
   *
   * @param source the text from the byte before {@code offset}, or from its beginning for 0
   * @param name the name of the text for messages
   */
  SplitLines(InputStream source, String name, long offset, long end) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.source = source;
    this.name = name;
    this.end = end;
    this.position = Math.max(0, offset - 1);
    this.aligned = offset == 0;
  }

  @Override
  public boolean tryAdvance(Consumer<? super String> action) {
    Optional<String> line;
    try {
      // The rest of a line that begins earlier belongs to another split.
      while (!aligned && position < end && fill()) {
        advance(findLineFeed() - next);
        aligned = skipLineFeed();
      }
      line = position < end && fill() ? readLine() : Optional.empty();
    } catch (IOException failed) {
      throw unreadable(name, failed);
    }
    line.ifPresent(action);
    return line.isPresent();
  }

  /** Returns the failure of a gzip stream; the store's own streams throw no checked exception. */
  static RuntimeFailure unreadable(String name, IOException failed) {
    return new RuntimeFailure.Invalid(
        "[%s] is not valid gzip (%s); upload it again, or rename it".formatted(name, failed));
  }

  private Optional<String> readLine() throws IOException {
    long start = position;
    var bytes = new ByteArrayOutputStream(findLineFeed() - next);
    boolean terminated = false;
    while (!terminated && fill()) {
      int count = findLineFeed() - next;
      bytes.write(buffer, next, count);
      if (bytes.size() > MAX_LINE_BYTES) {
        throw new RuntimeFailure.Invalid(
            "the line at byte %s of [%s] has more than 16 MiB; read the object with open"
                .formatted(start, name));
      }
      advance(count);
      terminated = skipLineFeed();
    }
    String line = bytes.toString(UTF_8);
    if (terminated && line.endsWith("\r")) {
      line = line.substring(0, line.length() - 1);
    }
    if (start == 0) {
      rejectUtf16(bytes.toByteArray());
      line = line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line;
    }
    if (line.contains(REPLACEMENT_CHARACTER)) {
      requireUtf8(bytes.toByteArray(), start);
    }
    return line.isEmpty() && !terminated ? Optional.empty() : Optional.of(line);
  }

  /** Tells a replacement character that the text contains from one that the decoder has put in. */
  private void requireUtf8(byte[] line, long start) {
    ByteBuffer bytes = ByteBuffer.wrap(line);
    if (UTF_8.newDecoder().decode(bytes, CharBuffer.allocate(line.length), true).isError()) {
      throw new RuntimeFailure.Invalid(
          "[%s] is not valid UTF-8 at byte %s; convert it, or read it with open"
              .formatted(name, start + bytes.position()));
    }
  }

  /** Recognizes UTF-16 by its byte order mark, or by the zero byte of a first Latin character. */
  private void rejectUtf16(byte[] first) {
    String mark = HexFormat.of().formatHex(first, 0, Math.min(2, first.length));
    if (mark.matches("fffe|feff|00..|..00")) {
      throw new RuntimeFailure.Invalid(
          "[%s] is UTF-16, but lines reads UTF-8; convert it, or read it with open"
              .formatted(name));
    }
  }

  private int findLineFeed() {
    int at = next;
    while (at < filled && buffer[at] != '\n') {
      at++;
    }
    return at;
  }

  private boolean skipLineFeed() {
    boolean found = next < filled;
    advance(found ? 1 : 0);
    return found;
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
