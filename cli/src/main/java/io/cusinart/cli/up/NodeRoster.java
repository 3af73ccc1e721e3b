package io.cusinart.cli.up;

import io.cusinart.core.storage.datadir.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes that belong to the cluster in a directory, one name per line in the file {@code nodes}.
 * All of them may hold replicas, so the next start must include them. Not thread-safe.
 */
public final class NodeRoster {

  static final Comparator<String> BY_NUMBER =
      Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

  private final Path directory;
  private final AtomicFile file;
  private List<String> saved = List.of();

  /** Creates the roster of this directory, which need not exist. */
  public NodeRoster(Path directory) {
    this.directory = directory;
    this.file = new AtomicFile(directory.resolve("nodes"));
  }

  /**
   * Returns the listed nodes that have a data directory, and further ones if they are fewer than
   * {@code minimum}. Without the file, every node with a data directory counts as listed.
   *
   * @throws UncheckedIOException if the file cannot be read
   */
  public List<String> namesToStart(int minimum) {
    Optional<List<String>> listed = read();
    var names = new TreeSet<>(BY_NUMBER);
    allNames()
        .filter(name -> listed.isEmpty() || listed.get().contains(name))
        .filter(name -> Files.isDirectory(directory.resolve(name)))
        .forEach(names::add);
    names.addAll(
        allNames()
            .filter(name -> !names.contains(name))
            .limit(Math.max(0, minimum - names.size()))
            .toList());
    return List.copyOf(names);
  }

  private static Stream<String> allNames() {
    return IntStream.rangeClosed(1, LocalClusterSettings.MAX_NODES)
        .mapToObj(LocalClusterSupervisor::nodeName);
  }

  private Optional<List<String>> read() {
    try {
      return Files.isRegularFile(file.path())
          ? file.read().map(text -> text.lines().map(String::strip).toList())
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot read %s: delete it to start every node that has a data directory"
              .formatted(file.path()),
          e);
    }
  }

  /** Stores the names durably, unless they are unchanged. */
  void save(List<String> names) {
    if (!names.equals(saved)) {
      file.replace((String.join("\n", names) + "\n").getBytes(StandardCharsets.UTF_8));
      saved = List.copyOf(names);
    }
  }
}
