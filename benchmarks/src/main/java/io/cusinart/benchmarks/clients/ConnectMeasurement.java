package io.cusinart.benchmarks.clients;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import io.cusinart.benchmarks.peers.PeersBuild;
import io.cusinart.testkit.process.FreePorts;
import io.cusinart.testkit.process.JavaCommand;
import io.cusinart.testkit.process.JavaProcess;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Times the start of three nodes, and programs that connect to them, beside Hazelcast. Each time is
 * that of whole processes. Single use; not thread-safe.
 */
public final class ConnectMeasurement {

  private static final int NODES = 3;
  private static final int STARTS = 2;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String HAZELCAST_MEMBER = "io.cusinart.benchmarks.peers.HazelcastMapMain";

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
  private final String hazelcastJars;
  private final HelloProgram own;
  private final HelloProgram rival;
  private final List<JavaProcess> running = new ArrayList<>();
  private List<Integer> hazelcastPorts = List.of();

  private ConnectMeasurement(Path home, BenchJvms jvms, ClientsReport report) throws IOException {
    this.launcher = new Launcher(home);
    this.jvms = jvms;
    this.report = report;
    this.coreJars = jarsIn(home.resolve("cli/target/lib"), CORE_JAR);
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
    hazelcastPorts = FreePorts.pick(NODES + 1);
    List<JavaProcess> members =
        IntStream.rangeClosed(1, NODES).mapToObj(i -> jvms.start(hazelcastMember(i))).toList();
    running.addAll(members);
    String complete = "ready with " + NODES;
    List<String> lines =
        members.stream()
            .map(each -> each.awaitLine(line -> line.startsWith("ready with"), "ready", TIMEOUT))
            .toList();
    if (!lines.contains(complete)) {
      throw new MeasurementFailure("the Hazelcast members did not form one cluster: " + lines);
    }
  }

  private JavaCommand hazelcastMember(int index) {
    BenchmarkedSystem system = BenchmarkedSystem.HAZELCAST;
    return JavaCommand.of(HAZELCAST_MEMBER)
        .withClassPath(system.classPath(launcher.home()) + File.pathSeparator + rival.classes())
        .plusJvmArgs(system.jvmArgs())
        .withArgs(
            Stream.concat(Stream.of(index), hazelcastPorts.stream()).map(String::valueOf).toList());
  }

  private void stopClusters() {
    running.forEach(JavaProcess::terminate);
    running.forEach(each -> each.awaitExit(TIMEOUT));
    running.clear();
  }

  private void measurePrograms(int rounds) {
    String member = firstHazelcastMember();
    JavaCommand compiled = Launcher.isolate(compiled(own, coreJars), jvms.directory());
    JavaCommand submitted = cusinart("submit", own.source().toString());
    JavaCommand rivalCompiled = compiled(rival, hazelcastJars).withArgs(member);
    JavaCommand rivalSource =
        JavaCommand.of(rival.source().toString()).withClassPath(hazelcastJars).withArgs(member);
    // The first runs also warm up the nodes.
    Stream.of(compiled, rivalCompiled, submitted).forEach(this::time);
    for (int round = 0; round < rounds; round++) {
      report.compare(
          "a compiled program under `java` connects, runs a task and closes, s",
          time(compiled),
          "a Hazelcast client",
          time(rivalCompiled));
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
      double hazelcast = time(compiled(rival, hazelcastJars).withArgs(firstHazelcastMember()));
      stopClusters();
      startUp(jvms.directory().resolve("new-" + round).toString());
      report.compare(
          "the first run of the compiled program against new nodes, s",
          time(Launcher.isolate(compiled(own, coreJars), jvms.directory())),
          "a Hazelcast client",
          hazelcast);
    }
  }

  private String firstHazelcastMember() {
    return MemberAddress.HOST + ":" + hazelcastPorts.get(1);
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
