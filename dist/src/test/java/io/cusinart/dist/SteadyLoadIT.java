package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.dist.Installation.Started;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link SteadyApplication} on three nodes with short retentions, and checks that their heap,
 * threads, descriptors and disk level off. Afterwards the application leaks, which each check must
 * detect. {@code -Dcusinart.test.steady-seconds} replaces the ten minutes.
 *
 * <p>Logs and caches rise and fall. A resource therefore counts as growing only if its minimum in
 * the last quarter of the run exceeds its maximum in the first half by more than a tolerance.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class SteadyLoadIT {
  private static final Duration DURATION =
      Duration.ofSeconds(Long.getLong("cusinart.test.steady-seconds", 600));
  private static final int SAMPLES = Math.clamp(DURATION.toSeconds() / 30, 4, 40);

  private static final String SETTINGS =
      """
      kvs.port = 0
      log-service.port = 0
      files.port = 0
      files.lease = "20 s"
      dashboard.port = 0
      """;

  private static final String PLUGIN =
      """
      import io.cusinart.core.services.*;
      import io.cusinart.sharding.ShardSettings;
      import io.cusinart.sharding.entity.*;

      public class ShortRetention implements NodePlugin {
        public void start(KernelServices node) {
          Entities.open(node, EntitySettings.DEFAULT
              .withKeyRetention(java.time.Duration.ofSeconds(30))
              .withShards(ShardSettings.DEFAULT.withSnapshotBytes(16_384)));
        }
      }
      """;

  private enum Resource {
    /** The commit log caches up to 8 MiB of its shard's entries. */
    HEAP_KIB(12 * 1_024),
    /** Excludes most of the caches, so that it shows smaller leaks. */
    HEAP_WITHOUT_BYTE_ARRAYS_KIB(4 * 1_024),
    THREADS(16),
    DESCRIPTORS(32),
    /** Each of four services allocates its log in segments of up to 8 MiB. */
    DISK_KIB(32 * 1_024);

    private final long tolerance;

    Resource(long tolerance) {
      this.tolerance = tolerance;
    }
  }

  private record Series(String node, Resource resource) {}

  private final Map<Series, List<Long>> samples = new LinkedHashMap<>();
  private Installation installation;

  @BeforeEach
  void install(@TempDir Path directory) throws IOException {
    installation = new Installation(directory);
    String source =
        Files.readString(Path.of("src/test/java/io/cusinart/dist/SteadyApplication.java"));
    Files.writeString(file("SteadyApplication.java"), source.replaceFirst("package .*;", ""));
    Files.writeString(file("ShortRetention.java"), PLUGIN);
    Files.writeString(file("steady.toml"), SETTINGS);
  }

  @AfterEach
  void stop() throws IOException {
    samples.forEach((series, values) -> System.out.println(series + " " + values));
    installation.close();
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // Each wait has a deadline, and the duration may vary.
  void resourcesLevelOffUnlessTheApplicationLeaks() throws IOException {
    cusinart(
            "up --nodes 3 --heap 256m --service kvs --service log --service files --config steady.toml --lib ShortRetention.java")
        .awaitOutput("3 nodes are up");
    Started application = cusinart("submit SteadyApplication.java");
    application.awaitOutput("round 2\n");
    sampleWhileRunning(application);
    assertThat(findGrowing(SAMPLES / 4)).isEmpty();

    Files.createFile(file("leak"));
    application.awaitOutput("has leaked");
    takeSample();
    assertThat(findGrowing(1)).containsExactlyElementsOf(samples.keySet());
  }

  private void sampleWhileRunning(Started application) throws IOException {
    long startNanos = System.nanoTime();
    for (int i = 1; i <= SAMPLES; i++) {
      long dueNanos = startNanos + DURATION.toNanos() / SAMPLES * i;
      application.awaitOutput("round " + (linesOf(application, "round ").size() + 1) + "\n");
      await()
          .atMost(DURATION.plus(Installation.TIMEOUT))
          .until(() -> System.nanoTime() - dueNanos >= 0);
      takeSample();
    }
    int rounds = linesOf(application, "round ").size();
    List<String> failures = linesOf(application, "failed: ");
    System.out.println(rounds + " rounds; failed steps: " + failures);
    // The rarest step runs in every fifth round, and must not fail each time.
    assertThat(failures).hasSizeLessThanOrEqualTo(rounds / 6);
  }

  private List<Series> findGrowing(int lastSamples) {
    var growing = new ArrayList<Series>();
    samples.forEach((series, values) -> {
      long early = Collections.max(values.subList(0, SAMPLES / 2));
      long late = Collections.min(values.reversed().subList(0, lastSamples));
      if (late - early > series.resource().tolerance) {
        growing.add(series);
      }
    });
    return growing;
  }

  private void takeSample() throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    for (NodeStatus node : ClusterFile.read(file("cusinart-data")).nodes()) {
      assertThat(node.restarts()).as("restarts of %s", node.name()).isZero();
      String pid = String.valueOf(node.pid());
      // The histogram begins with a full collection.
      String histogram = installation.exec(jcmd, pid, "GC.class_histogram").awaitExit(0);
      // The collector leaves some megabytes of dead space, which it covers with filler objects.
      long heap = bytesOf(histogram, "\\S") - bytesOf(histogram, "\\S*jdk.internal.vm.Filler");
      long arrays = bytesOf(histogram, "\\[B ");
      for (Resource resource : Resource.values()) {
        long value =
            switch (resource) {
              case HEAP_KIB -> heap / 1_024;
              case HEAP_WITHOUT_BYTE_ARRAYS_KIB -> (heap - arrays) / 1_024;
              case THREADS -> filesIn(new File("/proc/" + pid, "task")).count();
              case DESCRIPTORS -> filesIn(new File("/proc/" + pid, "fd")).count();
              case DISK_KIB -> sizeOf(file("cusinart-data").resolve(node.name()).toFile()) / 1_024;
            };
        samples
            .computeIfAbsent(new Series(node.name(), resource), _ -> new ArrayList<>())
            .add(value);
      }
    }
  }

  /** Adds up the rows of the classes whose names begin with a regular expression. */
  private static long bytesOf(String histogram, String classes) {
    return Pattern.compile("\\d+: +\\d+ +(\\d+) +" + classes)
        .matcher(histogram)
        .results()
        .mapToLong(row -> Long.parseLong(row.group(1)))
        .sum();
  }

  /** Unlike {@link Files#walk}, tolerates files that are deleted meanwhile. */
  private static long sizeOf(File file) {
    return file.length() + filesIn(file).mapToLong(SteadyLoadIT::sizeOf).sum();
  }

  private static Stream<File> filesIn(File directory) {
    File[] files = directory.listFiles();
    return files == null ? Stream.empty() : Stream.of(files);
  }

  private static List<String> linesOf(Started process, String prefix) throws IOException {
    return process.output().lines().filter(each -> each.startsWith(prefix)).toList();
  }

  private Path file(String name) {
    return installation.work().resolve(name);
  }

  /** Runs as the user of the test, so that jcmd may attach. */
  private Started cusinart(String arguments) throws IOException {
    var command = new ArrayList<>(List.of(installation.home().resolve("bin/cusinart").toString()));
    command.addAll(List.of(arguments.split(" ", -1)));
    return installation.exec(command.toArray(String[]::new));
  }
}
