package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A sorted list of names in the directory {@code api}. Immutable.
 *
 * @param recordsChanges whether a difference is written to the file instead of failing the test
 */
public record NameList(Path file, boolean recordsChanges) {

  /** Returns a list that records changes under {@code -Dapi.write=true}. */
  public static NameList of(String name) {
    return new NameList(Path.of("..", "api", name), Boolean.getBoolean("api.write"));
  }

  /** Fails for a missing and for a new line, unless this list records changes. */
  public void check(Set<String> current) throws IOException {
    if (recordsChanges) {
      Files.write(file, new TreeSet<>(current));
    }
    List<String> recorded = Files.readAllLines(file);
    assertThat(recorded.stream().filter(line -> !current.contains(line)))
        .as("removed or changed lines of %s; see \"The API\" in CONTRIBUTING.md", file)
        .isEmpty();
    var added = new TreeSet<>(current);
    recorded.forEach(added::remove);
    assertThat(added).as("additions to %s; -Dapi.write=true records them", file).isEmpty();
  }

  /** Checks names that appear gradually. One that is missing after the timeout is removed. */
  void awaitAndCheck(Supplier<Set<String>> current, Duration timeout) throws IOException {
    List<String> recorded = Files.readAllLines(file);
    try {
      await().atMost(timeout).until(() -> current.get().containsAll(recorded));
    } catch (ConditionTimeoutException _) {
      // The check reports or records the missing names.
    }
    check(current.get());
  }
}
