package io.cusinart.benchmarks.kvs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.benchmarks.harness.KvsLoad;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The measurement of one store, with its processes and its directory. Not thread-safe. */
public final class KvsRun implements AutoCloseable {
  /** The names of the stores. */
  public static final List<String> SYSTEMS =
      List.of("durable", "etcd", "memory", "hazelcast", "redis-always", "redis-everysec");

  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
  private static final Pattern RATE = Pattern.compile("\"[SG]ET\",\"([\\d.]+)\"");

  /**
   * The options of a run.
   *
   * @param length the length of one measurement
   * @param home the project's directory
   * @param jvmArgs further arguments for all JVMs
   * @param million whether the durable store is measured with a million keys too
   */
  public record Plan(
      int rounds, Duration length, Path home, List<String> jvmArgs, boolean million) {}

  private final String system;
  private final Plan plan;
  private final KvsReport report;
  private final Path directory;
  private final List<Integer> ports = FreePorts.pick(6);
  private final BenchJvms jvms;
  private final List<Process> programs = new CopyOnWriteArrayList<>();
  private final Thread onExit = new Thread(() -> programs.forEach(Process::destroyForcibly));

  /** Prepares the measurement of one of {@link #SYSTEMS}. */
  public KvsRun(String system, Plan plan, KvsReport report) {
    this.system = system;
    this.plan = plan;
    this.report = report;
    // Not in the temporary directory, which may be in memory.
    this.jvms = new BenchJvms("kvs", plan.home().resolve("benchmarks/target"));
    this.directory = jvms.directory();
    Runtime.getRuntime().addShutdownHook(onExit);
  }

  /** Starts the store and adds its figures to the report. Blocks. */
  public void measure() throws IOException, InterruptedException {
    switch (system) {
      case "durable", "memory" -> measureOwn(system.equals("durable"));
      case "hazelcast" -> measureHazelcast();
      case "etcd" -> measureEtcd();
      default -> measureRedis(system.substring("redis-".length()));
    }
  }

  private String address(int index) {
    return MemberAddress.HOST + ":" + port(index);
  }

  private String port(int index) {
    return ports.get(index).toString();
  }

  private JavaCommand java(BenchmarkedSystem owner, String main, List<String> args) {
    return JavaCommand.of(main)
        .withClassPath(owner.classPath(plan.home()))
        .plusJvmArgs(owner.jvmArgs())
        .plusJvmArgs(plan.jvmArgs())
        .plusJvmArgs(
            "-Xms512m",
            "-Dcusinart.cluster.size=3",
            "-Dkvs.rounds=" + plan.rounds(),
            "-Dkvs.nanos=" + plan.length().toNanos())
        .withArgs(args);
  }

  private void measureOwn(boolean durable) throws IOException {
    var servers = new ArrayList<JavaProcess>();
    for (int i = 0; i < 3; i++) {
      String data = durable ? directory.resolve("n" + i).toString() : "";
      servers.add(
          jvms.start(
              java(
                  BenchmarkedSystem.CUSINART,
                  KvsServerMain.class.getName(),
                  List.of("n" + i, port(i), port(3 + i), data, address(0)))));
    }
    servers.forEach(each -> each.awaitLine("ready"::equals, "its start", START_TIMEOUT));
    drive("load", address(0));
    runRedisBenchmark(port(3), 4);
    if (durable && plan.million()) {
      drive("million", address(0));
    }
    drive("kill", address(0), "n2", Long.toString(servers.getLast().pid()));
  }

  private void drive(String... args) {
    collect(java(BenchmarkedSystem.CUSINART, KvsDriverMain.class.getName(), List.of(args)));
  }

  private void collect(JavaCommand command) {
    JavaProcess driver = jvms.start(command);
    driver.onLine(line -> {
      int tab = line.indexOf('\t');
      if (line.startsWith(KvsLoad.FIGURE)) {
        report.add(
            system,
            line.substring(KvsLoad.FIGURE.length(), tab),
            Double.parseDouble(line.substring(tab + 1)));
      }
    });
    if (driver.awaitExit(TIMEOUT) != 0) {
      throw new MeasurementFailure(system + " has failed:" + jvms.lastLines());
    }
  }

  private void measureHazelcast() {
    IntFunction<JavaCommand> process =
        index ->
            java(
                BenchmarkedSystem.HAZELCAST,
                "io.cusinart.benchmarks.peers.HazelcastMapMain",
                List.of(Integer.toString(index), port(0), port(1), port(2), port(3)));
    for (int i = 1; i <= 3; i++) {
      jvms.start(process.apply(i))
          .awaitLine(("ready with " + i)::equals, "its start", START_TIMEOUT);
    }
    collect(process.apply(0));
  }

  private void measureEtcd() throws IOException, InterruptedException {
    if (isMissing("etcd", "etcd-server")) {
      return;
    }
    String members =
        IntStream.range(0, 3)
            .mapToObj(i -> "n" + i + "=http://" + address(i))
            .collect(Collectors.joining(","));
    for (int i = 0; i < 3; i++) {
      String peers = "http://" + address(i);
      String clients = "http://" + address(3 + i);
      startProgram(
          "etcd",
          "--name=n" + i,
          "--initial-cluster=" + members,
          "--listen-peer-urls=" + peers,
          "--initial-advertise-peer-urls=" + peers,
          "--listen-client-urls=" + clients,
          "--advertise-client-urls=" + clients);
    }
    awaitPrograms("ready to serve client requests");
    drive("etcd", port(3), port(4), port(5));
  }

  private void measureRedis(String fsync) throws IOException, InterruptedException {
    if (!isMissing("redis-server", "redis-server")) {
      startProgram(
          "redis-server",
          "--bind",
          MemberAddress.HOST,
          "--port",
          port(0),
          "--save",
          "",
          "--appendonly",
          "yes",
          "--appendfsync",
          fsync);
      awaitPrograms("Ready to accept connections");
      runRedisBenchmark(port(0), 2);
    }
  }

  private static boolean isMissing(String program, String debianPackage) {
    boolean missing =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
            .noneMatch(each -> Files.isExecutable(Path.of(each, program)));
    if (missing) {
      System.err.println("left out: " + program + " needs Debian's package " + debianPackage);
    }
    return missing;
  }

  private void startProgram(String... words) throws IOException {
    programs.add(
        new ProcessBuilder(words)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(programs.size() + ".log").toFile())
            .start());
  }

  private void awaitPrograms(String text) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    for (int i = 0; i < programs.size(); i++) {
      Path log = directory.resolve(i + ".log");
      while (!Files.readString(log).contains(text)) {
        if (programs.get(i).waitFor(100, TimeUnit.MILLISECONDS)
            || System.nanoTime() - deadline > 0) {
          throw new MeasurementFailure(system + " has not started:\n" + Files.readString(log));
        }
      }
    }
  }

  private void runRedisBenchmark(String port, int warmUps) throws IOException {
    if (isMissing("redis-benchmark", "redis-tools")) {
      return;
    }
    for (int i = 0; i < warmUps; i++) {
      var _ = redisBenchmark(port, "set,get -c 64 -P 16", KvsLoad.KEYS);
    }
    for (String shape :
        List.of("-c 1 -P 1", "-c 64 -P 1", "-c 256 -P 1", "-c 4 -P 16", "-c 16 -P 16")) {
      for (String test : List.of("set " + shape, "get " + shape)) {
        // The tool takes no duration: the last rate gives the requests for half a measurement.
        double rate = redisBenchmark(port, test, shape.startsWith("-c 1 ") ? 200 : 4_000);
        for (int round = 0; round < plan.rounds(); round++) {
          rate =
              redisBenchmark(port, test, Math.round(rate * plan.length().toMillis() / 2_000) + 1);
          report.add(system, "redis-benchmark " + test, rate);
        }
      }
    }
  }

  private static double redisBenchmark(String port, String test, long requests) throws IOException {
    String line =
        "timeout 600 redis-benchmark --csv -p %s -r %s -d %s -n %s -t %s"
            .formatted(port, KvsLoad.KEYS, KvsLoad.VALUE_BYTES, requests, test);
    try (InputStream output =
        new ProcessBuilder(line.split(" ", -1))
            .redirectErrorStream(true)
            .start()
            .getInputStream()) {
      String printed = new String(output.readAllBytes(), UTF_8);
      return RATE.matcher(printed)
          .results()
          .map(rate -> Double.valueOf(rate.group(1)))
          .findFirst()
          .orElseThrow(() -> new MeasurementFailure(line + " has failed: " + printed));
    }
  }

  /** Ends all processes and deletes their data. */
  @Override
  public void close() {
    programs.forEach(each -> each.destroyForcibly().onExit().join());
    Runtime.getRuntime().removeShutdownHook(onExit);
    jvms.close();
  }
}
