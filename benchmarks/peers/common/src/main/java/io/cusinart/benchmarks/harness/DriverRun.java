package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the task execution of one system in one round. Steady loads are divided into short
 * turns. Single use; not thread-safe.
 */
final class DriverRun {

  private static final int LARGE_BYTES = 1 << 20;
  private static final int LARGE_IN_FLIGHT = 4;
  private static final int BODIES_IN_FLIGHT = 64;
  private static final int BULK_TIMEOUT_SECONDS = 30;
  private static final int WARM_UP_ROUNDS = 6;
  private static final int WARM_UP_LOADS = 5;

  private final Peer peer;
  private final MemberAddress address;
  private final DriverPlan plan;
  private final ResultLog results;
  private final TurnClient turns = TurnClient.connect();
  private @Nullable String stalled;

  DriverRun(Peer peer, MemberAddress address, DriverPlan plan, Consumer<DriverMessage> listener) {
    this.peer = peer;
    this.address = address;
    this.plan = plan;
    this.results = new ResultLog(BenchmarkSuite.TASKS, listener);
  }

  /** Reports a result for every metric, or the reason why there is none. Blocks. */
  void run() throws Exception {
    results.runAll(this::measure);
  }

  private void measure() throws Exception {
    PeerDriver driver = peer.drive(address);
    measureFormation(driver);
    results.describeSystem(peer.version(), peer.settings());
    runStage("idle", this::measureIdle, Metric.IDLE_CPU, Metric.IDLE_MEMORY, Metric.IDLE_THREADS);
    runStage(
        "first load",
        () -> measureFirstLoad(driver),
        Metric.FIRST_BODIES_RATE,
        Metric.FIRST_BODIES_CPU,
        Metric.FIRST_NO_OPS);
    runStage("warm-up", () -> warmUp(driver));
    runStage("one at a time", () -> measureLatency(driver), Metric.ONE_P50, Metric.ONE_P99);
    runStage(
        "64 in flight",
        () -> measureThroughput(driver, 64, Metric.RATE_64, Metric.CPU_64),
        Metric.RATE_64,
        Metric.CPU_64);
    runStage(
        "1,024 in flight",
        () -> measureThroughput(driver, 1_024, Metric.RATE_1024, Metric.CPU_1024),
        Metric.RATE_1024,
        Metric.CPU_1024);
    runStage("1 MiB", () -> measureLargeValues(driver), Metric.BIG_RATE);
    runStage("tasks of 1 ms", () -> measureBodies(driver), Metric.BODIES_RATE, Metric.BODIES_CPU);
    runStage("bulk", () -> measureBulk(driver), Metric.BULK_RATE);
    runStage(
        "kill",
        () -> measureKill(driver),
        Metric.KILL_DONE,
        Metric.KILL_GAP,
        Metric.KILL_FAILED,
        Metric.KILL_DUPLICATES);
  }

  private void runStage(String what, ResultLog.Measurement measurement, Metric... metrics) {
    turns.awaitNextStage();
    results.runStep(what, measurement, metrics);
  }

  private void measureFormation(PeerDriver driver) throws Exception {
    address.awaitMembers(driver::members);
    results.put(Metric.FORMED, (double) (System.currentTimeMillis() - plan.forkedMillis()));
  }

  private void measureIdle() throws InterruptedException {
    rest(plan.rest());
    CpuReading before = CpuReading.of(plan.pids());
    long fromNanos = System.nanoTime();
    rest(plan.idle());
    double seconds = (System.nanoTime() - fromNanos) / 1e9;
    double millis = CpuReading.of(plan.pids()).since(before).toNanos() / 1e6;
    List<ProcessSize> sizes = plan.pids().stream().map(ProcessSize::of).toList();
    results.put(Metric.IDLE_CPU, millis / seconds / plan.pids().size());
    results.put(
        Metric.IDLE_MEMORY,
        sizes.stream().mapToLong(ProcessSize::residentBytes).average().orElseThrow() / 1e6);
    results.put(
        Metric.IDLE_THREADS, sizes.stream().mapToInt(ProcessSize::threads).average().orElseThrow());
  }

  /** The time runs during the turns of the other systems, so all of them rest together. */
  private void rest(Duration length) throws InterruptedException {
    long endsNanos = System.nanoTime() + length.toNanos();
    turns.awaitTurn();
    TimeUnit.NANOSECONDS.sleep(endsNanos - System.nanoTime());
  }

  /** Alternates the loads, because a new kind of load invalidates code compiled for the others. */
  private void warmUp(PeerDriver driver) throws Exception {
    Duration each = plan.warmup().dividedBy((long) WARM_UP_ROUNDS * WARM_UP_LOADS);
    for (int round = 0; round < WARM_UP_ROUNDS; round++) {
      turns.awaitTurn();
      noOps(driver, 1_024).run(each);
      noOps(driver, 64).run(each);
      new LatencyLoop(driver).run(each, new Samples());
      burns(driver).run(each);
      echoes(driver, largeValue()).run(each);
    }
  }

  static ClosedLoop<Long> noOps(PeerDriver driver, int inFlight) {
    return new ClosedLoop<>(inFlight, (i, callback) -> driver.submit(TaskKind.NO_OP, i, callback));
  }

  private static ClosedLoop<Long> burns(PeerDriver driver) {
    return new ClosedLoop<>(
        BODIES_IN_FLIGHT, (i, callback) -> driver.submit(TaskKind.BURN, i, callback));
  }

  private void measureLatency(PeerDriver driver) throws Exception {
    var each = new Samples();
    int count = TurnClient.turnsIn(plan.length());
    for (int turn = 0; turn < count; turn++) {
      turns.awaitTurn();
      new LatencyLoop(driver).run(plan.settle().dividedBy(count), new Samples());
      new LatencyLoop(driver).run(plan.length().dividedBy(count), each);
    }
    results.put(Metric.ONE_P50, each.percentile(50) / 1e3);
    results.put(Metric.ONE_P99, each.percentile(99) / 1e3);
  }

  private void measureThroughput(PeerDriver driver, int inFlight, Metric rate, Metric cpu)
      throws Exception {
    LoadTotals totals = measureInTurns(() -> noOps(driver, inFlight));
    results.put(rate, totals.perSecond());
    results.put(cpu, totals.cpuMicros());
  }

  private LoadTotals measureInTurns(Supplier<ClosedLoop<?>> load) throws Exception {
    var totals = new LoadTotals(plan.allPids());
    int count = TurnClient.turnsIn(plan.length());
    for (int turn = 0; turn < count; turn++) {
      turns.awaitTurn();
      load.get().run(plan.settle().dividedBy(count));
      totals.run(load.get(), plan.length().dividedBy(count));
    }
    return totals;
  }

  private static byte[] largeValue() {
    var content = new byte[LARGE_BYTES];
    new Random(LARGE_BYTES).nextBytes(content);
    return content;
  }

  private void measureLargeValues(PeerDriver driver) throws Exception {
    byte[] content = largeValue();
    double perSecond = measureInTurns(() -> echoes(driver, content)).perSecond();
    results.put(Metric.BIG_RATE, perSecond * 2 * LARGE_BYTES / 1e6);
  }

  private static ClosedLoop<byte[]> echoes(PeerDriver driver, byte[] content) {
    return new ClosedLoop<>(
        LARGE_IN_FLIGHT,
        (_, callback) ->
            driver.echo(
                content,
                new CompletionCallback<>() {
                  @Override
                  public void done(byte[] value) {
                    if (Arrays.equals(value, 0, 64, content, 0, 64)
                        && value.length == content.length) {
                      callback.done(value);
                    } else {
                      callback.failed(new MeasurementFailure("the returned bytes differ"));
                    }
                  }

                  @Override
                  public void failed(Throwable cause) {
                    callback.failed(cause);
                  }
                }));
  }

  private void measureBodies(PeerDriver driver) throws Exception {
    LoadTotals totals = measureInTurns(() -> burns(driver));
    results.put(Metric.BODIES_RATE, totals.perSecond());
    results.put(Metric.BODIES_CPU, totals.cpuMicrosOutsideTasks());
  }

  /** Takes one turn, because the compilers would catch up during a pause. */
  private void measureFirstLoad(PeerDriver driver) throws Exception {
    var totals = new LoadTotals(plan.allPids());
    totals.run(burns(driver), plan.firstLoad());
    results.put(Metric.FIRST_BODIES_RATE, totals.perSecond());
    results.put(Metric.FIRST_BODIES_CPU, totals.cpuMicrosOutsideTasks());
    results.put(Metric.FIRST_NO_OPS, noOps(driver, 64).run(plan.firstLoad()));
  }

  /** Takes one turn, because some systems need much of a short one for their first collection. */
  private void measureBulk(PeerDriver driver) throws Exception {
    if (!driver.hasBulk()) {
      results.missing(Metric.BULK_RATE, DriverMessage.NONE, "the system has no bulk form");
      return;
    }
    measureBulk(driver, plan.settle());
    SequenceChecker numbers = measureBulk(driver, plan.bulk());
    results.put(Metric.BULK_RATE, numbers.inTime() / plan.seconds(plan.bulk()));
  }

  /** Runs on a thread of its own, because a system may block it for minutes. */
  private SequenceChecker measureBulk(PeerDriver driver, Duration length) throws Exception {
    var numbers = new SequenceChecker(length);
    var completion = new CompletableFuture<@Nullable Void>();
    Thread.ofPlatform()
        .daemon()
        .name("bulk")
        .start(() -> {
          try {
            driver.bulk(numbers);
            completion.complete(null);
          } catch (Exception failed) {
            completion.completeExceptionally(failed);
          }
        });
    try {
      completion.get(length.toSeconds() + BULK_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException _) {
      stalled =
          String.format(
              Locale.ROOT,
              "not completed %d s after its last input, with %d results missing",
              BULK_TIMEOUT_SECONDS,
              numbers.missing());
      throw new StalledFailure(stalled);
    } catch (ExecutionException failed) {
      throw new MeasurementFailure(String.valueOf(failed.getCause()));
    }
    if (numbers.missing() + numbers.unexpected() > 0) {
      throw new MeasurementFailure(
          "%d numbers without a result, %d unexpected results"
              .formatted(numbers.missing(), numbers.unexpected()));
    }
    return numbers;
  }

  private void measureKill(PeerDriver driver) throws Exception {
    String before = stalled;
    if (before != null) {
      throw new MeasurementFailure("skipped, because the bulk form stalled before: " + before);
    }
    long pid = plan.pids().get(plan.victim());
    ProcessHandle victim = ProcessHandle.of(pid).orElseThrow();
    var figures = new KillLoop(driver, victim::destroyForcibly).run();
    results.put(Metric.KILL_DONE, figures.lastDone());
    results.put(Metric.KILL_GAP, figures.longestGap());
    results.put(Metric.KILL_FAILED, (double) figures.failed());
    results.put(Metric.KILL_DUPLICATES, (double) figures.duplicates());
  }
}
