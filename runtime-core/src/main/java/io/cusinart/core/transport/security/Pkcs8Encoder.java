package io.cusinart.core.transport.security;

import java.io.ByteArrayOutputStream;
import java.security.PublicKey;
import java.util.Arrays;

/**
 * Converts private keys from PKCS#1 ({@code RSA PRIVATE KEY}) and SEC 1 ({@code EC PRIVATE KEY}) to
 * PKCS#8 (RFC 5208), the only format that the JDK reads. A key in PKCS#8 consists of a version, the
 * algorithm with its parameters, and the original key. Stateless.
 */
final class Pkcs8Encoder {

  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION = {2, 1, 0};
  private static final int LONG_FORM_BIT = 0x80;

  private Pkcs8Encoder() {}

  /** Converts a key, whose algorithm is that of the certificate's public key. */
  static byte[] encode(byte[] key, PublicKey owner) {
    var content = new ByteArrayOutputStream();
    content.writeBytes(VERSION);
    content.writeBytes(algorithm(owner.getEncoded()));
    content.writeBytes(element(OCTET_STRING, key));
    return element(SEQUENCE, content.toByteArray());
  }

  /**
   * Extracts the algorithm, which is the first element of an X.509 public key and shorter than 128
   * bytes.
   */
  private static byte[] algorithm(byte[] publicKey) {
    int from = 2 + ((publicKey[1] & LONG_FORM_BIT) == 0 ? 0 : publicKey[1] & (LONG_FORM_BIT - 1));
    return Arrays.copyOfRange(publicKey, from, from + 2 + publicKey[from + 1]);
  }

  private static byte[] element(int tag, byte[] content) {
    var element = new ByteArrayOutputStream();
    element.write(tag);
    if (content.length < LONG_FORM_BIT) {
      element.write(content.length);
    } else {
      int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(content.length) + 7) / Byte.SIZE;
      element.write(LONG_FORM_BIT | bytes);
      for (int i = bytes - 1; i >= 0; i--) {
        element.write(content.length >> (Byte.SIZE * i));
      }
    }
    element.writeBytes(content);
    return element.toByteArray();
  }
}
