package io.cusinart.benchmarks.code;

import io.cusinart.benchmarks.clients.HazelcastMembers;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.peers.PeersBuild;
import io.cusinart.testkit.process.JavaCommand;
import io.cusinart.testkit.process.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Compares the CPU time of kernels in a compiled program under {@code java} with that under {@code
 * submit}, in a task, and in a task of Hazelcast. Two controls without Cusinart show the effect of
 * earlier code on the JIT compiler's type profiles.
 */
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

      static long matrix() {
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

      static long streams() {
        return LongStream.range(0, 200)
            .map(i -> LongStream.range(i, 1_000_000).filter(x -> x % 3 == 0).map(x -> x * x).sum())
            .sum();
      }

      static long trees() {
        Tree kept = Tree.of(19);
        return LongStream.range(0, 2_500).map(_ -> Tree.of(14).size()).sum() + kept.size();
      }

      static long map() {
        var map = new HashMap<Integer, String>();
        IntStream.range(0, 3_000_000).forEach(i -> map.put(i, "v" + i));
        return map.size();
      }

      static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
      }

      static long groups() {
        long groups = 0;
        for (int i = 0; i < 50; i++) {
          groups += IntStream.range(0, 1_000_000).boxed()
              .collect(Collectors.groupingBy(n -> n % 1_000, Collectors.counting())).size();
        }
        return groups;
      }

      static long regex() {
        Pattern address = Pattern.compile("([a-z0-9]+)@([a-z]+)[.](com|org)");
        long found = 0;
        for (int i = 0; i < 1_500_000; i++) {
          found += address.matcher("mail to user" + i + "@example.org now").find() ? 1 : 0;
        }
        return found;
      }

      static void useOtherTypes() {
        for (int i = 0; i < 1_500; i++) {
          List<String> words = List.of("a", "bb", "c" + i);
          words.stream().collect(Collectors.groupingBy(w -> w, Collectors.joining()));
          words.stream().collect(Collectors.groupingBy(w -> 1L, Collectors.toSet()));
          IntStream.range(0, 3).mapToObj(words::get).collect(Collectors.toSet());
          IntStream.range(0, 3).mapToObj(n -> 1L).filter(n -> true).count();
          for (String pattern : List.of("[a-c]+[0-9]*x?", "(.*)-( *|b)$", "^[^z]+(?:a|.)")) {
            Pattern.compile(pattern).matcher("abc12-b").find();
          }
        }
      }

      static String measure(String name, LongSupplier kernel) {
        Duration before = cpuTime();
        long result = kernel.getAsLong();
        return "kernel " + name + " " + cpuTime().minus(before).toMillis() + " " + result;
      }

      static List<String> measureAll() {
        return List.of(
            measure("matrix", () -> matrix()),
            measure("groups", () -> groups()),
            measure("regex", () -> regex()),
            measure("streams", () -> streams()),
            measure("trees", () -> trees()),
            measure("map", () -> map()));
      }
      """;

  private static final String IN_MAIN =
      """
      void main(String[] arguments) {
        if (arguments.length > 0) {
          useOtherTypes();
        }
        measureAll().forEach(IO::println);
      }
      """;

  private static final String IN_TASK =
      """
      void main() {
        try (var cluster = io.cusinart.core.Cusinart.connect()) {
          cluster.engine().mapAll((_, _) -> measureAll(), List.of(0)).getFirst().forEach(IO::println);
        }
      }
      """;

  private static final String IN_HAZELCAST =
      """
      record Measure() implements Callable<ArrayList<String>>, Serializable {
        public ArrayList<String> call() {
          return new ArrayList<>(measureAll());
        }
      }

      void main(String[] arguments) throws Exception {
        var config = new com.hazelcast.client.config.ClientConfig().setClusterName("peers");
        config.getNetworkConfig().addAddress(arguments[0]);
        var client = com.hazelcast.client.HazelcastClient.newHazelcastClient(config);
        try {
          client.getExecutorService("work").submit(new Measure()).get().forEach(IO::println);
        } finally {
          client.shutdown();
        }
      }
      """;

  private static final String BASELINE = "compiled";

  private final Launcher launcher;

  /** The milliseconds of all rounds, by kernel and way to run it. */
  private final Map<String, Map<String, Long>> sums = new LinkedHashMap<>();

  private KernelMeasurement(Launcher launcher) {
    this.launcher = launcher;
  }

  /**
   * Prints a line for each kernel, with the means of all rounds.
   *
   * @param launcher the {@code cusinart} command
   */
  public static void run(Path launcher, Consumer<String> out)
      throws IOException, InterruptedException {
    var measurement = new KernelMeasurement(new Launcher(launcher.resolveSibling("")));
    String hazelcast = PeersBuild.classPathOf(measurement.launcher.home(), "hazelcast", out);
    for (int round = 0; round < ROUNDS; round++) {
      try (var jvms = new BenchJvms("kernels")) {
        measurement.runRound(jvms);
        measurement.runInHazelcast(jvms, hazelcast);
      }
    }
    measurement.sums.forEach((kernel, ways) -> out.accept(describe(kernel, ways)));
  }

  private static String describe(String kernel, Map<String, Long> ways) {
    long baseline = ways.getOrDefault(BASELINE, 0L);
    var line = new StringBuilder("kernel " + kernel + ": " + baseline / ROUNDS + " ms of CPU time");
    ways.forEach((way, millis) ->
        line.append(String.format(Locale.ROOT, ", %s %.2f", way, (double) millis / baseline)));
    return line.toString();
  }

  private void runRound(BenchJvms jvms) throws IOException {
    Path folder = jvms.directory();
    String inMain = Files.writeString(folder.resolve("Kernels.java"), PROGRAM + IN_MAIN).toString();
    String inTask = Files.writeString(folder.resolve("Task.java"), PROGRAM + IN_TASK).toString();
    String classes = folder.resolve("classes").toString();
    awaitSuccess(
        jvms.start(JavaCommand.of("com.sun.tools.javac.Main").withArgs("-d", classes, inMain)));
    JavaCommand compiled = JavaCommand.of("Kernels").withClassPath(classes).unwatched();
    add(BASELINE, jvms.start(compiled));
    add("after other types", jvms.start(compiled.withArgs("other-types")));
    add("from source", jvms.start(JavaCommand.of(inMain).withClassPath(".").unwatched()));
    add("under submit", jvms.start(launcher.isolatedCommand(List.of("submit", inMain), folder)));
    JavaProcess up = jvms.start(launcher.isolatedCommand(List.of("up", "--nodes", "1"), folder));
    try {
      var _ = up.awaitLine(line -> line.contains(" up;"), "its node", TIMEOUT);
      add("in a task", jvms.start(launcher.isolatedCommand(List.of("submit", inTask), folder)));
    } finally {
      up.terminate();
      var _ = up.awaitExit(TIMEOUT);
    }
  }

  private void runInHazelcast(BenchJvms jvms, String jars) throws IOException {
    Path source = Files.writeString(jvms.directory().resolve("Peer.java"), PROGRAM + IN_HAZELCAST);
    Path classes = jvms.directory().resolve("peer-classes");
    awaitSuccess(
        jvms.start(
            JavaCommand.of("com.sun.tools.javac.Main")
                .withClassPath(jars)
                .unwatched()
                .withArgs("-d", classes.toString(), source.toString())));
    String member = HazelcastMembers.start(jvms, launcher.home(), classes, 1).address();
    JavaCommand client =
        JavaCommand.of("Peer").withClassPath(classes + File.pathSeparator + jars).unwatched();
    add("in a task of Hazelcast", jvms.start(client.withArgs(member)));
  }

  private void add(String way, JavaProcess program) {
    awaitSuccess(program);
    for (String line : program.lines()) {
      if (line.startsWith("kernel ")) {
        String[] words = line.split(" ", -1);
        sums.computeIfAbsent(words[1], _ -> new LinkedHashMap<>())
            .merge(way, Long.parseLong(words[2]), Long::sum);
      }
    }
  }

  private static void awaitSuccess(JavaProcess program) {
    if (program.awaitExit(TIMEOUT) != 0) {
      throw new MeasurementFailure(program + " has failed after printing " + program.lines());
    }
  }
}
