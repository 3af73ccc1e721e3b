package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.Optional;

/**
 * The lines of a stream in UTF-8, UTF-16 or UTF-32, without their ends. Unlike a {@code Reader}, it
 * returns all text before a malformed byte, so an error names its line. Not thread-safe; blocks.
 */
final class InputLines {

  private static final int BUFFER_SIZE = 8_192;
  private static final int END = -1;
  private static final int MALFORMED = -2;

  private final InputStream in;
  private final CharsetDecoder decoder;
  private final int maxChars;
  private final Runnable onPause;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_SIZE);
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE).flip();
  private boolean ended;
  private long number;
  private boolean afterCarriageReturn;

  /**
   * Reads the first bytes, which tell the encoding.
   *
   * @param onPause called before each wait for more input, also within a line
   */
  InputLines(InputStream in, int maxChars, Runnable onPause) throws IOException {
    this.onPause = onPause;
    this.in = in;
    this.maxChars = maxChars;
    bytes.put(in.readNBytes(2));
    // A short first line in UTF-8 must not wait for further bytes.
    if (bytes.position() == 2 && (bytes.get(1) == 0 || bytes.get(0) == (byte) 0xFF)) {
      bytes.put(in.readNBytes(2));
    }
    this.decoder = charsetOf(Arrays.copyOf(bytes.array(), bytes.position())).newDecoder();
    bytes.flip();
  }

  /** Recognizes UTF-32 by its byte order mark, or by a first character below 256. */
  private static Charset charsetOf(byte[] head) {
    int first = head.length == Integer.BYTES ? ByteBuffer.wrap(head).getInt() : 0;
    if (isStart(first)) {
      return UTF_32BE;
    }
    return isStart(Integer.reverseBytes(first)) ? UTF_32LE : TextDecoder.charsetOf(head, UTF_8);
  }

  private static boolean isStart(int codePoint) {
    return codePoint == 0xFEFF || (codePoint > 0 && codePoint < 256);
  }

  /** Returns the number of the last line that was read, from 1. */
  long number() {
    return number;
  }

  private boolean hasArrived() throws IOException {
    return chars.hasRemaining() || in.available() > 0;
  }

  /** Returns the next character without consuming it, {@link #END} or {@link #MALFORMED}. */
  private int peek() throws IOException {
    while (!chars.hasRemaining()) {
      boolean malformed = decoder.decode(bytes, chars.clear(), ended).isError();
      if (chars.flip().hasRemaining()) {
        break;
      }
      if (malformed || ended) {
        return malformed ? MALFORMED : END;
      }
      if (in.available() == 0) {
        onPause.run();
      }
      int count = in.read(bytes.compact().array(), bytes.position(), bytes.remaining());
      ended = count < 0;
      bytes.position(bytes.position() + Math.max(0, count)).flip();
    }
    return chars.get(chars.position());
  }

  private int read() throws IOException {
    int next = peek();
    return next < 0 ? next : chars.get();
  }

  /**
   * Reads a line that ends with LF, CR LF, CR or with the input. A byte order mark at its beginning
   * is dropped, since joined files have several.
   *
   * @throws RuntimeFailure.Invalid if it is too long or is not text
   */
  Optional<String> next() throws IOException {
    number++;
    if (afterCarriageReturn && peek() == '\n') {
      chars.get();
    }
    if (peek() == '\uFEFF') {
      chars.get();
    }
    var line = new StringBuilder();
    int next = read();
    for (; next >= 0 && next != '\n' && next != '\r'; next = read()) {
      if (line.length() == maxChars) {
        throw new RuntimeFailure.Invalid(
            "line %s has more than %s characters; split it".formatted(number, maxChars));
      }
      line.append((char) next);
    }
    afterCarriageReturn = next == '\r';
    if (next == MALFORMED) {
      throw notText("is not valid %s text".formatted(decoder.charset()));
    }
    if (next != END && hasWideLineEnd(line)) {
      throw notText("ends with a zero byte, as UTF-16 or UTF-32 without a byte order mark does");
    }
    return next == END && line.isEmpty() ? Optional.empty() : Optional.of(line.toString());
  }

  /**
   * Returns true if the line end that was just read has a zero before or after it, and its line has
   * the control characters that the upper bytes of most alphabets look like.
   */
  private boolean hasWideLineEnd(StringBuilder line) throws IOException {
    boolean zeroBefore = !line.isEmpty() && line.charAt(line.length() - 1) == 0;
    return (zeroBefore || (hasArrived() && peek() == 0))
        && line.chars().filter(each -> each < '\t').count() > (zeroBefore ? 1 : 0);
  }

  private RuntimeFailure notText(String reason) {
    return new RuntimeFailure.Invalid(
        "line %s of stdin %s; convert it to UTF-8, for example with iconv, or use --binary"
            .formatted(number, reason));
  }
}
