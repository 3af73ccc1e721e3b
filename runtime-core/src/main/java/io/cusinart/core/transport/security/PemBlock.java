package io.cusinart.core.transport.security;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file (RFC 7468). Text outside the blocks is a comment. Immutable.
 *
 * @param label the label, as in {@code -----BEGIN CERTIFICATE-----}
 * @param body the lines between the markers
 */
record PemBlock(String label, String body) {

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,64})-----");

  /** Returns the blocks of this text in order, up to the first that is not terminated. */
  static List<PemBlock> read(String text) {
    var blocks = new ArrayList<PemBlock>();
    Matcher begin = BEGIN.matcher(text);
    int from = 0;
    while (begin.find(from)) {
      String label = begin.group(1);
      String last = "-----END " + label + "-----";
      int end = text.indexOf(last, begin.end());
      if (end < 0) {
        return blocks;
      }
      blocks.add(new PemBlock(label, text.substring(begin.end(), end)));
      from = end + last.length();
    }
    return blocks;
  }

  boolean isCertificate() {
    return label.equals("CERTIFICATE") || label.equals("X509 CERTIFICATE");
  }

  boolean isKey() {
    return label.endsWith("PRIVATE KEY");
  }

  /** Returns whether the block is protected by a password. */
  boolean isEncrypted() {
    return label.startsWith("ENCRYPTED") || body.contains("ENCRYPTED");
  }

  /**
   * Decodes the body.
   *
   * @throws IllegalArgumentException if the body is not valid Base64
   */
  byte[] bytes() {
    return Base64.getMimeDecoder().decode(body);
  }

  /** Omits the body, which may be a private key. */
  @Override
  public String toString() {
    return "PemBlock[" + label + "]";
  }
}
