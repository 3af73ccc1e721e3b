package io.cusinart.benchmarks.code;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.benchmarks.clients.HazelcastMembers;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.TurnClient;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.DriverTurns;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.measure.OtherBuild;
import io.cusinart.benchmarks.measure.TurnSchedule;
import io.cusinart.benchmarks.peers.PeersBuild;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

/**
 * Compares the time of whole jobs on a worker with that in a thread pool under {@code java}, and on
 * a member of Hazelcast. A second thread pool is the control. All take turns, and each round has
 * new JVMs, because the JIT compiler and the collector decide differently in each one.
 */
public final class KernelMeasurement {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final List<String> JACKSON =
      Stream.of(ObjectMapper.class, JsonParser.class, JsonValue.class)
          .map(Launcher::libraryOf)
          .toList();

  /** Hazelcast is not on the class path of this module. */
  private static final String HAZELCAST_CLIENT =
      """
      void main(String[] arguments) throws Exception {
        var config = new com.hazelcast.client.config.ClientConfig().setClusterName("peers");
        config.getNetworkConfig().addAddress(arguments[0]);
        var client = com.hazelcast.client.HazelcastClient.newHazelcastClient(config);
        try {
          io.cusinart.benchmarks.code.KernelDriver.runOn(client.getExecutorService("work"));
        } finally {
          client.shutdown();
        }
      }
      """;

  private record Driver(String system, JavaProcess process, DriverTurns turns) {}

  private final BenchJvms jvms;
  private final Path jar;
  private final List<Driver> drivers = new ArrayList<>();
  private final List<JavaProcess> clusters = new ArrayList<>();

  private KernelMeasurement(BenchJvms jvms) throws IOException {
    this.jvms = jvms;
    this.jar = jvms.directory().resolve("kernels.jar");
    writeJar(jar);
  }

  /**
   * Prints the means of each round, and then a table of all rounds.
   *
   * @param home the project's directory
   */
  public static void run(Path home, Optional<OtherBuild> other, int rounds, Consumer<String> out)
      throws IOException, InterruptedException {
    var builds = new LinkedHashMap<>(Map.of("Cusinart", new Launcher(home)));
    other.ifPresent(build -> builds.put("other build", new Launcher(home, build.executable())));
    String hazelcast = PeersBuild.classPathOf(home, "hazelcast", out);
    builds.values().forEach(launcher -> launcher.createCaches(out));
    var total = new KernelTimes();
    for (int round = 1; round <= rounds; round++) {
      var times = new KernelTimes();
      try (var jvms = new BenchJvms("kernels")) {
        for (Driver driver : new KernelMeasurement(jvms).runRound(home, builds, hazelcast, round)) {
          times.add(driver.system(), driver.process().lines());
          total.add(driver.system(), driver.process().lines());
        }
      }
      out.accept("round " + round + ": " + times.table().getLast());
    }
    out.accept(
        "the time of %s jobs of each kind, divided by that under java:"
            .formatted(rounds * KernelDriver.TURNS));
    total.table().forEach(out);
  }

  private List<Driver> runRound(
      Path home, Map<String, Launcher> builds, String hazelcast, long seed) throws IOException {
    try {
      JavaCommand plain = JavaCommand.of(KernelDriver.class).withClassPath(classPath()).unwatched();
      startDriver("java", plain);
      startDriver("control", plain);
      for (Map.Entry<String, Launcher> build : builds.entrySet()) {
        startCusinart(build.getKey(), build.getValue());
      }
      startHazelcast(home, hazelcast);
      TurnSchedule.run(drivers.stream().map(Driver::turns).toList(), seed);
      for (Driver driver : drivers) {
        if (driver.process().awaitExit(TIMEOUT) != 0) {
          throw new MeasurementFailure(
              driver.system() + " has failed after printing " + driver.process().lines());
        }
      }
      return drivers;
    } finally {
      drivers.forEach(driver -> driver.turns().close());
      clusters.forEach(JavaProcess::terminate);
      clusters.forEach(up -> up.awaitExit(TIMEOUT));
    }
  }

  private void startCusinart(String system, Launcher launcher) throws IOException {
    Path folder = Files.createDirectory(jvms.directory().resolve("cluster" + clusters.size()));
    JavaProcess up = jvms.start(launcher.isolatedCommand(List.of("up", "--nodes", "1"), folder));
    clusters.add(up);
    var _ = up.awaitLine(line -> line.contains(" up;"), "its node", TIMEOUT);
    var submit = new ArrayList<>(List.of("submit"));
    JACKSON.forEach(library -> submit.add("--lib=" + library));
    submit.addAll(List.of("--main", KernelDriver.OnWorker.class.getName(), jar.toString()));
    startDriver(system, launcher.isolatedCommand(submit, folder));
  }

  private void startHazelcast(Path home, String jars) throws IOException {
    Path source = Files.writeString(jvms.directory().resolve("Client.java"), HAZELCAST_CLIENT);
    String member = HazelcastMembers.start(jvms, home, classPath(), 1).address();
    JavaCommand client = JavaCommand.of(source.toString()).unwatched().withArgs(member);
    startDriver("Hazelcast", client.withClassPath(classPath() + File.pathSeparator + jars));
  }

  private void startDriver(String system, JavaCommand command) {
    var turns = new DriverTurns(TIMEOUT);
    JavaProcess process = jvms.start(command.plusJvmArgs(turns.jvmArg()));
    drivers.add(new Driver(system, process, turns));
    turns.awaitReady(process);
  }

  private String classPath() {
    return jar + File.pathSeparator + String.join(File.pathSeparator, JACKSON);
  }

  private static void writeJar(Path file) throws IOException {
    try (var out = new JarOutputStream(Files.newOutputStream(file))) {
      for (Class<?> host :
          List.of(Kernel.class, KernelDriver.class, TurnClient.class, MeasurementFailure.class)) {
        for (Class<?> type : host.getNestMembers()) {
          String name = type.getName().replace('.', '/') + ".class";
          out.putNextEntry(new JarEntry(name));
          try (InputStream bytes = Objects.requireNonNull(type.getResourceAsStream("/" + name))) {
            bytes.transferTo(out);
          }
        }
      }
    }
  }
}
