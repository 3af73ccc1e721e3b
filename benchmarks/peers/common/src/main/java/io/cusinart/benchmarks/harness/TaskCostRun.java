package io.cusinart.benchmarks.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures the cost of a no-op on one system, in new JVMs and then in warm ones. Single use; not
 * thread-safe.
 */
final class TaskCostRun {

  private static final int FIRST_TASKS = 100_000;
  private static final int FIRST_TURNS = 20;
  private static final int LOADS = 3;
  private static final Duration TURN = Duration.ofMillis(200);

  private final Peer peer;
  private final MemberAddress address;
  private final DriverPlan plan;
  private final ResultLog results;
  private final CompilerClock compilers;
  private final TurnClient turns = TurnClient.connect();

  TaskCostRun(Peer peer, MemberAddress address, DriverPlan plan, Consumer<DriverMessage> listener) {
    this.peer = peer;
    this.address = address;
    this.plan = plan;
    this.results = new ResultLog(BenchmarkSuite.TASK_COST, listener);
    this.compilers = new CompilerClock(Path.of("/proc"), plan.allPids());
  }

  /** Measures the first tasks once, and the warm loads in this many rounds. Blocks. */
  void run(int warmRounds) throws Exception {
    results.runAll(() -> {
      PeerDriver driver = peer.drive(address);
      address.awaitMembers(driver::members);
      results.describeSystem(peer.version(), peer.settings());
      // Connecting and loading classes belong to the start, which `bench clients` measures.
      DriverRun.noOps(driver, 1).runTasks(3 * address.members());
      beginStage("the first no-ops");
      measureFirstTasks(driver);
      if (warmRounds > 0) {
        beginStage("warm-up");
        var _ = runLoads(driver, plan.warmup().dividedBy(LOADS));
      }
      for (int round = 1; round <= warmRounds; round++) {
        beginStage("warm loads, %s of %s".formatted(round, warmRounds));
        runLoads(driver, plan.length()).forEach(results::put);
      }
      // Stopping the processes would disturb the last turns of the other systems.
      beginStage("stopping");
    });
  }

  private void beginStage(String name) {
    turns.awaitNextStage();
    results.announceStep(name);
  }

  /** The compilers also work between the turns, and the other threads are idle then. */
  private void measureFirstTasks(PeerDriver driver) throws Exception {
    Duration compiledBefore = compilers.read();
    Duration used = Duration.ZERO;
    for (int turn = 0; turn < FIRST_TURNS; turn++) {
      turns.awaitTurn();
      Duration compiled = compilers.read();
      CpuReading before = CpuReading.of(plan.allPids());
      DriverRun.noOps(driver, 64).runTasks(FIRST_TASKS / FIRST_TURNS);
      used =
          used.plus(CpuReading.of(plan.allPids()).since(before))
              .minus(compilers.read().minus(compiled));
    }
    Duration compiling = compilers.read().minus(compiledBefore);
    results.put(Metric.COST_FIRST_CPU, used.toNanos() / 1e3 / FIRST_TASKS);
    results.put(Metric.COST_FIRST_TOTAL, used.plus(compiling).toNanos() / 1e3 / FIRST_TASKS);
  }

  /** Runs each load for this long, and returns the figures. */
  private Map<Metric, Double> runLoads(PeerDriver driver, Duration length) throws Exception {
    long count = Math.max(1, length.dividedBy(TURN));
    Duration each = length.dividedBy(count);
    var roundTrips = new Samples();
    var few = new LoadTotals(plan.allPids());
    var many = new LoadTotals(plan.allPids());
    Duration compiledBefore = compilers.read();
    CpuReading before = CpuReading.of(plan.allPids());
    for (long turn = 0; turn < count; turn++) {
      turns.awaitTurn();
      timeRoundTrips(driver, each, roundTrips);
      turns.awaitTurn();
      few.run(DriverRun.noOps(driver, 64), each);
      turns.awaitTurn();
      many.run(DriverRun.noOps(driver, 1_024), each);
    }
    long compiling = compilers.read().minus(compiledBefore).toMillis();
    long used = CpuReading.of(plan.allPids()).since(before).toMillis();
    return Map.of(
        Metric.COST_ROUND_TRIP,
        roundTrips.percentile(50) / 1e3,
        Metric.COST_RATE_64,
        few.perSecond(),
        Metric.COST_RATE_1024,
        many.perSecond(),
        Metric.COST_COMPILING,
        100.0 * compiling / Math.max(1, used));
  }

  private static void timeRoundTrips(PeerDriver driver, Duration length, Samples nanos)
      throws Exception {
    long endsNanos = System.nanoTime() + length.toNanos();
    do {
      long from = System.nanoTime();
      var _ = driver.call(nanos.count());
      nanos.add(System.nanoTime() - from);
    } while (System.nanoTime() - endsNanos < 0);
  }
}
