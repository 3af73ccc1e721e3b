package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures the overhead of one system for tasks of several lengths, in one round. Single use; not
 * thread-safe.
 */
final class GranularityRun {

  private static final int IN_FLIGHT = 64;
  private static final int WARM_UP_MICROS = 10;

  /** The work of one collection, unless that would be more than {@link #MAX_COLLECTION} tasks. */
  private static final int COLLECTION_MICROS = 1_000_000;

  private static final int MAX_COLLECTION = 10_000;

  private record Row(int micros, Metric share, Metric switches) {}

  private static final List<Row> SINGLE_ROWS =
      List.of(
          new Row(10, Metric.SINGLE_10US, Metric.SINGLE_10US_SWITCHES),
          new Row(100, Metric.SINGLE_100US, Metric.SINGLE_100US_SWITCHES),
          new Row(1_000, Metric.SINGLE_1MS, Metric.SINGLE_1MS_SWITCHES),
          new Row(10_000, Metric.SINGLE_10MS, Metric.SINGLE_10MS_SWITCHES));
  private static final List<Row> COLLECTION_ROWS =
      List.of(
          new Row(10, Metric.ALL_10US, Metric.ALL_10US_SWITCHES),
          new Row(100, Metric.ALL_100US, Metric.ALL_100US_SWITCHES),
          new Row(1_000, Metric.ALL_1MS, Metric.ALL_1MS_SWITCHES),
          new Row(10_000, Metric.ALL_10MS, Metric.ALL_10MS_SWITCHES));

  /** Completed tasks, and the CPU time of their code. */
  private record Work(long tasks, long nanos) {}

  /** Runs tasks of one length for about the given time. */
  @FunctionalInterface
  private interface Load {
    Work run(int micros, Duration length) throws Exception;
  }

  private final Peer peer;
  private final MemberAddress address;
  private final Duration length;
  private final List<Long> pids;
  private final ResultLog results;

  GranularityRun(
      Peer peer, MemberAddress address, DriverPlan plan, Consumer<DriverMessage> listener) {
    this.peer = peer;
    this.address = address;
    this.length = plan.length();
    this.pids =
        Stream.concat(plan.pids().stream(), Stream.of(ProcessHandle.current().pid())).toList();
    this.results = new ResultLog(BenchmarkSuite.GRANULARITY, listener);
  }

  /** Reports a result for every metric, or the reason why there is none. Blocks. */
  void run() throws Exception {
    results.runAll(() -> {
      PeerDriver driver = peer.drive(address);
      address.awaitMembers(driver::members);
      results.describeSystem(peer.version(), peer.settings());
      Load singly = (micros, time) -> runSingly(driver, micros, time);
      measureCurve("singly", singly, SINGLE_ROWS, Metric.SINGLE_METG);
      Load inCollections = (micros, time) -> runCollections(driver, micros, time);
      measureCurve("in one call", inCollections, COLLECTION_ROWS, Metric.ALL_METG);
    });
  }

  private void measureCurve(String name, Load load, List<Row> rows, Metric metg) {
    results.runStep(
        name + ", warm-up", () -> load.run(WARM_UP_MICROS, BenchmarkSuite.warmup(length)));
    var curve = new EfficiencyCurve();
    for (Row row : rows) {
      results.runStep(
          name + ", " + row.micros() + " µs",
          () -> measureRow(load, row, curve),
          row.share(),
          row.switches());
    }
    curve
        .minimumEffectiveMicros()
        .ifPresentOrElse(
            micros -> results.put(metg, micros),
            () -> results.missing(metg, DriverMessage.NONE, "the longest task keeps under 50 %"));
  }

  private void measureRow(Load load, Row row, EfficiencyCurve curve) throws Exception {
    var _ = load.run(row.micros(), length.dividedBy(3));
    ContextSwitches switches = ContextSwitches.of(pids);
    CpuReading before = CpuReading.of(pids);
    Work work = load.run(row.micros(), length);
    double share = (double) work.nanos() / Math.max(1, CpuReading.of(pids).since(before).toNanos());
    results.put(row.share(), 100 * share);
    results.put(row.switches(), (double) ContextSwitches.of(pids).since(switches) / work.tasks());
    curve.add(work.nanos() / 1e3 / work.tasks(), share);
  }

  private static Work runSingly(PeerDriver driver, int micros, Duration time) throws Exception {
    var loop =
        new ClosedLoop<Long>(IN_FLIGHT, (_, done) -> driver.submit(TaskKind.SPIN, micros, done));
    var _ = loop.run(time);
    return new Work(loop.completed(), loop.sum());
  }

  private static Work runCollections(PeerDriver driver, int micros, Duration time)
      throws Exception {
    int count = Math.min(MAX_COLLECTION, COLLECTION_MICROS / micros);
    long endsNanos = System.nanoTime() + time.toNanos();
    long tasks = 0;
    long nanos = 0;
    do {
      List<Long> used = driver.spinAll(micros, count);
      if (used.size() != count) {
        throw new MeasurementFailure(count + " tasks had " + used.size() + " results");
      }
      tasks += count;
      nanos += used.stream().mapToLong(Long::longValue).sum();
    } while (System.nanoTime() - endsNanos < 0);
    return new Work(tasks, nanos);
  }
}
