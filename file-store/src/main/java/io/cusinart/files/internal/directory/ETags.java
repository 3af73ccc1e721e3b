package io.cusinart.files.internal.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** The ETags of S3, which are made of MD5 digests. */
public final class ETags {

  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{32}");

  private ETags() {}

  /** Returns a new digest of an algorithm that every JDK has. */
  public static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing);
    }
  }

  /** Returns the ETag of an object that is made of parts: their digests' digest, and the count. */
  public static String ofParts(List<String> etags) {
    MessageDigest all = digest("MD5");
    for (String each : etags) {
      all.update(
          DIGEST.matcher(each).matches() ? HexFormat.of().parseHex(each) : each.getBytes(UTF_8));
    }
    return HexFormat.of().formatHex(all.digest()) + "-" + etags.size();
  }
}
