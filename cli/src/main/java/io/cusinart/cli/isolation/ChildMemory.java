package io.cusinart.cli.isolation;

import com.sun.management.OperatingSystemMXBean;
import io.cusinart.core.internal.exit.ChildProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The memory that the child JVMs of one worker may take together. Immutable.
 *
 * @param roomBytes includes what the present children use
 */
record ChildMemory(long roomBytes) {
  private static final long MIB = 1 << 20;

  /** The smallest heap of a child, and the unit of all others. */
  static final long MIN_HEAP_BYTES = 64 * MIB;

  /** The memory of a JVM outside its heap. */
  private static final long OVERHEAD_BYTES = 128 * MIB;

  /** Fewer children run at once if their share of the memory is less than this. */
  private static final long PREFERRED_HEAP_BYTES = 512 * MIB;

  /**
   * Measures the free memory of the machine, and what the worker's full heap and its other
   * processes leave of the machine or container. Blocks.
   */
  static ChildMemory measure(Set<Long> children) {
    long left =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize()
            - Runtime.getRuntime().maxMemory()
            - OVERHEAD_BYTES;
    long free = read("meminfo", "MemAvailable:").orElse(left);
    for (ProcessHandle each : ChildProcesses.descendantsOf(ProcessHandle.current())) {
      long used = read(each.pid() + "/status", "RssAnon:").orElse(0L);
      if (children.contains(each.pid())) {
        free += used;
      } else {
        left -= used;
      }
    }
    return new ChildMemory(Math.max(0, Math.min(free, left)));
  }

  private static Optional<Long> read(String file, String key) {
    try (Stream<String> lines = Files.lines(Path.of("/proc", file), StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> line.startsWith(key))
          .findFirst()
          .map(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10);
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  /** Returns the heap in which the declared memory fits the old generation, which is two thirds. */
  static long heapFor(long declaredBytes) {
    return (Math.ceilDiv(declaredBytes + declaredBytes / 2, MIN_HEAP_BYTES) + 1) * MIN_HEAP_BYTES;
  }

  /** Returns the heap of a child whose task declares nothing, if so many are to share the room. */
  long defaultHeap(int children, long workerHeapBytes) {
    long share =
        Math.max(
            roomBytes / children - OVERHEAD_BYTES,
            Math.min(PREFERRED_HEAP_BYTES, roomBytes - OVERHEAD_BYTES));
    long ofWorker = Math.ceilDiv(workerHeapBytes, MIN_HEAP_BYTES);
    return Math.max(1, Math.min(share / MIN_HEAP_BYTES, ofWorker)) * MIN_HEAP_BYTES;
  }

  /** Returns the memory that a child with this heap may come to use. */
  static long sizeOf(long heapBytes) {
    return heapBytes + OVERHEAD_BYTES;
  }
}
