package io.cusinart.files.internal.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Decodes single lines, and refuses those that are not text in its charset. Immutable.
 *
 * @param name the name of the text for messages
 */
record LineCharset(String name, Charset charset) {

  private static final char REPLACEMENT_CHARACTER = '\uFFFD';

  /**
   * UTF-16 and UTF-32 are often valid in a charset of bytes, but their zero bytes have patterns:
   * the rest of a little-endian line break, or zeros between all Latin characters. Other zeros,
   * such as those of a log that was truncated while it was open, are part of the line.
   */
  private static final Pattern WIDE_CHARACTERS =
      Pattern.compile(
          "\\A\\x00{1,3}(?!\\x00)|(?:[^\\x00]\\x00){4}|(?:[^\\x00]\\x00{3}){2}(?!\\x00)"
              + "|\\A(?:[^\\x00]\\x00){1,3}\\z");

  /** The beginning of a big-endian line break. */
  private static final Pattern WIDE_LINE_END = Pattern.compile("(?<!\\x00)\\x00{1,3}\\z");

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
   * @param terminated whether a line break follows
   * @param zerosAreText tests whether a line with zeros is accepted whatever their pattern
   */
  String decode(
      ByteArrayOutputStream bytes, long start, boolean terminated, Predicate<String> zerosAreText) {
    String line = bytes.toString(charset);
    if (line.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      requireValid(bytes.toByteArray(), start);
    }
    if (line.indexOf(0) >= 0
        && !zerosAreText.test(line)
        && (WIDE_CHARACTERS.matcher(line).find()
            || (terminated && WIDE_LINE_END.matcher(line).find()))) {
      throw wideText(name, start);
    }
    return line;
  }

  /** Tells a replacement character that the text contains from one that the decoder has put in. */
  private void requireValid(byte[] line, long start) {
    ByteBuffer bytes = ByteBuffer.wrap(line);
    if (!charset.newDecoder().decode(bytes, CharBuffer.allocate(line.length), true).isError()) {
      return;
    }
    FileSignature first = FileSignature.of(line);
    if (first.isGzip() || first.findMarkedCharset().filter(each -> !supports(each)).isPresent()) {
      throw new RuntimeFailure.Invalid(
          "%s continues with %s at byte %s; store its parts as separate objects"
              .formatted(name, first.isGzip() ? "gzip" : "UTF-16 or UTF-32", start));
    } else if (first.looksWide()) {
      throw wideText(name, start);
    }
    throw malformed(name, charset, start + bytes.position());
  }

  static RuntimeFailure malformed(String name, Charset charset, long position) {
    return new RuntimeFailure.Invalid(
        "%s is not valid %s at byte %s; name its charset, such as windows-1252, or read it with open"
            .formatted(name, charset.name(), position));
  }

  static RuntimeFailure wideText(String name, long position) {
    return new RuntimeFailure.Invalid(
        "%s looks like UTF-16 or UTF-32 without a byte order mark from byte %s; name its charset, such as UTF-16LE, or read it with open"
            .formatted(name, position));
  }
}
