package io.cusinart.core.node.programs;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.OptionalLong;

/** Counts the file descriptors of this process, even if none is free. Not thread-safe. */
public final class DescriptorTable {
  private static final File FOLDER = new File("/proc/self/fd");

  /** The pause for each descriptor between two counts that have to list them all. */
  private static final long PAUSE_NANOS = 10_000;

  private final Optional<UnixOperatingSystemMXBean> system =
      ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
          ? Optional.of(unix)
          : Optional.empty();

  private long listed;
  private long listedNanos = System.nanoTime();

  /** Returns the limit, which is not positive if it is unknown. */
  public long limit() {
    return system.map(UnixOperatingSystemMXBean::getMaxFileDescriptorCount).orElse(0L);
  }

  /** Returns the number of open descriptors; empty if another count would cost too much now. */
  OptionalLong countOpen() {
    // Since Linux 6.2, the size of the folder is the number of its entries.
    long size = FOLDER.length();
    return size > 0 ? OptionalLong.of(size) : countByListing();
  }

  OptionalLong countByListing() {
    try {
      // This shows at once that none is free, however old the last count is.
      new FileInputStream(DescriptorReserve.FILE).close();
      if (System.nanoTime() - listedNanos < listed * PAUSE_NANOS) {
        return OptionalLong.empty();
      }
      listed = system.map(UnixOperatingSystemMXBean::getOpenFileDescriptorCount).orElse(0L);
      listedNanos = System.nanoTime();
      return OptionalLong.of(listed);
    } catch (IOException | InternalError _) { // the latter if the JDK cannot open the folder
      listed = 0;
      return OptionalLong.of(limit());
    }
  }
}
