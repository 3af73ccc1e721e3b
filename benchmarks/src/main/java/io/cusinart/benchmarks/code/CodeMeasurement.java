package io.cusinart.benchmarks.code;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.cluster.BenchCluster;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.core.code.BuildClassLoader;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.node.programs.ClientSupport;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Measures code shipping with three worker JVMs and a client. Not thread-safe. */
public final class CodeMeasurement {
  private static final int WORKERS = 3;
  private static final int WARM_UP_RELOADS = 20;
  private static final int SUBMITS = 7;
  private static final double NANOS_PER_MILLI = 1e6;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String PROGRAM =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      void main() {
        try (var client = Cusinart.connect()) {
          IO.println("result " + client.engine().submit((Integer n, TaskContext task) -> n + EDIT, 0).join());
        }
      }
      """;

  private final BenchCluster cluster;
  private final Path directory;
  private final EditedJars jars;
  private final Consumer<String> out;
  private final ClientSupport client;

  private CodeMeasurement(BenchCluster cluster, Path directory, Consumer<String> out)
      throws IOException {
    this.cluster = cluster;
    this.directory = directory;
    this.jars = new EditedJars(directory);
    this.out = out;
    this.client = cluster.client().services().service(ClientSupport.class);
  }

  /**
   * Prints the figures.
   *
   * @param launcher the {@code cusinart} command, by which programs are submitted
   */
  public static void run(int reloads, Path launcher, List<String> jvmArgs, Consumer<String> out)
      throws IOException {
    Path directory = TemporaryDirectory.create();
    try (var cluster =
        BenchCluster.start(new TreeMap<>(Map.of(CodeSettings.SHIPPING, "on")), WORKERS, jvmArgs)) {
      var measurement = new CodeMeasurement(cluster, directory, out);
      measurement.measureReloads(reloads);
      measurement.measureSubmits(launcher);
    } finally {
      TemporaryDirectory.delete(directory);
    }
  }

  private void measureReloads(int reloads) throws IOException {
    // The first task of a cluster is slow with any build.
    var _ = broadcast((Integer input, TaskContext _) -> input);
    out.accept(
        String.format(Locale.ROOT, "the first build on new workers adds %.0f ms", addedMillis(0)));
    out.accept(
        String.format(
            Locale.ROOT,
            "the next %s builds add %s",
            WARM_UP_RELOADS,
            summarize(reload(1, WARM_UP_RELOADS))));
    long before = remaining().stream().mapToLong(RemainingLoaders.Count::metaspaceBytes).sum();
    out.accept(
        String.format(
            Locale.ROOT,
            "%s further builds add %s",
            reloads,
            summarize(reload(1 + WARM_UP_RELOADS, reloads))));
    List<RemainingLoaders.Count> after = remaining();
    out.accept(
        String.format(
            Locale.ROOT,
            "after unloading: %s class loaders remain on the workers; metaspace is %.3f times that before",
            after.stream().mapToLong(RemainingLoaders.Count::loaders).sum(),
            (double) after.stream().mapToLong(RemainingLoaders.Count::metaspaceBytes).sum()
                / before));
  }

  private double[] reload(int first, int count) throws IOException {
    double[] millis = new double[count];
    for (int i = 0; i < count; i++) {
      millis[i] = addedMillis(first + i);
    }
    return millis;
  }

  /** Returns how much longer the first broadcast of a new build takes than its second. */
  private double addedMillis(int build) throws IOException {
    Path jar = jars.write(build);
    try (var loader = new BuildClassLoader(List.of(jar), getClass().getClassLoader(), Set.of())) {
      DistributedComputation<Integer, String> body = computationOf(loader);
      long start = System.nanoTime();
      client.replaceBuild(loader);
      requireResults(body, build);
      long shipped = System.nanoTime();
      requireResults(body, build);
      return ((shipped - start) - (System.nanoTime() - shipped)) / NANOS_PER_MILLI;
    } finally {
      Files.delete(jar);
    }
  }

  @SuppressWarnings("unchecked") // The source in EditedJars declares these types.
  private static DistributedComputation<Integer, String> computationOf(ClassLoader loader) {
    try {
      return (DistributedComputation<Integer, String>)
          loader.loadClass("Edited").getConstructor().newInstance();
    } catch (ReflectiveOperationException failed) {
      throw new LinkageError("the jar has no computation", failed);
    }
  }

  private void requireResults(DistributedComputation<Integer, String> body, int build) {
    List<String> results = broadcast(body);
    if (!results.equals(Collections.nCopies(WORKERS, EditedJars.resultOf(build)))) {
      throw new MeasurementFailure("build %s has returned %s".formatted(build, results));
    }
  }

  private <O> List<O> broadcast(DistributedComputation<Integer, O> body) {
    return cluster.engine().broadcast(body, 0).values().stream()
        .map(each -> Stages.join(each))
        .toList();
  }

  private List<RemainingLoaders.Count> remaining() {
    client.replaceBuild(getClass().getClassLoader());
    // Threads that ran an unloaded build end after their next task, so only the last count is used.
    IntStream.range(0, 2).forEach(_ -> broadcast(new RemainingLoaders()));
    return broadcast(new RemainingLoaders());
  }

  private void measureSubmits(Path launcher) throws IOException {
    // The first run may have to prepare the launcher's caches.
    var _ = submitMillis(launcher, 0);
    double[] millis = new double[SUBMITS];
    for (int i = 0; i < SUBMITS; i++) {
      millis[i] = submitMillis(launcher, i + 1);
    }
    out.accept(
        String.format(
            Locale.ROOT,
            "from saving App.java to its result, %s times: %s",
            SUBMITS,
            summarize(millis)));
  }

  private double submitMillis(Path launcher, int edit) throws IOException {
    Path source =
        Files.writeString(
            directory.resolve("App.java"), PROGRAM.replace("EDIT", Integer.toString(edit)));
    ProcessBuilder command =
        new ProcessBuilder(
                launcher.toString(),
                "submit",
                "--at",
                cluster.addresses().getFirst(),
                source.toString())
            .redirectErrorStream(true);
    command.environment().put("CUSINART_TRAINING", "foreground");
    long start = System.nanoTime();
    Process submit = command.start();
    var _ =
        submit
            .onExit()
            .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .whenComplete((_, _) -> submit.destroyForcibly());
    try (BufferedReader output = submit.inputReader()) {
      var others = new ArrayList<String>();
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.equals("result " + edit)) {
          double millis = (System.nanoTime() - start) / NANOS_PER_MILLI;
          output.transferTo(Writer.nullWriter());
          return millis;
        }
        others.add(line);
      }
      throw new MeasurementFailure("the program printed no result, but " + others);
    }
  }

  private static String summarize(double[] millis) {
    double[] sorted = Arrays.stream(millis).sorted().toArray();
    return String.format(
        Locale.ROOT,
        "%.0f ms (median), at most %.0f ms",
        sorted[sorted.length / 2],
        sorted[sorted.length - 1]);
  }
}
