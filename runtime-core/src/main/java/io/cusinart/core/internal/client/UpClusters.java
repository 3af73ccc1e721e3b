package io.cusinart.core.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.debug.CommandJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the clusters that {@code cusinart up} runs on this machine. Each {@code up} registers its
 * directory in a file that is named by its process id.
 *
 * @param registry the directory of these files
 */
public record UpClusters(Path registry) {
  private static final String DEFAULT_DIRECTORY = "cusinart-data";
  private static final String CLUSTER_FILE = "cluster.json";

  private record Node(@Nullable String state, @Nullable Map<String, String> endpoints) {}

  private record Cluster(long pid, @Nullable List<Node> nodes) {}

  /** Returns the clusters of the current user. */
  public static UpClusters ofUser() {
    String state = System.getenv("XDG_STATE_HOME");
    Path base =
        state == null || state.isBlank()
            ? Path.of(System.getProperty("user.home", ""), ".local", "state")
            : Path.of(state);
    return new UpClusters(base.resolve("cusinart").resolve("up"));
  }

  /** Registers the cluster of this process, and removes the files of processes that have ended. */
  public Path register(Path directory) throws IOException {
    Files.createDirectories(registry);
    for (Path file : files()) {
      if (!isAlive(Long.parseLong(String.valueOf(file.getFileName())))) {
        Files.deleteIfExists(file);
      }
    }
    Path own = registry.resolve(Long.toString(ProcessHandle.current().pid()));
    return Files.writeString(own, directory.toAbsolutePath().normalize().toString());
  }

  private List<Path> files() {
    try (Stream<Path> files = Files.list(registry)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).matches("[0-9]{1,18}"))
          .sorted()
          .toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  private static boolean isAlive(long pid) {
    return ProcessHandle.of(pid).isPresent();
  }

  /**
   * Returns the directory of the cluster in the working directory, or else of the only one that
   * runs.
   *
   * @throws RuntimeFailure if there is none, or if there are several
   */
  public Path find(Path workingDirectory) {
    return findIfRunning(workingDirectory)
        .orElseThrow(() ->
            new RuntimeFailure.Unavailable(
                "no cluster of `cusinart up` runs on this machine; start one with `cusinart up --nodes 3`, or give the HOST:PORT of a node",
                Duration.ofSeconds(1)));
  }

  /**
   * Like {@link #find}, but returns the default directory if no cluster runs. Its files may show
   * the reason.
   */
  public Path findOrDefault(Path workingDirectory) {
    return findIfRunning(workingDirectory).orElse(workingDirectory.resolve(DEFAULT_DIRECTORY));
  }

  private Optional<Path> findIfRunning(Path workingDirectory) {
    if (runsIn(workingDirectory)) {
      return Optional.of(workingDirectory.resolve(DEFAULT_DIRECTORY));
    }
    List<Path> running = running();
    if (running.size() > 1) {
      throw new RuntimeFailure.Invalid(
          "several clusters of `cusinart up` run on this machine, in %s; pass one as --dir, or give the HOST:PORT of a node"
              .formatted(running));
    }
    return running.stream().findFirst();
  }

  /** Tests if a cluster runs in the default directory below the working directory. */
  public boolean runsIn(Path workingDirectory) {
    return read(workingDirectory.resolve(DEFAULT_DIRECTORY)).isPresent();
  }

  /** Tests if a cluster runs there, or in a registered directory. */
  public boolean anyRuns(Path workingDirectory) {
    return runsIn(workingDirectory) || !running().isEmpty();
  }

  /**
   * Returns the user's profile, if commands without an address use it. They do if it is named.
   * Otherwise an {@code up} in the working directory takes precedence, and so does any other on
   * this machine while the cluster of the profile is stopped.
   *
   * @throws RuntimeFailure.Invalid if the profile is damaged, or named but missing
   */
  public Optional<ClusterProfile> findProfile(Path workingDirectory) {
    if (ClusterProfile.isNamed()) {
      return ClusterProfile.ofUser();
    }
    return runsIn(workingDirectory)
        ? Optional.empty()
        : ClusterProfile.ofUser().filter(profile -> !profile.stopped() || running().isEmpty());
  }

  private List<Path> running() {
    return files().stream()
        .flatMap(file -> directoryIn(file).stream())
        .filter(each -> read(each).isPresent())
        .distinct()
        .toList();
  }

  private static Optional<Path> directoryIn(Path file) {
    try {
      return Optional.of(Path.of(Files.readString(file).strip()));
    } catch (IOException | InvalidPathException _) {
      return Optional.empty();
    }
  }

  private static Optional<Cluster> read(Path directory) {
    try {
      return Optional.of(
              CommandJson.read(Files.readString(directory.resolve(CLUSTER_FILE)), Cluster.class))
          .filter(cluster -> isAlive(cluster.pid()));
    } catch (IOException | RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  /**
   * Returns the addresses of the nodes that are up in the cluster of a directory.
   *
   * @throws RuntimeFailure.Unavailable if there is none
   */
  public static List<String> addressesIn(Path directory) {
    List<String> addresses =
        read(directory).map(Cluster::nodes).orElse(List.of()).stream()
            .filter(node -> "up".equals(node.state()))
            .flatMap(
                node -> Optional.ofNullable(node.endpoints()).map(all -> all.get("node")).stream())
            .toList();
    if (addresses.isEmpty()) {
      throw new RuntimeFailure.Unavailable(
          "no node of %s is up; start `cusinart up`, and wait until it reports its nodes"
              .formatted(directory),
          Duration.ofSeconds(2));
    }
    return addresses;
  }
}
