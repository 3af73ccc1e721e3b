package io.cusinart.files.internal.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;

/**
 * Decodes single lines, and refuses those that are not text in its charset. Immutable.
 *
 * @param name the name of the text for messages
 */
record LineCharset(String name, Charset charset) {

  /** The end of each message about bytes that are not text. */
  static final String UNLESS_TEXT =
      "if it is not text, upload it as text or gzip, leave it out with SplitOptions, or read it with open";

  private static final char REPLACEMENT_CHARACTER = '\uFFFD';

  /** Tests whether the bytes LF and CR are always line breaks, and the charset has no state. */
  static boolean supports(Charset charset) {
    return charset.equals(UTF_8)
        || (charset.canEncode()
            && charset.newEncoder().maxBytesPerChar() == 1
            && Arrays.equals("\r\n".getBytes(charset), new byte[] {'\r', '\n'}));
  }

  /**
   * Returns the text of a line.
   *
   * @param start the position of the line in the text
   */
  String decode(ByteArrayOutputStream bytes, long start) {
    String line = bytes.toString(charset);
    if (line.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      requireValid(bytes.toByteArray(), start);
    }
    return line;
  }

  /** Tells a replacement character that the text contains from one that the decoder has put in. */
  private void requireValid(byte[] line, long start) {
    ByteBuffer bytes = ByteBuffer.wrap(line);
    if (charset.newDecoder().decode(bytes, CharBuffer.allocate(line.length), true).isError()) {
      throw malformed(name, charset, start + bytes.position());
    }
  }

  static RuntimeFailure malformed(String name, Charset charset, long position) {
    return new RuntimeFailure.Invalid(
        "%s is not valid %s at byte %s; name its charset, such as windows-1252; %s"
            .formatted(name, charset.name(), position, UNLESS_TEXT));
  }
}
