package io.cusinart.core.code;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Lists the files whose code this process has mapped, as described in proc(5). Stateless. */
final class MappedLibraries {
  private static final int FIELDS = 6;
  private static final String DELETED = " (deleted)";

  private MappedLibraries() {}

  /** Returns the real paths, also of deleted files; empty on a system without {@code /proc}. */
  static Optional<Set<String>> read() {
    try {
      byte[] maps = Files.readAllBytes(Path.of("/proc/self/maps"));
      return Optional.of(parse(new String(maps, StandardCharsets.UTF_8)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  static Set<String> parse(String maps) {
    return maps.lines()
        .filter(line -> line.contains("xp ") && line.contains("/"))
        .map(line -> line.split(" +", FIELDS))
        .filter(fields -> fields.length == FIELDS && fields[1].endsWith("xp"))
        .map(fields -> fields[FIELDS - 1])
        .map(path -> path.endsWith(DELETED) ? path.substring(0, path.lastIndexOf(DELETED)) : path)
        .collect(Collectors.toSet());
  }
}
