package io.cusinart.benchmarks.engine;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.benchmarks.cluster.BenchCluster;
import io.cusinart.benchmarks.harness.CpuReading;
import io.cusinart.benchmarks.load.Burn;
import io.cusinart.benchmarks.load.OutcomeCounts;
import io.cusinart.benchmarks.measure.Cell;
import io.cusinart.benchmarks.measure.Column;
import io.cusinart.benchmarks.measure.MeasurementDurations;
import io.cusinart.benchmarks.measure.Results;
import io.cusinart.benchmarks.measure.Row;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Measures the engine in one round, on a cluster of its own. Not thread-safe. */
public final class EngineMeasurement {

  private static final int LARGE_BYTES = 1 << 20;
  private static final int LARGE_IN_FLIGHT = 4;
  private static final int BURNS_IN_FLIGHT = 64;

  private final BenchCluster cluster;
  private final Column subject;
  private final MeasurementDurations durations;
  private final Results<Row, Column> results;
  private final Consumer<String> progress;

  private EngineMeasurement(
      BenchCluster cluster,
      Column subject,
      MeasurementDurations durations,
      Results<Row, Column> results,
      Consumer<String> progress) {
    this.cluster = cluster;
    this.subject = subject;
    this.durations = durations;
    this.results = results;
    this.progress = progress;
  }

  /**
   * The parameters of a round.
   *
   * @param workers the number of workers
   * @param kills the number of workers to kill, one after the other; 0 leaves those rows empty
   * @param jvmArgs the JVM arguments of the workers
   */
  public record Plan(int workers, int kills, List<String> jvmArgs) {

    /** Makes a defensive copy of the arguments. */
    public Plan {
      jvmArgs = List.copyOf(jvmArgs);
    }
  }

  /** Starts a cluster, measures, and stops it. Blocks. */
  public static void run(
      Column subject,
      Plan plan,
      MeasurementDurations durations,
      Results<Row, Column> results,
      Consumer<String> progress)
      throws InterruptedException {
    progress.accept(String.format(Locale.ROOT, "starting workers, %d", plan.workers()));
    try (BenchCluster cluster = BenchCluster.start(subject, plan.workers(), plan.jvmArgs())) {
      var measurement = new EngineMeasurement(cluster, subject, durations, results, progress);
      measurement.measureAll();
      if (plan.kills() > 0) {
        progress.accept(String.format(Locale.ROOT, "kills, %d", plan.kills()));
        measurement.put(new KillMeasurement(cluster).run(plan.kills()));
      }
    }
    if (subject == Column.CHANNEL) {
      progress.accept("run locally");
      new LocalMeasurement(durations, results).run();
    }
  }

  private void measureAll() throws InterruptedException {
    progress.accept("warm-up");
    noOps(1_024).run(durations.warmup());
    progress.accept("one at a time");
    measureLatency();
    progress.accept("64 in flight");
    inFlight(64, Row.RATE_64);
    progress.accept("1,024 in flight");
    measureManyInFlight();
    progress.accept("map");
    measureMap();
    progress.accept("1 MiB, 4 in flight");
    results.put(Row.BIG_RATE, subject, measureLargeValues());
    progress.accept("nothing in flight");
    double idle = measureIdleCpu();
    results.put(Row.IDLE_CPU, subject, 100 * idle);
    progress.accept("tasks of 1 ms");
    measureOverhead(idle);
  }

  private ClosedLoopLoad<Integer, Integer> noOps(int inFlight) {
    return new ClosedLoopLoad<>(cluster.engine(), new NoOp(), i -> i, inFlight);
  }

  private void measureLatency() throws InterruptedException {
    measureLatency(durations.settle());
    Histogram each = measureLatency(durations.length());
    results.put(Row.ONE_P50, subject, each.getValueAtPercentile(50) / 1e3);
    results.put(Row.ONE_P99, subject, each.getValueAtPercentile(99) / 1e3);
  }

  private Histogram measureLatency(Duration length) throws InterruptedException {
    var loop = new LatencyMeasurement();
    Histogram each = loop.run(cluster.engine(), length);
    addNotes("one at a time", loop.outcomes());
    return each;
  }

  private OutcomeCounts inFlight(int inFlight, Row row) throws InterruptedException {
    noOps(inFlight).run(durations.settle());
    return measureRate(noOps(inFlight), inFlight, row);
  }

  private OutcomeCounts measureRate(ClosedLoopLoad<Integer, Integer> loop, int inFlight, Row row)
      throws InterruptedException {
    OutcomeCounts outcomes = loop.run(durations.length());
    results.put(row, subject, durations.perSecond(loop.completedInTime()));
    addNotes(String.format(Locale.ROOT, "%d in flight", inFlight), outcomes);
    return outcomes;
  }

  private void measureManyInFlight() throws InterruptedException {
    noOps(1_024).run(durations.settle());
    CpuReading before = CpuReading.of(cluster.pids());
    OutcomeCounts outcomes = measureRate(noOps(1_024), 1_024, Row.RATE_1024);
    putCpu(Row.CPU_1024, before, outcomes);
  }

  /**
   * Runs twice as long as the others, because it also checks that each input has exactly one
   * result.
   */
  private void measureMap() throws InterruptedException {
    MeasurementDurations twice =
        new MeasurementDurations(durations.length().multipliedBy(2), durations.warmup());
    MapLoop.run(this::mapNoOps, durations.settle());
    CpuReading before = CpuReading.of(cluster.pids());
    MapLoop loop = MapLoop.run(this::mapNoOps, twice.length());
    putCpu(Row.MAP_CPU, before, loop.outcomes());
    results.put(Row.MAP_RATE, subject, twice.perSecond(loop.completedInTime()));
    addNotes("map", loop.outcomes());
  }

  private Flow.Publisher<Outcome<Integer>> mapNoOps(Iterable<Integer> inputs) {
    return cluster.engine().map(new NoOp(), inputs);
  }

  private void putCpu(Row row, CpuReading before, OutcomeCounts outcomes) {
    Duration cpu = CpuReading.of(cluster.pids()).since(before);
    results.put(row, subject, cpu.toNanos() / 1e3 / Math.max(1, outcomes.completed()));
  }

  /** Measures the CPU time outside of the task bodies while they run. */
  private void measureOverhead(double idle) throws InterruptedException {
    burns().run(durations.settle());
    var bodiesNanos = new LongAdder();
    CpuReading before = CpuReading.of(cluster.pids());
    long beganNanos = System.nanoTime();
    OutcomeCounts outcomes =
        burns()
            .run(
                () -> System.nanoTime() - beganNanos < durations.length().toNanos(),
                outcome -> {
                  if (outcome instanceof Outcome.Completed<Long> completed) {
                    bodiesNanos.add(completed.value());
                  }
                });
    double idleNanos = idle * (System.nanoTime() - beganNanos);
    double allNanos = CpuReading.of(cluster.pids()).since(before).toNanos();
    double bodies = Math.max(1, bodiesNanos.sum());
    results.put(Row.OVERHEAD, subject, 100 * (allNanos / bodies - 1));
    results.put(Row.OVERHEAD_BESIDE_IDLE, subject, 100 * ((allNanos - idleNanos) / bodies - 1));
    addNotes("tasks of 1 ms", outcomes);
  }

  private ClosedLoopLoad<Integer, Long> burns() {
    return new ClosedLoopLoad<>(cluster.engine(), new Burn(), i -> i, BURNS_IN_FLIGHT);
  }

  private double measureIdleCpu() throws InterruptedException {
    CpuReading before = CpuReading.of(cluster.pids());
    TimeUnit.NANOSECONDS.sleep(durations.length().toNanos());
    double usedNanos = CpuReading.of(cluster.pids()).since(before).toNanos();
    return usedNanos / durations.length().toNanos();
  }

  private Cell measureLargeValues() throws InterruptedException {
    var content = new byte[LARGE_BYTES];
    new Random(LARGE_BYTES).nextBytes(content);
    try {
      largeEchoes(content).run(durations.settle());
      ClosedLoopLoad<byte[], byte[]> loop = largeEchoes(content);
      OutcomeCounts outcomes = loop.run(durations.length());
      if (outcomes.lost() > 0) {
        return new Cell.Missing("failed", outcomes.others().toString());
      }
      double perSecond = durations.perSecond(loop.completedInTime());
      return new Cell.Figure(perSecond * 2 * LARGE_BYTES / 1e6);
    } catch (RuntimeFailure.Invalid refused) {
      return new Cell.Missing("refused", refused.getMessage());
    }
  }

  private ClosedLoopLoad<byte[], byte[]> largeEchoes(byte[] content) {
    return new ClosedLoopLoad<>(cluster.engine(), new Echo(), _ -> content, LARGE_IN_FLIGHT);
  }

  private void put(KillResults figures) {
    results.put(Row.KILL_MEDIAN, subject, figures.median(KillResult::medianMillis));
    results.put(Row.KILL_MEDIAN_MAX, subject, figures.worst(KillResult::medianMillis));
    results.put(Row.KILL_LAST, subject, figures.median(KillResult::lastMillis));
    results.put(Row.KILL_LAST_MAX, subject, figures.worst(KillResult::lastMillis));
    results.put(Row.KILL_MOVED, subject, figures.moved());
    results.put(Row.KILL_LOST, subject, (double) figures.outcomes().lost());
    addNotes("kills", figures.outcomes());
  }

  private void addNotes(String what, OutcomeCounts outcomes) {
    outcomes
        .others()
        .forEach((end, count) ->
            results.note(
                String.format(Locale.ROOT, "%s, %s: %d %s", subject.title(), what, count, end)));
  }
}
