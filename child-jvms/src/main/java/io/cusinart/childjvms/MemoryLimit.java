package io.cusinart.childjvms;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The memory of the machine, or the least limit of the control groups around this process. The JDK
 * reads only that of the process's own group (JDK-8336881), but Slurm and systemd limit a parent.
 * Immutable.
 *
 * @param parent the group of cgroup v2 whose limit is below the one that the JDK reports
 */
public record MemoryLimit(long bytes, Optional<Path> parent) {
  private static final String UNIFIED = "0::";

  /** Reads the limit of this process. Blocks. */
  public static MemoryLimit read() {
    return read(
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize(),
        linesOf(Path.of("/proc/self/cgroup")),
        Path.of("/sys/fs/cgroup"));
  }

  /**
   * Lowers a limit to that of the parents of a process with these lines in its file {@code cgroup}.
   */
  static MemoryLimit read(long ownBytes, List<String> groups, Path mount) {
    var least = new MemoryLimit(ownBytes, Optional.empty());
    Path own = unifiedGroupIn(groups).orElse(Path.of("/"));
    for (Path group = own.getParent(); group != null; group = group.getParent()) {
      for (String line : linesOf(Path.of(mount.toString(), group.toString(), "memory.max"))) {
        if (!line.equals("max") && Long.parseLong(line) < least.bytes()) {
          least = new MemoryLimit(Long.parseLong(line), Optional.of(group));
        }
      }
    }
    return least;
  }

  /** Tests if a process with these lines in its file {@code cgroup} is below the limited parent. */
  public boolean parentContains(List<String> groups) {
    return parent.isPresent()
        && unifiedGroupIn(groups).filter(group -> group.startsWith(parent.get())).isPresent();
  }

  /** A path through {@code ..} lies outside the cgroup namespace of this process. */
  private static Optional<Path> unifiedGroupIn(List<String> groups) {
    return groups.stream()
        .filter(line -> line.startsWith(UNIFIED))
        .map(line -> Path.of(line.substring(UNIFIED.length())))
        .filter(group -> !group.startsWith("/.."))
        .findFirst();
  }

  /** Only Linux has these files, and a group without the memory controller has no limit. */
  private static List<String> linesOf(Path file) {
    try {
      return Files.readAllLines(file, StandardCharsets.UTF_8);
    } catch (IOException _) {
      return List.of();
    }
  }
}
