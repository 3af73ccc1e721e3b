package io.cusinart.benchmarks.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The CPU time that some processes have used, user and system time, according to {@code
 * /proc/PID/stat}. Immutable.
 *
 * <p>Linux reports CPU time in hundredths of a second on all machines.
 */
public record CpuReading(Map<Long, Duration> used) {

  private static final long MILLIS_PER_TICK = 10;
  // Indices of utime and stime (fields 14 and 15) after the process name is cut off; field 3 is
  // then first.
  private static final int USER = 14 - 3;
  private static final int SYSTEM = 15 - 3;

  /** Makes a defensive copy of the map. */
  public CpuReading {
    used = Map.copyOf(used);
  }

  /**
   * Reads the CPU times of these processes.
   *
   * @throws MeasurementFailure if one of them does not exist
   */
  public static CpuReading of(Collection<Long> pids) {
    var used = new TreeMap<Long, Duration>();
    for (long pid : pids) {
      try {
        used.put(pid, parse(Files.readString(Path.of("/proc", Long.toString(pid), "stat"))));
      } catch (IOException gone) {
        throw new MeasurementFailure(
            "cannot read the CPU time of process %d: %s".formatted(pid, gone.getMessage()));
      }
    }
    return new CpuReading(used);
  }

  /**
   * Parses the line. The process name is in parentheses, and may contain spaces and parentheses.
   */
  static Duration parse(String stat) {
    int nameEnds = stat.lastIndexOf(')');
    String[] fields = stat.substring(nameEnds + 1).strip().split(" ", -1);
    if (nameEnds < 0 || fields.length <= SYSTEM) {
      throw new MeasurementFailure("no line of /proc/PID/stat: [%s]".formatted(stat.strip()));
    }
    long ticks = Long.parseLong(fields[USER]) + Long.parseLong(fields[SYSTEM]);
    return Duration.ofMillis(ticks * MILLIS_PER_TICK);
  }

  /**
   * Returns the CPU time that the processes have used together since an earlier reading.
   *
   * @throws MeasurementFailure if the earlier reading is of other processes
   */
  public Duration since(CpuReading earlier) {
    if (!used.keySet().equals(earlier.used.keySet())) {
      throw new MeasurementFailure(
          "CPU times of processes %s and %s cannot be compared"
              .formatted(earlier.used.keySet(), used.keySet()));
    }
    return sum().minus(earlier.sum());
  }

  private Duration sum() {
    return used.values().stream().reduce(Duration.ZERO, Duration::plus);
  }
}
