package io.cusinart.http.internal;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** The share of the process's file descriptors that clients may take. Stateless. */
final class FileDescriptors {

  private static final long MAX_RESERVE = 1_024;

  private FileDescriptors() {}

  /** Returns the limit less a reserve for files and for the connections between nodes. */
  static long forClients() {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        && system.getMaxFileDescriptorCount() > 0) {
      long limit = system.getMaxFileDescriptorCount();
      return limit - Math.min(limit / 2, MAX_RESERVE);
    }
    return Long.MAX_VALUE;
  }
}
