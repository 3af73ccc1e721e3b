package io.cusinart.files.internal.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import java.util.Comparator;
import java.util.regex.Pattern;

/** The rules for the names of buckets and the keys of objects, which are those of S3. */
public final class ObjectNames {

  static final int MAX_KEY_BYTES = 1_024;

  /** The order of UTF-8 bytes, which is that of code points. */
  public static final Comparator<String> ORDER = ObjectNames::compare;

  private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

  private ObjectNames() {}

  /** Checks the name of a new bucket. */
  public static void checkBucket(String name) {
    if (!BUCKET.matcher(name).matches() || name.contains("..")) {
      throw new RefusedException(
          Reason.INVALID_BUCKET_NAME,
          "a bucket's name must be 3 to 63 of a-z 0-9 . - and begin and end with a letter or digit, but is [%s]"
              .formatted(HealthIssue.oneLine(name, 80)));
    }
  }

  /** Checks a key. */
  public static void checkKey(String key) {
    if (key.isEmpty()) {
      throw new RefusedException(Reason.INVALID, "a key must have at least one character");
    }
    checkPrefix(key);
  }

  /** Checks the beginning of a key. */
  public static void checkPrefix(String prefix) {
    byte[] bytes = prefix.getBytes(UTF_8);
    if (bytes.length > MAX_KEY_BYTES) {
      throw new RefusedException(
          Reason.KEY_TOO_LONG,
          "a key has %s bytes of UTF-8, and the limit is %s; use a shorter one"
              .formatted(bytes.length, MAX_KEY_BYTES));
    }
    if (!new String(bytes, UTF_8).equals(prefix)) {
      throw new RefusedException(
          Reason.INVALID, "a key must be valid Unicode, but has half of a surrogate pair");
    }
  }

  private static int compare(String first, String second) {
    int common = Math.min(first.length(), second.length());
    for (int i = 0; i < common; i++) {
      if (first.charAt(i) != second.charAt(i)) {
        return Integer.compare(rank(first.charAt(i)), rank(second.charAt(i)));
      }
    }
    return Integer.compare(first.length(), second.length());
  }

  /** Moves surrogates behind all other characters, where their code points are. */
  private static int rank(char unit) {
    return Character.isSurrogate(unit) ? unit + 0x1_0000 : unit;
  }
}
