package io.cusinart.benchmarks.clients;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.peers.PeersBuild;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Times the start of three nodes, and programs that connect to them, beside Hazelcast. Each time is
 * that of whole processes. Single use; not thread-safe.
 */
public final class ConnectMeasurement {

  private static final int NODES = 3;
  private static final int STARTS = 2;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String CLIENT = "a Hazelcast client";

  /** The jars that a Maven project gets with {@code runtime-core}. */
  private static final Pattern CORE_JAR =
      Pattern.compile(
          "(runtime-(api|core)|pekko-(?!persistence|cluster-sharding)|scala-|config-|ssl-config"
              + "|reactive-streams|agrona|asn-one|slf4j-api|jspecify|jackson-|micrometer-"
              + "|prometheus-|HdrHistogram|kryo|reflectasm|objenesis|minlog|lz4-|zstd-|tomlj"
              + "|netty-(buffer|common|transport|handler-4|resolver-4|codec-(base|compression|http-)))"
              + ".*\\.jar");

  private final Launcher launcher;
  private final BenchJvms jvms;
  private final ClientsReport report;
  private final String coreJars;
  private final String allJars;
  private final String hazelcastJars;
  private final HelloProgram own;
  private final HelloProgram rival;
  private final List<JavaProcess> running = new ArrayList<>();
  private String hazelcastAddress = "";

  private ConnectMeasurement(Path home, BenchJvms jvms, ClientsReport report) throws IOException {
    this.launcher = new Launcher(home);
    this.jvms = jvms;
    this.report = report;
    this.coreJars = jarsIn(home.resolve("cli/target/lib"), CORE_JAR);
    this.allJars = jarsIn(home.resolve("cli/target/lib"), Pattern.compile(".*\\.jar"));
    this.hazelcastJars =
        jarsIn(
            home.resolve("benchmarks/peers/hazelcast/target/lib"),
            Pattern.compile("hazelcast.*\\.jar"));
    Path directory = jvms.directory();
    this.own = HelloProgram.compile(HelloProgram.CUSINART, directory.resolve("own"), coreJars);
    this.rival =
        HelloProgram.compile(HelloProgram.HAZELCAST, directory.resolve("rival"), hazelcastJars);
  }

  /**
   * Measures. Blocks.
   *
   * @param home the project's directory
   * @param rounds the number of runs of each program, after one that is not counted, and the number
   *     of new clusters for the first runs
   */
  public static void run(Path home, int rounds, ClientsReport report, Consumer<String> progress)
      throws IOException, InterruptedException {
    var _ = PeersBuild.classPathOf(home, "hazelcast", progress);
    new Launcher(home).createCaches(progress);
    try (var jvms = new BenchJvms("clients")) {
      var measurement = new ConnectMeasurement(home, jvms, report);
      try {
        measurement.measureStarts();
        measurement.measurePrograms(rounds);
        measurement.measureFirstRuns(rounds);
      } finally {
        measurement.stopClusters();
      }
    }
  }

  private static String jarsIn(Path folder, Pattern names) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> names.matcher(file.getFileName().toString()).matches())
          .map(Path::toString)
          .sorted()
          .collect(Collectors.joining(File.pathSeparator));
    }
  }

  /** Leaves both clusters running. */
  private void measureStarts() {
    for (int round = 0; round < STARTS; round++) {
      stopClusters();
      String data = jvms.directory().resolve("data-" + round).toString();
      double hazelcast = seconds(this::startHazelcast);
      double up = seconds(() -> startUp(data));
      report.compare(
          "`up --nodes 3` until it is ready, s", up, "three Hazelcast members", hazelcast);
    }
  }

  private void startUp(String data) {
    JavaProcess up = jvms.start(cusinart("up", "--nodes", "" + NODES, "--dir", data));
    running.add(up);
    var _ = up.awaitLine(line -> line.contains(" nodes are up;"), "its nodes", TIMEOUT);
  }

  private void startHazelcast() {
    var members = HazelcastMembers.start(jvms, launcher.home(), rival.classes().toString(), NODES);
    running.addAll(members.processes());
    hazelcastAddress = members.address();
  }

  private void stopClusters() {
    running.forEach(JavaProcess::terminate);
    running.forEach(each -> each.awaitExit(TIMEOUT));
    running.clear();
  }

  private void measurePrograms(int rounds) {
    JavaCommand compiled = Launcher.isolate(compiled(own, coreJars), jvms.directory());
    JavaCommand large = Launcher.isolate(compiled(own, allJars), jvms.directory());
    JavaCommand submitted = cusinart("submit", own.source().toString());
    JavaCommand rivalCompiled = compiled(rival, hazelcastJars).withArgs(hazelcastAddress);
    JavaCommand rivalSource =
        JavaCommand.of(rival.source().toString())
            .withClassPath(hazelcastJars)
            .withArgs(hazelcastAddress);
    // The first runs also warm up the nodes.
    Stream.of(compiled, large, rivalCompiled, submitted).forEach(this::time);
    for (int round = 0; round < rounds; round++) {
      double hazelcast = time(rivalCompiled);
      report.compare(
          "a compiled program under `java` connects, runs a task and closes, s",
          time(compiled),
          CLIENT,
          hazelcast);
      report.compare("the same with all jars of the archive, s", time(large), CLIENT, hazelcast);
      report.compare(
          "`submit` of its source file, s",
          time(submitted),
          "a Hazelcast client run from source",
          time(rivalSource));
    }
  }

  /** Runs each compiled program as soon as its new cluster is ready, while the other is stopped. */
  private void measureFirstRuns(int rounds) {
    for (int round = 0; round < rounds; round++) {
      stopClusters();
      startHazelcast();
      double hazelcast = time(compiled(rival, hazelcastJars).withArgs(hazelcastAddress));
      report.compare(
          "the first run of the compiled program against new nodes, s",
          timeFirstRun(coreJars, "core-" + round),
          CLIENT,
          hazelcast);
      report.compare(
          "that first run with all jars of the archive, s",
          timeFirstRun(allJars, "all-" + round),
          CLIENT,
          hazelcast);
    }
  }

  private double timeFirstRun(String jars, String folder) {
    stopClusters();
    startUp(jvms.directory().resolve(folder).toString());
    return time(Launcher.isolate(compiled(own, jars), jvms.directory()));
  }

  private static JavaCommand compiled(HelloProgram program, String jars) {
    return JavaCommand.of(HelloProgram.MAIN)
        .withClassPath(program.classes() + File.pathSeparator + jars);
  }

  private JavaCommand cusinart(String... arguments) {
    return launcher.isolatedCommand(List.of(arguments), jvms.directory());
  }

  /** Runs a program to its end, and returns the seconds that it took. */
  private double time(JavaCommand program) {
    return seconds(() -> {
      JavaProcess process = jvms.start(program);
      if (process.awaitExit(TIMEOUT) != 0 || !process.lines().contains(HelloProgram.OUTPUT)) {
        throw new MeasurementFailure(process + " has failed: " + process.lines());
      }
    });
  }

  private static double seconds(Runnable action) {
    long startNanos = System.nanoTime();
    action.run();
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
