package io.cusinart.childjvms.isolation;

import io.cusinart.childjvms.MemoryLimit;
import io.cusinart.core.support.exit.ChildProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Measures the memory of the machine or container. Each child JVM has its claim on its command
 * line, so the table of processes shows the claims of all workers, and forgets those that have
 * ended. Thread-safe.
 */
final class HostMemory {
  private static final String CLAIM_OPTION = "-Dcusinart-child-bytes=";
  private static final Pattern CLAIM = Pattern.compile("/java " + CLAIM_OPTION + "(\\d{1,15}) ");
  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  private @Nullable ChildMemory latest;
  private long measuredNanos;

  /** Returns the first JVM option of a child. The system shows only the start of a long command. */
  static String claimOption(long heapBytes) {
    return CLAIM_OPTION + ChildMemory.sizeOf(heapBytes);
  }

  /** Returns a recent measurement. May block. */
  synchronized ChildMemory recent() {
    return latest == null || System.nanoTime() - measuredNanos >= MAX_AGE.toNanos()
        ? measure()
        : latest;
  }

  /** Discards the latest measurement, because a child has ended. */
  synchronized void forget() {
    latest = null;
  }

  /** Measures now. Blocks. */
  synchronized ChildMemory measure() {
    MemoryLimit limit = MemoryLimit.read();
    long total = limit.bytes();
    boolean limited = total < readBytes("meminfo", "MemTotal:").orElse(total);
    List<String> ownGroups = read("self/cgroup");
    Predicate<List<String>> isInside =
        groups -> groups.equals(ownGroups) || limit.parentContains(groups);
    List<ChildMemory.Usage> processes =
        ChildProcesses.listAll().stream()
            .map(each -> new Started(each, each.info()))
            .sorted(Started.OLDEST_FIRST)
            .filter(each -> limited || each.claimBytes() > 0)
            .map(each ->
                new ChildMemory.Usage(
                    each.process().pid(),
                    readBytes(each.process().pid() + "/status", "RssAnon:").orElse(0),
                    each.claimBytes(),
                    !limited || isInside.test(read(each.process().pid() + "/cgroup"))))
            .toList();
    var host =
        new ChildMemory.Host(
            total, limited, readBytes("meminfo", "MemAvailable:").orElse(total), processes);
    ChildMemory now =
        ChildMemory.of(host, ProcessHandle.current().pid(), Runtime.getRuntime().maxMemory());
    latest = now;
    measuredNanos = System.nanoTime();
    return now;
  }

  private record Started(ProcessHandle process, ProcessHandle.Info info) {
    static final Comparator<Started> OLDEST_FIRST =
        Comparator.comparing((Started each) -> each.info.startInstant().orElse(Instant.MIN))
            .thenComparing(Started::process);

    long claimBytes() {
      Optional<Matcher> claim = info.commandLine().map(CLAIM::matcher).filter(Matcher::find);
      return claim.map(found -> Long.parseLong(found.group(1))).orElse(0L);
    }
  }

  private static OptionalLong readBytes(String file, String key) {
    return read(file).stream()
        .filter(line -> line.startsWith(key))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
        .findFirst();
  }

  /** Returns the lines of a file in {@code /proc}, which only Linux has. */
  private static List<String> read(String file) {
    try {
      return Files.readAllLines(Path.of("/proc", file), StandardCharsets.ISO_8859_1);
    } catch (IOException | UncheckedIOException _) {
      return List.of();
    }
  }
}
