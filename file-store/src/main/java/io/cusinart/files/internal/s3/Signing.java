package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cusinart.files.internal.directory.ETags;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The primitives that both versions of S3's signatures use. */
final class Signing {

  private static final Duration MAX_SKEW = Duration.ofMinutes(15);

  private Signing() {}

  /** Signs a text that has one character for each byte. */
  static byte[] hmac(String algorithm, byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance(algorithm);
      mac.init(new SecretKeySpec(key, algorithm));
      return mac.doFinal(text.getBytes(ISO_8859_1));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }

  static String sha256(String text) {
    return HexFormat.of().formatHex(ETags.digest("SHA-256").digest(text.getBytes(ISO_8859_1)));
  }

  /** Compares in constant time. */
  static boolean matches(String expected, String given) {
    return MessageDigest.isEqual(expected.getBytes(ISO_8859_1), given.getBytes(ISO_8859_1));
  }

  static S3Exception mismatch() {
    return new S3Exception(
        403,
        "SignatureDoesNotMatch",
        "the signature is wrong; check the secret key, and that no proxy changes the request");
  }

  static S3Exception malformed(String problem) {
    return new S3Exception(400, "AuthorizationHeaderMalformed", problem);
  }

  static S3Exception expired() {
    return S3Exception.denied("the URL has expired; sign a new one");
  }

  static void checkSkew(Instant signed, Instant now) {
    if (Duration.between(signed, now).abs().compareTo(MAX_SKEW) > 0) {
      throw new S3Exception(
          403,
          "RequestTimeTooSkewed",
          "the request was signed at %s, more than 15 minutes from the node's time %s; correct the clock"
              .formatted(signed, now));
    }
  }
}
