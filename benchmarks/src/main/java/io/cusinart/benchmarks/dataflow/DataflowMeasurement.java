package io.cusinart.benchmarks.dataflow;

import static io.cusinart.benchmarks.harness.DataflowWorkload.JOIN;
import static io.cusinart.benchmarks.harness.DataflowWorkload.KMEANS;
import static io.cusinart.benchmarks.harness.DataflowWorkload.LARGE;
import static io.cusinart.benchmarks.harness.DataflowWorkload.SMALL;
import static io.cusinart.benchmarks.harness.DataflowWorkload.TOTALS;

import io.cusinart.benchmarks.harness.DataflowDriver;
import io.cusinart.benchmarks.harness.DataflowFigures;
import io.cusinart.benchmarks.harness.DataflowWorkload;
import io.cusinart.benchmarks.harness.PlainDataflow;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.testkit.process.JavaCommand;
import io.cusinart.testkit.process.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the workloads on one system after another, each in new JVMs. Immutable. */
public final class DataflowMeasurement {

  static final int HEAP_MEGABYTES = 1_536;
  static final int SMALL_HEAP_MEGABYTES = 256;
  private static final Duration TIMEOUT = Duration.ofHours(1);

  /** The packages of the JDK that Spark's launcher opens for a driver. */
  private static final List<String> OPENED =
      List.of(
          "java.lang",
          "java.lang.invoke",
          "java.lang.reflect",
          "java.io",
          "java.net",
          "java.nio",
          "java.util",
          "java.util.concurrent",
          "java.util.concurrent.atomic",
          "jdk.internal.ref",
          "sun.nio.ch",
          "sun.nio.cs",
          "sun.util.calendar");

  private final int percent;
  private final int laterRuns;
  private final Consumer<String> progress;

  /**
   * Creates a measurement.
   *
   * @param percent the size of the inputs
   * @param laterRuns the number of runs of a workload after its first
   */
  public DataflowMeasurement(int percent, int laterRuns, Consumer<String> progress) {
    this.percent = percent;
    this.laterRuns = laterRuns;
    this.progress = progress;
  }

  /** Returns the options of every JVM. */
  static List<String> jvmArgs(int heapMegabytes) {
    return List.of(
        "-Xms" + heapMegabytes + "m",
        "-Xmx" + heapMegabytes + "m",
        "-XX:+UseSerialGC",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow");
  }

  private List<DataflowWorkload> repeat(DataflowWorkload... workloads) {
    return Stream.of(workloads)
        .flatMap(each -> Collections.nCopies(1 + laterRuns, each).stream())
        .toList();
  }

  /** Runs the plain loops: k-means repeatedly, and the others once for their answers. */
  public List<DataflowFigures> runPlain() {
    var runs = new ArrayList<>(repeat(KMEANS));
    runs.addAll(List.of(TOTALS, JOIN, SMALL, LARGE));
    try (var jvms = new BenchJvms("dataflow")) {
      return run(jvms, JavaCommand.of(PlainDataflow.class), HEAP_MEGABYTES, runs);
    }
  }

  /** Runs the datasets on a cluster with large heaps, and then on one with small heaps. */
  public List<DataflowFigures> runCusinart() {
    JavaCommand driver = JavaCommand.of(CusinartDataflow.class);
    var small = new ArrayList<>(repeat(SMALL));
    small.add(LARGE);
    try (var jvms = new BenchJvms("dataflow")) {
      return Stream.concat(
              run(jvms, driver, HEAP_MEGABYTES, repeat(KMEANS, TOTALS, JOIN)).stream(),
              run(jvms, driver, SMALL_HEAP_MEGABYTES, small).stream())
          .toList();
    }
  }

  /** Runs Spark, whose executors take their class path from the folder {@code jars} of its home. */
  public List<DataflowFigures> runSpark(String classPath) throws IOException {
    try (var jvms = new BenchJvms("spark")) {
      Path home = jvms.directory();
      linkJars(classPath, Files.createDirectory(home.resolve("jars")));
      JavaCommand driver =
          JavaCommand.of("io.cusinart.benchmarks.peers.SparkDataflow")
              .withName("SparkDataflow")
              .withClassPath(classPath)
              .withDirectory(home)
              .withEnvironment("JAVA_HOME", System.getProperty("java.home", ""))
              .withEnvironment("SPARK_HOME", home.toString())
              .withEnvironment("SPARK_LOCAL_DIRS", home.resolve("local").toString())
              .withEnvironment("SPARK_LOCAL_IP", "127.0.0.1")
              .withEnvironment("SPARK_LOCAL_HOSTNAME", "127.0.0.1")
              .withEnvironment("SPARK_SCALA_VERSION", "2.13")
              .plusJvmArgs(
                  OPENED.stream()
                      .map(each -> "--add-opens=java.base/" + each + "=ALL-UNNAMED")
                      .toList());
      return run(jvms, driver, HEAP_MEGABYTES, repeat(KMEANS, TOTALS, JOIN));
    }
  }

  private static void linkJars(String classPath, Path folder) throws IOException {
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      Path path = Path.of(entry);
      try (Stream<Path> jars =
          path.endsWith("*") ? Files.list(path.resolveSibling(".")) : Stream.of(path)) {
        for (Path jar : jars.toList()) {
          Files.createSymbolicLink(folder.resolve(jar.getFileName()), jar);
        }
      }
    }
  }

  private List<DataflowFigures> run(
      BenchJvms jvms, JavaCommand command, int workerHeap, List<DataflowWorkload> runs) {
    JavaProcess driver =
        jvms.start(
            command
                .plusJvmArgs(jvmArgs(HEAP_MEGABYTES))
                .withArgs(
                    Stream.concat(Stream.of(workerHeap, percent), runs.stream())
                        .map(String::valueOf)
                        .toList()));
    driver.onLine(line ->
        DataflowFigures.parse(line)
            .ifPresent(each -> progress.accept(DataflowReport.describe(driver.name(), each))));
    driver.awaitLine(DataflowDriver.DONE::equals, "its last figures", TIMEOUT);
    return driver.lines().stream().flatMap(line -> DataflowFigures.parse(line).stream()).toList();
  }
}
