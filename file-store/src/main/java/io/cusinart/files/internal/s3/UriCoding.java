package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;

/** The percent-encoding of RFC 3986, with UTF-8. */
final class UriCoding {

  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private UriCoding() {}

  /** Encodes all characters except the unreserved ones. */
  static String encode(String text) {
    var encoded = new StringBuilder();
    for (byte each : text.getBytes(UTF_8)) {
      if (each > 0 && (Character.isLetterOrDigit(each) || "-._~".indexOf(each) >= 0)) {
        encoded.append((char) each);
      } else {
        encoded.append('%').append(HEX.toHexDigits(each));
      }
    }
    return encoded.toString();
  }

  static String encodePath(String text) {
    return encode(text).replace("%2F", "/");
  }

  /** Decodes a part of a request line, which has one character for each byte. */
  static String decode(String raw) {
    var bytes = ByteBuffer.allocate(raw.length());
    try {
      int at = 0;
      while (at < raw.length()) {
        boolean escaped = raw.charAt(at) == '%';
        bytes.put((byte) (escaped ? HexFormat.fromHexDigits(raw, at + 1, at + 3) : raw.charAt(at)));
        at += escaped ? 3 : 1;
      }
      return UTF_8.newDecoder().decode(bytes.flip()).toString();
    } catch (CharacterCodingException | IllegalArgumentException | IndexOutOfBoundsException _) {
      throw new S3Exception(
          400, "InvalidURI", "[%s] is not percent-encoded UTF-8".formatted(S3Exception.shown(raw)));
    }
  }

  /**
   * Returns a text as the value of a header, with one character for each byte.
   *
   * @throws S3Exception if it has a control character, which could end the header
   */
  static String toHeaderValue(String name, String text) {
    if (text.chars().anyMatch(each -> (each < ' ' && each != '\t') || each == 0x7F)) {
      throw S3Exception.invalid(
          "the parameter %s has a control character; remove it".formatted(S3Exception.shown(name)));
    }
    return new String(text.strip().getBytes(UTF_8), ISO_8859_1);
  }
}
