package io.cusinart.core.node.programs;

import io.cusinart.core.code.LibraryRemains.Copy;
import java.io.File;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The cost of the native libraries that ended programs have left on a worker. Immutable.
 *
 * @param threads the merged threads of the libraries
 * @param freeBytes the space that is left in the temporary directory
 */
record LibraryUsage(List<Copy> copies, List<Leftover> threads, long freeBytes) {
  static final long MIB = 1 << 20;
  static final int MAX_THREADS = 32;

  private static final long WARNING_BYTES = 32 * MIB;
  private static final long MIN_LIMIT_BYTES = 8 * MIB;
  private static final long MAX_LIMIT_BYTES = 256 * MIB;

  /** Leaves room for the next run, also if several workers share the temporary directory. */
  private static final int FREE_SPACE_DIVISOR = 4;

  /** The UUID or the long number that makes the name of a temporary file unique. */
  private static final Pattern UNIQUE_PART =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|[0-9]{6,}");

  long bytes() {
    return copies.stream().mapToLong(Copy::bytes).sum();
  }

  long limitBytes() {
    return Math.clamp(freeBytes / FREE_SPACE_DIVISOR, MIN_LIMIT_BYTES, MAX_LIMIT_BYTES);
  }

  boolean isRestartDue() {
    return bytes() >= limitBytes() || Leftover.total(threads) >= MAX_THREADS;
  }

  boolean isReported() {
    return isRestartDue() || bytes() >= WARNING_BYTES || !threads.isEmpty();
  }

  /** Returns the name of the library whose copies take the most bytes, with their sum. */
  Optional<Map.Entry<String, Long>> findLargest() {
    var sums = new LinkedHashMap<String, Long>();
    copies.forEach(each -> sums.merge(nameOf(each), each.bytes(), Long::sum));
    return sums.entrySet().stream().max(Map.Entry.comparingByValue());
  }

  /** Returns the numbers of copies by program and library. */
  List<Leftover> origins() {
    return Leftover.merge(
        copies.stream()
            .map(each ->
                new Leftover(Leftover.Kind.NATIVE_LIBRARIES, each.program(), nameOf(each), 1))
            .toList());
  }

  private static String nameOf(Copy copy) {
    return UNIQUE_PART.matcher(new File(copy.path()).getName()).replaceAll("*");
  }
}
