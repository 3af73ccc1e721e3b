package io.cusinart.core.support.text;

import io.cusinart.api.RuntimeFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Decodes text in the charset of its byte order mark, or else in the one that the caller names.
 * Nothing is guessed, and no byte is replaced. Stateless.
 */
public final class TextDecoder {

  /** The length of the longest byte order mark. */
  public static final int MAX_MARK_BYTES = 4;

  /** The cause for messages, after the name of the text. */
  public static final String ZERO_IN_FIRST_LINE =
      "has a zero byte in its first line, as binary data and UTF-16 without a byte order mark do";

  /**
   * In little-endian text, the zero of a line feed follows it. A CR alone does not end the search,
   * because it is half of common characters such as U+540D.
   */
  private static final Pattern UP_TO_ZERO = Pattern.compile("[\r\n]*+[^\n\\x00]*+\n?\\x00");

  private TextDecoder() {}

  /** Returns the charset of the byte order mark that begins these bytes, or else the named one. */
  // An application may bring its own Commons IO, and versions before 2.12 have no builder.
  @SuppressWarnings("deprecation")
  public static Charset charsetOf(byte[] bytes, Charset named) {
    try (var in =
        new BOMInputStream(
            new ByteArrayInputStream(bytes),
            ByteOrderMark.UTF_32LE,
            ByteOrderMark.UTF_32BE,
            ByteOrderMark.UTF_8,
            ByteOrderMark.UTF_16LE,
            ByteOrderMark.UTF_16BE)) {
      return in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : named;
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /**
   * Returns the text of a file in UTF-8 or with a byte order mark.
   *
   * @param source the name of the file, for messages
   * @throws RuntimeFailure.Invalid if it is malformed, or has a zero in its first line
   */
  public static String decodeFile(String source, byte[] bytes) {
    return checkFirstLine(source, decode(source, bytes, StandardCharsets.UTF_8));
  }

  /**
   * Returns the text of these bytes, without its byte order mark.
   *
   * @param source the name of the text, for messages
   * @throws RuntimeFailure.Invalid if it is malformed
   */
  public static String decode(String source, byte[] bytes, Charset named) {
    CharsetDecoder decoder = charsetOf(bytes, named).newDecoder();
    CharBuffer chars = CharBuffer.allocate(bytes.length);
    boolean malformed = decoder.decode(ByteBuffer.wrap(bytes), chars, true).isError();
    String text = chars.flip().toString();
    if (malformed) {
      long line = 1 + text.chars().filter(each -> each == '\n').count();
      throw new RuntimeFailure.Invalid(
          "%s is not valid %s text in line %s; save it as UTF-8"
              .formatted(source, decoder.charset(), line));
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /**
   * Returns the text unchanged.
   *
   * @throws RuntimeFailure.Invalid if it {@linkplain #hasZeroInFirstLine has a zero}
   */
  public static String checkFirstLine(String source, String text) {
    if (hasZeroInFirstLine(text)) {
      throw new RuntimeFailure.Invalid(
          "%s %s; save it as UTF-8".formatted(source, ZERO_IN_FIRST_LINE));
    }
    return text;
  }

  /**
   * Tests if the first line that is not empty has a zero, or is followed by one. UTF-16 without a
   * byte order mark is often valid UTF-8, so a decoder alone would misread it.
   */
  public static boolean hasZeroInFirstLine(String text) {
    return UP_TO_ZERO.matcher(text).lookingAt();
  }
}
