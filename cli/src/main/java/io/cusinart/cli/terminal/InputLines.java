package io.cusinart.cli.terminal;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.Optional;

/**
 * The lines of stdin, without their ends. Unlike a {@code Reader}, it returns all text before a
 * malformed byte, so an error names its line. Not thread-safe; blocks.
 */
public final class InputLines {

  private static final int BUFFER_SIZE = 8_192;
  private static final int MAX_COMMAND_CHARS = 16 << 20;
  private static final int END = -1;
  private static final int MALFORMED = -2;

  private final InputStream in;
  private final int maxChars;
  private final String alternative;
  private final Runnable onPause;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_SIZE);
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE).flip();
  private CharsetDecoder decoder;
  private boolean ended;
  private boolean hadText;
  private boolean pastFirstLine;
  private long number;
  private boolean afterCarriageReturn;

  /**
   * Prepares to read a stream.
   *
   * @param charset applies unless the stream begins with a byte order mark
   * @param alternative ends the advice for input that is not text
   * @param onPause called before each wait for more input, also within a line
   */
  public InputLines(
      InputStream in, Charset charset, int maxChars, String alternative, Runnable onPause) {
    this.in = in;
    this.decoder = charset.newDecoder();
    this.maxChars = maxChars;
    this.alternative = alternative;
    this.onPause = onPause;
  }

  /** Returns the commands of a shell, which are typed in the charset of the terminal. */
  public static InputLines ofCommands() {
    return new InputLines(System.in, Terminals.charset(), MAX_COMMAND_CHARS, "", () -> {});
  }

  /** Stops at a line break, because a short first line must not wait for the second. */
  private void readMark() throws IOException {
    int last = 0;
    while (bytes.position() < TextDecoder.MAX_MARK_BYTES && last != '\n' && last != '\r') {
      last = in.read();
      if (last < 0) {
        ended = true;
        break;
      }
      bytes.put((byte) last);
    }
    byte[] head = Arrays.copyOf(bytes.array(), bytes.flip().limit());
    decoder = TextDecoder.charsetOf(head, decoder.charset()).newDecoder();
  }

  /** Returns the number of the last line that was read, from 1. */
  public long number() {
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
  public Optional<String> next() throws IOException {
    if (number++ == 0) {
      readMark();
    }
    if (afterCarriageReturn && peek() == '\n') {
      chars.get();
      pastFirstLine = hadText;
    }
    if (peek() == '\uFEFF') {
      chars.get();
    }
    var line = new StringBuilder();
    int next = read();
    for (; next >= 0 && next != '\n' && next != '\r'; next = read()) {
      if (next == 0 && !pastFirstLine) {
        throw notText(TextDecoder.ZERO_IN_FIRST_LINE);
      } else if (line.length() == maxChars) {
        throw new RuntimeFailure.Invalid(
            "line %s has more than %s characters; split it".formatted(number, maxChars));
      }
      line.append((char) next);
    }
    afterCarriageReturn = next == '\r';
    if (next == MALFORMED) {
      throw notText("is not valid %s text in line %s".formatted(decoder.charset(), number));
    }
    // In little-endian text, the zero of the line break follows it.
    if (!pastFirstLine && next != END && hasArrived() && peek() == 0) {
      throw notText(TextDecoder.ZERO_IN_FIRST_LINE);
    }
    hadText |= !line.isEmpty();
    // A CR alone may be half of a character in UTF-16.
    pastFirstLine |= hadText && next == '\n';
    return next == END && line.isEmpty() ? Optional.empty() : Optional.of(line.toString());
  }

  private RuntimeFailure notText(String reason) {
    return new RuntimeFailure.Invalid(
        "stdin %s; convert it to UTF-8, for example with iconv%s".formatted(reason, alternative));
  }
}
