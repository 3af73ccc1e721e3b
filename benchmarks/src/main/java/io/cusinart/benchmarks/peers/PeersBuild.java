package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the other systems if they are missing or older than their sources. Stateless. */
public final class PeersBuild {

  private static final String PEERS = "benchmarks/peers/";
  private static final int MAX_ERROR_LINES = 20;

  private PeersBuild() {}

  /**
   * Builds the systems if necessary. Blocks, for minutes the first time, when their jars are
   * downloaded.
   *
   * @param home the project's directory
   * @throws MeasurementFailure if the build fails, with its last errors
   */
  public static void buildIfNeeded(
      Path home, List<BenchmarkedSystem> systems, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<String> peers =
        systems.stream().filter(BenchmarkedSystem::isPeer).map(BenchmarkedSystem::word).toList();
    if (!peers.isEmpty()) {
      String modules = peers.stream().map(PEERS::concat).collect(Collectors.joining(","));
      build(home, modules, ".built-" + String.join("-", peers), progress);
    }
  }

  /**
   * Builds one module of {@code benchmarks/peers} if necessary, and returns its class path. Blocks.
   */
  public static String classPathOf(Path home, String peer, Consumer<String> progress)
      throws IOException, InterruptedException {
    build(home, PEERS + peer, ".built-" + peer, progress);
    Path target = home.resolve(PEERS + peer).resolve("target");
    return target.resolve("peer.jar") + File.pathSeparator + target.resolve("lib") + "/*";
  }

  private static void build(Path home, String modules, String stampName, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path peers = home.resolve(PEERS);
    Path stamp = peers.resolve("target").resolve(stampName);
    if (isUpToDate(peers, stamp)) {
      return;
    }
    progress.accept("building the peers (the first time their jars are fetched)");
    Files.createDirectories(stamp.getParent());
    Path log = peers.resolve("target/build.log");
    Path started = Files.createTempFile(stamp.getParent(), ".building", "");
    try {
      // Tries without network first, which is enough if the jars are there.
      if (runMaven(home, log, modules, "-o") != 0 && runMaven(home, log, modules) != 0) {
        throw new MeasurementFailure(
            "the peers could not be built; the whole log is %s%n%s"
                .formatted(log, lastErrors(log)));
      }
      // Sources that were changed during the build are newer than the stamp, so they are built next
      // time.
      Files.move(started, stamp, StandardCopyOption.REPLACE_EXISTING);
    } finally {
      Files.deleteIfExists(started);
    }
  }

  private static boolean isUpToDate(Path peers, Path stamp) throws IOException {
    if (!Files.exists(stamp)) {
      return false;
    }
    FileTime built = Files.getLastModifiedTime(stamp);
    try (Stream<Path> all = Files.walk(peers)) {
      for (Path each : all.filter(PeersBuild::isSource).toList()) {
        if (Files.getLastModifiedTime(each).compareTo(built) > 0) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean isSource(Path file) {
    String name = file.toString();
    return Files.isRegularFile(file)
        && (name.contains(File.separator + "src" + File.separator + "main")
            || name.endsWith("pom.xml"));
  }

  private static int runMaven(Path home, Path log, String modules, String... more)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of("mvn", "-B", "-q", "-Ppeers,quick", "-Dmaven.test.skip"));
    words.add("-Dspotless.check.skip=true");
    words.addAll(List.of(more));
    words.addAll(List.of("-pl", modules, "-am", "package"));
    var builder = new ProcessBuilder(words).directory(home.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home", ""));
    builder.redirectErrorStream(true).redirectOutput(log.toFile());
    Process maven = builder.start();
    try {
      return maven.waitFor();
    } finally {
      maven.destroy();
    }
  }

  private static String lastErrors(Path log) throws IOException {
    List<String> lines = Files.readAllLines(log);
    return lines.stream()
        .filter(line -> line.startsWith("[ERROR]"))
        .limit(MAX_ERROR_LINES)
        .collect(Collectors.joining("\n"));
  }
}
