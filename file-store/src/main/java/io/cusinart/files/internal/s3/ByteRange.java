package io.cusinart.files.internal.s3;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of bytes as a client has asked for it. Immutable.
 *
 * @param from the first byte; counted from the end if it is negative
 * @param to the byte behind the range
 */
record ByteRange(long from, long to) {

  static final ByteRange ALL = new ByteRange(0, Long.MAX_VALUE);

  private static final Pattern ONE_RANGE = Pattern.compile("bytes=([0-9]*)-([0-9]*)");
  private static final int MAX_DIGITS = 18;

  /** Parses a header. As in S3, a malformed one and one with several ranges count as absent. */
  static Optional<ByteRange> parse(String header) {
    Matcher range = ONE_RANGE.matcher(header);
    if (!range.matches() || header.equals("bytes=-")) {
      return Optional.empty();
    } else if (range.group(1).isEmpty()) {
      long suffix = number(range.group(2));
      return Optional.of(new ByteRange(suffix == 0 ? Long.MAX_VALUE : -suffix, Long.MAX_VALUE));
    }
    long from = number(range.group(1));
    long to = range.group(2).isEmpty() ? Long.MAX_VALUE : number(range.group(2)) + 1;
    return from < to ? Optional.of(new ByteRange(from, to)) : Optional.empty();
  }

  private static long number(String digits) {
    return digits.length() > MAX_DIGITS ? Long.MAX_VALUE - 1 : Long.parseLong(digits);
  }

  /** Returns the part of this range that an object has, which may be empty. */
  ByteRange within(long size) {
    return new ByteRange(Math.clamp(from < 0 ? size + from : from, 0, size), Math.min(to, size));
  }

  long length() {
    return to - from;
  }

  static S3Exception unsatisfiable(long size) {
    return new S3Exception(
        416,
        "InvalidRange",
        "the range is outside of the object, which has %s bytes".formatted(size));
  }
}
