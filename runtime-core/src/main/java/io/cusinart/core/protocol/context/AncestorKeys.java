package io.cusinart.core.protocol.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;

/**
 * The keys whose results the ancestors of a task are computing. Their hashes are sent in a header,
 * which propagators do not see. Stateless.
 */
public final class AncestorKeys {

  private static final String HEADER = "cusinart.keys";
  private static final int HASH_BYTES = 8;

  /** Keeps the 16 nearest keys. */
  private static final int MAX_CHARS = 16 * 2 * HASH_BYTES;

  private AncestorKeys() {}

  /** Returns the headers with a further key. */
  public static Map<String, String> add(Map<String, String> headers, String key) {
    String hashes = hashOf(key) + headers.getOrDefault(HEADER, "");
    return ContextHeaders.merge(
        headers, Map.of(HEADER, hashes.substring(0, Math.min(hashes.length(), MAX_CHARS))));
  }

  /** Tests if the headers have a key. */
  public static boolean contains(Map<String, String> headers, String key) {
    String hashes = headers.get(HEADER);
    return hashes != null && hashes.contains(hashOf(key));
  }

  /** Returns the other headers. */
  public static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, HEADER);
  }

  private static String hashOf(String key) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(key.getBytes(UTF_8)), 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }
}
