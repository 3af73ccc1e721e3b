package io.cusinart.core.serialization;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the characters of long strings in bulk. The encoding is Kryo's, which is CESU-8:
 * UTF-8 with three bytes for each surrogate. Stateless.
 */
final class LongStrings {

  /** The length from which a string is worth the temporary buffers of this class. */
  static final int MIN_LENGTH = 64 * 1_024;

  private static final int CHUNK_CHARS = 2 * 1_024;
  private static final int MAX_CHAR_BYTES = 3;

  private LongStrings() {}

  /** Writes the characters of a string, without its length. */
  static void write(String text, Output target) {
    CharsetEncoder ascii = US_ASCII.newEncoder();
    CharBuffer chars = CharBuffer.allocate(CHUNK_CHARS);
    ByteBuffer bytes = ByteBuffer.allocate(MAX_CHAR_BYTES * CHUNK_CHARS);
    for (int from = 0; from < text.length(); from += chars.limit()) {
      chars.clear().limit(Math.min(CHUNK_CHARS, text.length() - from));
      text.getChars(from, from + chars.limit(), chars.array(), 0);
      // The JDK copies the ASCII prefix with vector instructions.
      var _ = ascii.encode(chars, bytes.clear(), /* endOfInput= */ false);
      target.writeBytes(bytes.array(), 0, encodeRest(chars, bytes.array(), bytes.position()));
    }
  }

  /** Encodes the remaining characters from an index on, and returns the index after them. */
  private static int encodeRest(CharBuffer source, byte[] target, int from) {
    char[] chars = source.array();
    int at = from;
    for (int i = source.position(), end = source.limit(); i < end; i++) {
      char next = chars[i];
      if (next < 0x80) {
        target[at++] = (byte) next;
      } else if (next < 0x800) {
        target[at++] = (byte) (0xC0 | next >> 6);
        target[at++] = (byte) (0x80 | (next & 0x3F));
      } else {
        target[at++] = (byte) (0xE0 | next >> 12);
        target[at++] = (byte) (0x80 | (next >> 6 & 0x3F));
        target[at++] = (byte) (0x80 | (next & 0x3F));
      }
    }
    return at;
  }

  /**
   * Reads {@code length} characters from an input that has at least as many bytes. Returns null,
   * and keeps the position, if the bytes are malformed.
   */
  static @Nullable String read(Input source, int length) {
    byte[] bytes = source.getBuffer();
    int from = source.position();
    if (isAscii(ByteBuffer.wrap(bytes, from, length))) {
      source.setPosition(from + length);
      return new String(bytes, from, length, ISO_8859_1);
    }
    var chars = new char[length];
    int end = decode(bytes, from, source.limit(), chars);
    if (end < 0) {
      return null;
    }
    source.setPosition(end);
    return new String(chars);
  }

  private static boolean isAscii(ByteBuffer bytes) {
    CharsetDecoder ascii = US_ASCII.newDecoder();
    CharBuffer discarded = CharBuffer.allocate(CHUNK_CHARS);
    while (bytes.hasRemaining()) {
      if (ascii.decode(bytes, discarded.clear(), /* endOfInput= */ false).isError()) {
        return false;
      }
    }
    return true;
  }

  /** Fills the array, and returns the index after the last byte; -1 if the bytes are malformed. */
  private static int decode(byte[] bytes, int from, int limit, char[] chars) {
    int at = from;
    for (int i = 0; i < chars.length; i++) {
      if (at == limit) {
        return -1;
      }
      int first = bytes[at++];
      if (first >= 0) {
        chars[i] = (char) first;
      } else if ((first & 0xE0) == 0xC0 && limit - at >= 1) {
        chars[i] = (char) ((first & 0x1F) << 6 | (bytes[at++] & 0x3F));
      } else if ((first & 0xF0) == 0xE0 && limit - at >= 2) {
        chars[i] = (char) ((first & 0x0F) << 12 | (bytes[at] & 0x3F) << 6 | (bytes[at + 1] & 0x3F));
        at += 2;
      } else {
        return -1;
      }
    }
    return at;
  }
}
