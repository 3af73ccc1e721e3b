package io.cusinart.files.internal.directory;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest writes that gave an object the content that it already had, so that its splits stay
 * valid. No command reads this, and no snapshot has it. A replica that has forgotten a write only
 * makes a task list its splits again. Not thread-safe.
 */
final class RepeatedWrites {

  static final int MAX_WRITES = 10_000;

  /** For the version of such a write, the version since which the object has had that content. */
  private final NavigableMap<Long, Long> unchangedSince = new TreeMap<>();

  void record(@Nullable ObjectEntry replaced, ObjectEntry written) {
    if (replaced != null
        && replaced.size() == written.size()
        && replaced.etag().equals(written.etag())) {
      unchangedSince.put(written.version(), firstVersionOf(replaced.version()));
      if (unchangedSince.size() > MAX_WRITES) {
        unchangedSince.pollFirstEntry();
      }
    }
  }

  /** Tests two versions of one object. */
  boolean haveSameContent(long earlier, long later) {
    return firstVersionOf(later) <= earlier && earlier <= later;
  }

  private long firstVersionOf(long version) {
    return unchangedSince.getOrDefault(version, version);
  }
}
