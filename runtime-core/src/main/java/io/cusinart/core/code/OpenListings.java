package io.cusinart.core.code;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Counts the streams of {@code Files.list} that a build has not closed, by the line that has opened
 * them. Unlike most other files, they are not closed by a garbage collection. Thread-safe.
 */
final class OpenListings {
  /** The JDK duplicates the descriptor of a directory. */
  private static final int DESCRIPTORS_EACH = 2;

  private final Map<String, AtomicLong> descriptors = new ConcurrentHashMap<>();

  void track(Stream<?> listing, StackTraceElement caller) {
    AtomicLong count =
        descriptors.computeIfAbsent(UserFrames.format(caller), _ -> new AtomicLong());
    count.addAndGet(DESCRIPTORS_EACH);
    var _ = listing.onClose(() -> count.addAndGet(-DESCRIPTORS_EACH));
  }

  /** Returns the lines that have open listings, as those of this program. */
  Stream<BuildRemains.Listings> unclosed(long program) {
    return descriptors.entrySet().stream()
        .map(each -> new BuildRemains.Listings(program, each.getKey(), each.getValue().get()))
        .filter(each -> each.descriptors() > 0);
  }
}
