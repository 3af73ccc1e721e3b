package io.cusinart.core.transport.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * The way in which Linux shows user IDs to a process. Immutable.
 *
 * @param overflowId the one ID under which all unmapped accounts appear; empty if all are mapped
 */
record UserNamespace(OptionalLong overflowId) {
  private static final long ALL_IDS = 0xFFFF_FFFFL;
  private static final String DEFAULT_OVERFLOW_ID = "65534";

  /** That of this process. A kernel without user namespaces has no map. */
  static final UserNamespace OWN =
      of(
          read("/proc/self/uid_map", "0 0 " + ALL_IDS),
          read("/proc/sys/kernel/overflowuid", DEFAULT_OVERFLOW_ID).getFirst());

  /** Parses the ranges of {@code uid_map}, each of which ends with its length. */
  static UserNamespace of(List<String> ranges, String overflowId) {
    long mapped =
        ranges.stream().mapToLong(range -> Long.parseLong(range.strip().split(" +", -1)[2])).sum();
    return new UserNamespace(
        mapped < ALL_IDS ? OptionalLong.of(Long.parseLong(overflowId)) : OptionalLong.empty());
  }

  private static List<String> read(String file, String ifMissing) {
    try {
      return Files.readAllLines(Path.of(file));
    } catch (IOException _) {
      return List.of(ifMissing);
    }
  }

  /** Returns the account that the kernel shows under this ID. */
  Account accountOf(long userId) {
    return overflowId.equals(OptionalLong.of(userId))
        ? Account.Unknown.UNMAPPED
        : new Account.Known(userId);
  }
}
