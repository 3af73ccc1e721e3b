package io.cusinart.core.node.programs;

import io.cusinart.core.leases.LeaseClient;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The threads that a debugger has stopped, at the time of the first question. Not thread-safe. */
final class SuspendedThreads {
  private @Nullable List<ThreadInfo> suspended;

  boolean contains(Thread thread) {
    if (suspended == null) {
      suspended = LeaseClient.isDebugged() ? findSuspended() : List.of();
    }
    return suspended.stream().anyMatch(each -> runs(each, thread));
  }

  private static List<ThreadInfo> findSuspended() {
    return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
        .filter(ThreadInfo::isSuspended)
        .toList();
  }

  /** The JVM reports the carrier of a virtual thread, which only the thread's text names. */
  private static boolean runs(ThreadInfo platform, Thread thread) {
    return thread.isVirtual()
        ? thread.toString().endsWith("@" + platform.getThreadName())
        : thread.threadId() == platform.getThreadId();
  }
}
