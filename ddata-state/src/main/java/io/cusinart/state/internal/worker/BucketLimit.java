package io.cusinart.state.internal.worker;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EntryKey;
import java.util.Locale;

/** The limits on the encoded size of a bucket, and the failures that explain them. Stateless. */
public final class BucketLimit {

  /** The limit while a worker runs an earlier release. Two such buckets fit into one frame. */
  public static final int FRAME_BYTES = 128 * 1_024;

  /**
   * The size from which a set or map is spread. A collection that took {@link #FRAME_BYTES} in an
   * earlier release stays below it although its entries have tags, so clients of that release can
   * still read it, and its updates are still atomic.
   */
  static final int HOME_BYTES = 192 * 1_024;

  /** The size up to which collections above {@link #HOME_BYTES} may fill a bucket. */
  static final int LARGE_BYTES = 1_024 * 1_024;

  /** The limit for all other names, for which large collections therefore leave room. */
  static final int MAX_BYTES = 2 * LARGE_BYTES;

  private BucketLimit() {}

  /**
   * Checks the home bucket of a name that is not spread, after a change that has made it grow.
   *
   * @param upgraded true if all workers support large buckets
   */
  static void checkHome(EntryKey name, Bucket next, boolean upgraded) {
    int limit = upgraded ? MAX_BYTES : FRAME_BYTES;
    if (upgraded
        && next.bytes() > LARGE_BYTES
        && name.isOfCollection()
        && next.bytesOfCollection(name) > HOME_BYTES) {
      checkLarge(name, next.bytes(), false);
    }
    if (next.bytes() > limit) {
      throw new RuntimeFailure.Invalid(
          "with this change to [%s], the names that share its bucket would take %d bytes, more than %d; %s%s"
              .formatted(
                  name.name(),
                  next.bytes(),
                  limit,
                  describeFix(next),
                  upgraded ? "" : ", or upgrade all workers"));
    }
  }

  private static String describeFix(Bucket full) {
    return full.largestName()
        .map(largest ->
            String.format(
                Locale.ROOT,
                "spread the content of [%s], which takes %d of them, over several names, or delete some of it",
                largest.getKey(),
                largest.getValue()))
        .orElse("delete some names");
  }

  /**
   * Checks the size to which a large collection would fill a bucket.
   *
   * @param hashed true if the hashes of the new elements have chosen the bucket
   */
  static void checkLarge(EntryKey name, long bytes, boolean hashed) {
    if (bytes > LARGE_BYTES) {
      throw new RuntimeFailure.Invalid(
          "with this change, [%s] would fill a bucket to %d bytes, more than %d; %s"
              .formatted(
                  name.name(),
                  bytes,
                  LARGE_BYTES,
                  hashed
                      ? "all large sets and maps share 1,024 such buckets, so remove elements, or store smaller values"
                      : "its elements share one bucket, because they cannot be hashed by their content or come from a client of an earlier release; use strings, numbers, enums, or records of these without their own equals"));
    }
  }
}
