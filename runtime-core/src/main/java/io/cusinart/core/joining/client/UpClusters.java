package io.cusinart.core.joining.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.json.VersionedJson;
import io.cusinart.core.transport.security.AllowedAccounts;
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
public record UpClusters(Path registry) implements ClusterFinder.Ups {

  /** The format of {@code cluster.json}. */
  public static final VersionedJson FORMAT = new VersionedJson(1);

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

  /** Returns a finder that chooses among these clusters and the user's profile. */
  public ClusterFinder finderIn(Path workingDirectory) {
    return new ClusterFinder(
        workingDirectory.resolve(DEFAULT_DIRECTORY),
        this,
        ClusterProfile.isNamed(),
        ClusterProfile::ofUser);
  }

  @Override
  public boolean runsIn(Path directory) {
    try {
      return read(directory).filter(cluster -> isAlive(cluster.pid())).isPresent();
    } catch (RuntimeFailure.Invalid _) {
      // A later version is reported only to a command that chooses this cluster.
      return true;
    }
  }

  @Override
  public boolean isForeign(Path directory) {
    try {
      return read(directory)
          .filter(cluster -> isAlive(cluster.pid()) && !isRegistered(cluster.pid(), directory))
          .map(Cluster::nodes)
          .filter(nodes -> AllowedAccounts.isAnyForeign(addressesOf(nodes)))
          .isPresent();
    } catch (RuntimeFailure.Invalid _) {
      return false;
    }
  }

  /** Tests if the user has started this {@code up}, which saves reading the tables of sockets. */
  private boolean isRegistered(long pid, Path directory) {
    return directoryIn(registry.resolve(Long.toString(pid)))
        .equals(Optional.of(directory.toAbsolutePath().normalize()));
  }

  @Override
  public boolean wasKilledIn(Path directory) {
    return readKilled(directory).isPresent();
  }

  @Override
  public List<Path> running() {
    return files().stream()
        .flatMap(file -> directoryIn(file).stream())
        .filter(this::runsIn)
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
      return Optional.of(FORMAT.readPlain(directory.resolve(CLUSTER_FILE), Cluster.class));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Optional<Cluster> readKilled(Path directory) {
    return read(directory).filter(cluster -> !isAlive(cluster.pid()));
  }

  /**
   * Checks that the {@code up} of a directory was not killed.
   *
   * @param acceptsAddress whether the command has the option {@code --at}
   * @throws RuntimeFailure.Unavailable if it was
   */
  public static void requireNotKilled(Path directory, boolean acceptsAddress) {
    Optional<Cluster> killed = readKilled(directory);
    if (killed.isPresent()) {
      throw new RuntimeFailure.Unavailable(
          "%s was left by an `up` that was killed (pid %d); start it again%s"
              .formatted(
                  directory.resolve(CLUSTER_FILE),
                  killed.get().pid(),
                  acceptsAddress ? ", or pass --at HOST:PORT" : ""),
          Duration.ofSeconds(1));
    }
  }

  /**
   * Returns the addresses of the nodes that are up; empty if the directory's file cannot be read.
   *
   * @throws RuntimeFailure.Unavailable if its {@code up} was killed
   * @throws RuntimeFailure.Invalid if the file has a later version
   */
  public static Optional<List<String>> readAddresses(Path directory) {
    requireNotKilled(directory, true);
    return read(directory).map(Cluster::nodes).map(UpClusters::addressesOf);
  }

  private static List<String> addressesOf(List<Node> nodes) {
    return nodes.stream()
        .filter(node -> "up".equals(node.state()))
        .flatMap(node -> Optional.ofNullable(node.endpoints()).map(all -> all.get("node")).stream())
        .toList();
  }

  /**
   * Returns the addresses at which a program can join the cluster of an {@code up}.
   *
   * @throws RuntimeFailure.Unavailable if there is none
   */
  public static List<String> seedsOf(ClusterFinder.Up up) {
    List<String> addresses = readAddresses(up.directory()).orElse(List.of());
    if (!addresses.isEmpty()) {
      return addresses;
    }
    throw up.isFallback()
        ? new RuntimeFailure.Unavailable(
            "no cluster of `cusinart up` runs on this machine; start one with `cusinart up --nodes 3`, or give the HOST:PORT of a node",
            Duration.ofSeconds(1))
        : new RuntimeFailure.Unavailable(
            "no node of %s is up; start `cusinart up`, and wait until it reports its nodes"
                .formatted(up.directory()),
            Duration.ofSeconds(2));
  }
}
