package io.cusinart.benchmarks.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The voluntary context switches of the threads of some processes, according to {@code
 * /proc/PID/task}. Immutable.
 */
record ContextSwitches(Map<Path, Long> byThread) {

  /** Makes a defensive copy of the map. */
  ContextSwitches {
    byThread = Map.copyOf(byThread);
  }

  /** Reads the counts of these processes. */
  static ContextSwitches of(Collection<Long> pids) throws IOException {
    var counts = new HashMap<Path, Long>();
    for (long pid : pids) {
      try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
        threads.forEach(thread -> counts.put(thread, read(thread)));
      }
    }
    return new ContextSwitches(counts);
  }

  private static long read(Path thread) {
    try {
      String status = Files.readString(thread.resolve("status"));
      return ProcessSize.number(status, "voluntary_ctxt_switches:");
    } catch (IOException _) {
      // The thread has just ended.
      return 0;
    }
  }

  /** Returns the switches since an earlier reading, without those of threads that have ended. */
  long since(ContextSwitches earlier) {
    return byThread.entrySet().stream()
        .mapToLong(each -> each.getValue() - earlier.byThread.getOrDefault(each.getKey(), 0L))
        .filter(difference -> difference > 0)
        .sum();
  }
}
