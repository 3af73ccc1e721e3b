package io.cusinart.benchmarks.code;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.core.datadir.TemporaryDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Compares the CPU time of four kernels in {@code main} under {@code submit} and {@code java}. */
public final class KernelMeasurement {
  private static final int ROUNDS = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String PROGRAM =
      """
      record Tree(Tree left, Tree right) {
        static Tree of(int depth) {
          return depth == 0 ? new Tree(null, null) : new Tree(of(depth - 1), of(depth - 1));
        }

        int size() {
          return left == null ? 1 : 1 + left.size() + right.size();
        }
      }

      long matrix() {
        int n = 700;
        double[][] a = new double[n][n];
        double[][] product = new double[n][n];
        Arrays.stream(a).forEach(row -> Arrays.fill(row, 1.5));
        for (int i = 0; i < 6 * n; i++) {
          for (int k = 0; k < n; k++) {
            double factor = a[i % n][k];
            double[] from = a[k];
            double[] to = product[i % n];
            for (int j = 0; j < n; j++) {
              to[j] += factor * from[j];
            }
          }
        }
        return (long) product[1][1];
      }

      long streams() {
        return LongStream.range(0, 200)
            .map(i -> LongStream.range(i, 1_000_000).filter(x -> x % 3 == 0).map(x -> x * x).sum())
            .sum();
      }

      long trees() {
        Tree kept = Tree.of(19);
        return LongStream.range(0, 2_500).map(_ -> Tree.of(14).size()).sum() + kept.size();
      }

      long map() {
        var map = new HashMap<Integer, String>();
        IntStream.range(0, 3_000_000).forEach(i -> map.put(i, "v" + i));
        return map.size();
      }

      Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
      }

      void measure(String name, LongSupplier kernel) {
        Duration before = cpuTime();
        long result = kernel.getAsLong();
        IO.println("kernel " + name + " " + cpuTime().minus(before).toMillis() + " " + result);
      }

      void main() {
        measure("matrix", this::matrix);
        measure("streams", this::streams);
        measure("trees", this::trees);
        measure("map", this::map);
      }
      """;

  private KernelMeasurement() {}

  /**
   * Prints a line for each kernel, with the sums of all rounds.
   *
   * @param launcher the {@code cusinart} command
   */
  public static void run(Path launcher, Consumer<String> out) throws IOException {
    Path directory = TemporaryDirectory.create();
    try {
      String source = Files.writeString(directory.resolve("Kernels.java"), PROGRAM).toString();
      String java = Path.of(System.getProperty("java.home", ""), "bin", "java").toString();
      var plain = new LinkedHashMap<String, Long>();
      var submitted = new LinkedHashMap<String, Long>();
      for (int round = 0; round < ROUNDS; round++) {
        addCpuMillis(List.of(java, source), plain);
        addCpuMillis(List.of(launcher.toString(), "submit", source), submitted);
      }
      plain.forEach((kernel, millis) ->
          out.accept(
              String.format(
                  Locale.ROOT,
                  "kernel %s: %d ms of CPU time under java, %.2f times that under submit",
                  kernel,
                  millis / ROUNDS,
                  (double) submitted.getOrDefault(kernel, 0L) / millis)));
    } finally {
      TemporaryDirectory.delete(directory);
    }
  }

  private static void addCpuMillis(List<String> command, Map<String, Long> sums)
      throws IOException {
    Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
    var _ =
        program
            .onExit()
            .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .exceptionally(_ -> program.destroyForcibly());
    try (BufferedReader output = program.inputReader()) {
      List<String> lines = output.lines().toList();
      if (program.onExit().join().exitValue() != 0) {
        throw new MeasurementFailure("%s has failed after printing %s".formatted(command, lines));
      }
      lines.stream()
          .filter(line -> line.startsWith("kernel "))
          .map(line -> line.split(" ", -1))
          .forEach(words -> sums.merge(words[1], Long.parseLong(words[2]), Long::sum));
    }
  }
}
