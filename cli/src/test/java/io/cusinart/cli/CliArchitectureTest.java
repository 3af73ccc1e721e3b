package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The dependencies between the packages of the command, as their sources name them. */
final class CliArchitectureTest {
  private static final Path SOURCES = Path.of("src/main/java/io/cusinart/cli");
  private static final Pattern REFERENCE = Pattern.compile("io\\.cusinart\\.cli\\.([a-z]+)\\.");

  @Test
  void packagesFormNoCycle() throws IOException {
    Map<String, Set<String>> uses = readDependencies();
    assertThat(uses.get("admin")).contains("remote");

    // Removes packages that use none of the remaining ones, until all are gone or there is none.
    boolean removed = true;
    while (removed) {
      Set<String> remaining = Set.copyOf(uses.keySet());
      removed = uses.values().removeIf(used -> Collections.disjoint(used, remaining));
    }

    assertThat(uses).as("packages that are in a cycle or depend on one").isEmpty();
  }

  private static Map<String, Set<String>> readDependencies() throws IOException {
    var uses = new TreeMap<String, Set<String>>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        String own = SOURCES.relativize(file).getName(0).toString();
        Set<String> used = uses.computeIfAbsent(own, _ -> new TreeSet<>());
        REFERENCE.matcher(Files.readString(file)).results().forEach(hit -> used.add(hit.group(1)));
        used.remove(own);
      }
    }
    return uses;
  }
}
