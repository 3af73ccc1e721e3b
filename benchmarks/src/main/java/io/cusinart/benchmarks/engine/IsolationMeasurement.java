package io.cusinart.benchmarks.engine;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.IdleWait;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Times jobs on one worker of {@code cusinart up}, in turns with and without child JVMs. The tasks
 * compute, so that whatever else uses the processors lengthens the job.
 */
public final class IsolationMeasurement {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final String PROGRAM =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;
      import java.lang.management.ManagementFactory;

      record Burn() implements DistributedComputation<Integer, Integer> {
        public Integer execute(Integer millis, TaskContext task) {
          var threads = ManagementFactory.getThreadMXBean();
          long end = millis == 0 ? 0 : threads.getCurrentThreadCpuTime() + millis * 1_000_000L;
          while (end > 0 && threads.getCurrentThreadCpuTime() < end) {}
          return millis;
        }
      }

      long time(ExecutionEngine engine, boolean isolated, int tasks, int millis) {
        var work = isolated ? DistributedComputation.isolated(new Burn()) : new Burn();
        long start = System.nanoTime();
        engine.mapAll(work, Collections.nCopies(tasks, millis));
        return (System.nanoTime() - start) / 1_000_000;
      }

      void compare(ExecutionEngine engine, String row, int rounds, int tasks, int millis) {
        long[][] times = new long[2][rounds];
        for (int turn = 0; turn < 2 * rounds; turn++) {
          int side = (turn + turn / 2) % 2;
          times[side][turn / 2] = time(engine, side == 1, tasks, millis);
        }
        Arrays.stream(times).forEach(Arrays::sort);
        IO.println(String.format(Locale.ROOT, "%s: %.2f times; in the worker %s ms, isolated %s ms",
            row, (double) times[1][rounds / 2] / times[0][rounds / 2],
            Arrays.toString(times[0]), Arrays.toString(times[1])));
      }

      void main() {
        try (var client = Cusinart.connect()) {
          var engine = client.engine();
          int tasks = 200 * Runtime.getRuntime().availableProcessors();
          time(engine, false, tasks, 50);
          compare(engine, tasks + " tasks of 50 ms, no children yet", 1, tasks, 50);
          compare(engine, tasks + " tasks of 50 ms, warm children", 5, tasks, 50);
          compare(engine, "20,000 empty tasks, warm children", 5, 20_000, 0);
        }
      }
      """;

  private IsolationMeasurement() {}

  /** Prints one line for each job, with the ratio of the median durations. Blocks. */
  public static void run(Launcher launcher, Consumer<String> out) throws IOException {
    launcher.createCaches(out);
    try (var jvms = new BenchJvms("isolation")) {
      Path folder = jvms.directory();
      Path source = Files.writeString(folder.resolve("Isolation.java"), PROGRAM);
      JavaProcess up = jvms.start(launcher.isolatedCommand(List.of("up", "--nodes", "1"), folder));
      try {
        var _ = up.awaitLine(line -> line.contains(" up;"), "its node", TIMEOUT);
        out.accept("machine: " + IdleWait.await(out));
        JavaProcess program =
            jvms.start(launcher.isolatedCommand(List.of("submit", source.toString()), folder));
        if (program.awaitExit(TIMEOUT) != 0) {
          throw new MeasurementFailure("the program has failed after printing " + program.lines());
        }
        program.lines().forEach(out);
      } finally {
        up.terminate();
        var _ = up.awaitExit(TIMEOUT);
      }
    }
  }
}
