package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/** A sorted list of names in the directory {@code api}, which may only grow. Immutable. */
record NameList(Path file) {

  static NameList of(String name) {
    return new NameList(Path.of("..", "api", name));
  }

  /** Fails if a recorded line is missing. */
  void assertKeptBy(Set<String> current) throws IOException {
    assertThat(Files.readAllLines(file).stream().filter(line -> !current.contains(line)))
        .as("released lines of %s that were removed or changed", file)
        .isEmpty();
  }

  /** Also fails for a new line, unless {@code -Dapi.write=true} records it. */
  void check(Set<String> current) throws IOException {
    assertKeptBy(current);
    if (Boolean.getBoolean("api.write")) {
      Files.write(file, new TreeSet<>(current));
    }
    var added = new TreeSet<>(current);
    Files.readAllLines(file).forEach(added::remove);
    assertThat(added).as("additions to %s; -Dapi.write=true records them", file).isEmpty();
  }
}
