package io.cusinart.chat.room;

import java.nio.charset.StandardCharsets;

/**
 * Conversion of text between its wire form and ordinary strings. Lines and names travel through the
 * chat server in wire form: one char for each byte, so that bytes which are not valid UTF-8 reach
 * the readers unchanged.
 */
public final class WireText {

  private WireText() {}

  /** Decodes the bytes as UTF-8; invalid bytes become U+FFFD. */
  public static String decode(String wire) {
    return new String(wire.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  /** Encodes a string as UTF-8, one char for each byte. */
  public static String encode(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** Returns true if the bytes are valid UTF-8. */
  public static boolean isUtf8(String wire) {
    return isAscii(wire) || encode(decode(wire)).equals(wire);
  }

  static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= 0x80) {
        return false;
      }
    }
    return true;
  }

  /** Returns true for whitespace of any script and for invisible zero-width characters. */
  static boolean isBlank(int codePoint) {
    return Character.isWhitespace(codePoint)
        || Character.isSpaceChar(codePoint)
        || codePoint == 0x200B // zero-width space
        || codePoint == 0x2060 // word joiner
        || codePoint == 0xFEFF; // byte-order mark
  }
}
