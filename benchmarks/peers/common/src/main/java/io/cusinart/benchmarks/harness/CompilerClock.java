package io.cusinart.benchmarks.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The CPU time of the JIT compilers of some JVMs, by {@code /proc/PID/task}. Not thread-safe. */
final class CompilerClock {

  /** Linux keeps 15 characters of a thread's name. */
  private static final Pattern COMPILER = Pattern.compile("\\(C[12] CompilerThre\\)");

  private final List<Path> threadFolders;

  /** The last time of each compiler thread, which is kept when a JVM ends an idle one. */
  private final Map<Path, Duration> compilers = new HashMap<>();

  /** The threads that need not be read again, which keeps a reading cheap. */
  private final Set<Path> others = new HashSet<>();

  CompilerClock(Path proc, List<Long> pids) {
    this.threadFolders = pids.stream().map(pid -> proc.resolve(pid + "/task")).toList();
  }

  /** Returns the time that the compilers have used so far. */
  Duration read() throws IOException {
    for (Path folder : threadFolders) {
      try (Stream<Path> threads = Files.list(folder)) {
        threads.filter(thread -> !others.contains(thread)).forEach(this::readThread);
      }
    }
    return compilers.values().stream().reduce(Duration.ZERO, Duration::plus);
  }

  private void readThread(Path thread) {
    try {
      String stat = Files.readString(thread.resolve("stat"));
      if (COMPILER.matcher(stat).find()) {
        compilers.put(thread, CpuReading.parse(stat));
      } else {
        others.add(thread);
      }
    } catch (IOException _) {
      // The thread has just ended.
    }
  }
}
