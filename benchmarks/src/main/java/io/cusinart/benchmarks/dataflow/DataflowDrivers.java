package io.cusinart.benchmarks.dataflow;

import io.cusinart.benchmarks.harness.DataflowDriver;
import io.cusinart.benchmarks.harness.DataflowPeer;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.DriverTurns;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.measure.TurnSchedule;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Starts one system of {@code bench dataflow} and its drivers. Closing this object stops their
 * processes and deletes their files. Not thread-safe.
 */
final class DataflowDrivers implements AutoCloseable {

  private static final int DRIVER_HEAP_MEGABYTES = 1_536;
  private static final Duration TIMEOUT = Duration.ofHours(1);
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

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

  private final BenchJvms jvms = new BenchJvms("dataflow");
  private final Launcher launcher;
  private final Consumer<String> progress;
  private final List<DriverTurns> connections = new ArrayList<>();
  private long clusterPid;

  DataflowDrivers(Launcher launcher, Consumer<String> progress) {
    this.launcher = launcher;
    this.progress = progress;
  }

  /** Starts the nodes with {@code cusinart up} and these further options. Blocks. */
  void startCusinart(int heapMegabytes, String... options) {
    launcher.createCaches(progress);
    var words = new ArrayList<>(List.of("up", "--nodes=" + DataflowPeer.WORKERS));
    words.add("--heap=" + heapMegabytes + "m");
    words.addAll(List.of(options));
    JavaProcess up = jvms.start(cusinart(words));
    clusterPid = up.pid();
    var _ = up.awaitLine(line -> line.contains(" nodes are up;"), "its nodes", START_TIMEOUT);
  }

  /** Returns a command of the launcher that finds only the cluster of this object. */
  JavaCommand cusinart(List<String> words) {
    return launcher.isolatedCommand(words, jvms.directory());
  }

  /** Returns the command that runs a driver with {@code cusinart submit}. */
  JavaCommand submitted(Class<?> main) {
    return cusinart(
            List.of(
                "submit",
                "--lib=" + Launcher.libraryOf(DataflowDriver.class),
                "--main=" + main.getName(),
                Launcher.libraryOf(main)))
        .plusJvmArgs("-D" + DataflowDriver.CLUSTER_PID + "=" + clusterPid);
  }

  /** Returns the command of a driver that is not Cusinart's. */
  JavaCommand plain(String main, String classPath) {
    return JavaCommand.of(main)
        .withClassPath(classPath)
        .withDirectory(jvms.directory())
        .plusJvmArgs(
            "-Xms" + DRIVER_HEAP_MEGABYTES + "m",
            "-Xmx" + DRIVER_HEAP_MEGABYTES + "m",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");
  }

  /**
   * Returns the command of a driver of Spark, whose executors take their class path from the folder
   * {@code jars} of its home.
   */
  JavaCommand spark(String main, String classPath) throws IOException {
    Path home = Files.createTempDirectory(jvms.directory(), "spark");
    linkJars(classPath, Files.createDirectory(home.resolve("jars")));
    return plain(main, classPath)
        .withEnvironment("JAVA_HOME", System.getProperty("java.home", ""))
        .withEnvironment("SPARK_HOME", home.toString())
        .withEnvironment("SPARK_LOCAL_DIRS", home.resolve("local").toString())
        .withEnvironment("SPARK_LOCAL_IP", "127.0.0.1")
        .withEnvironment("SPARK_LOCAL_HOSTNAME", "127.0.0.1")
        .withEnvironment("SPARK_SCALA_VERSION", "2.13")
        .plusJvmArgs(
            OPENED.stream().map(each -> "--add-opens=java.base/" + each + "=ALL-UNNAMED").toList());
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

  /** Returns a command with further arguments. */
  static JavaCommand plusArgs(JavaCommand command, Stream<?> arguments) {
    return command.withArgs(
        Stream.concat(command.args().stream(), arguments).map(String::valueOf).toList());
  }

  /**
   * Starts a driver, and waits until it is ready for its first turn. Blocks.
   *
   * @param listener receives its output, on a thread of its own
   */
  TurnSchedule.Participant startDriver(JavaCommand command, Consumer<String> listener) {
    var turns = new DriverTurns(TIMEOUT);
    connections.add(turns);
    JavaProcess process = jvms.start(command.plusJvmArgs(turns.jvmArg()));
    process.onLine(listener);
    turns.awaitReady(process);
    checkIfEnded(turns, process);
    return new TurnSchedule.Participant() {
      @Override
      public OptionalInt stage() {
        return turns.stage();
      }

      @Override
      public void takeTurn() {
        turns.takeTurn();
        checkIfEnded(turns, process);
      }
    };
  }

  private void checkIfEnded(DriverTurns turns, JavaProcess process) {
    if (turns.stage().isEmpty()) {
      jvms.awaitSuccess(process, TIMEOUT);
    }
  }

  /** Runs a command to its end. Blocks. */
  void run(JavaCommand command) {
    jvms.awaitSuccess(jvms.start(command), TIMEOUT);
  }

  @Override
  public void close() {
    jvms.close();
    connections.forEach(DriverTurns::close);
  }
}
