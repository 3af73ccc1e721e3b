package io.cusinart.core.execution;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the state of threads from Linux. On a busy machine, only the state tells a thread that
 * waits for a processor from one that sleeps. On other systems, no thread is known to be awake.
 */
final class KernelThreads {
  private static final Path PROC = Path.of("/proc");
  private static final Duration TICK = Duration.ofMillis(10);
  private static final int FIRST_TIME_FIELD = 11;
  private static final int END_OF_TIME_FIELDS = 15;

  private KernelThreads() {}

  /** Returns the directory of the calling thread, which must be a platform thread. */
  static Optional<Path> current() {
    try {
      return Optional.of(PROC.resolve("thread-self").toRealPath());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Tests if a thread runs, or waits for a processor or a disk. */
  static boolean isAwake(Path thread) {
    return readStat(thread)
        .filter(fields -> Set.of("R", "D").contains(fields.getFirst()))
        .isPresent();
  }

  /** Tests if any thread of a process is awake. */
  static boolean isAwake(ProcessHandle process) {
    Path threads = PROC.resolve(process.pid() + "/task");
    String[] ids = threads.toFile().list();
    return ids != null && Arrays.stream(ids).anyMatch(id -> isAwake(threads.resolve(id)));
  }

  /**
   * Returns the CPU time of a process. On Linux, it includes the children that have ended, which do
   * all the work of a shell script. On macOS, it is unknown for other processes.
   */
  static Optional<Duration> cpuTimeOf(ProcessHandle process) {
    return readStat(PROC.resolve(Long.toString(process.pid())))
        .map(fields -> fields.subList(FIRST_TIME_FIELD, END_OF_TIME_FIELDS))
        .map(times -> TICK.multipliedBy(times.stream().mapToLong(Long::parseLong).sum()))
        .or(() -> process.info().totalCpuDuration());
  }

  /** Returns the fields that follow the name; see proc_pid_stat(5). */
  private static Optional<List<String>> readStat(Path directory) {
    try {
      String stat = Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1);
      return Optional.of(List.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1)))
          .filter(fields -> fields.size() >= END_OF_TIME_FIELDS);
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
