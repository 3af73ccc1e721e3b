package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.ComparisonMethod;
import io.cusinart.benchmarks.measure.Launcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/**
 * The parameters of a comparison with other systems. Immutable.
 *
 * @param home the project's directory, in which the other systems are built
 * @param length duration of a measurement; bulk takes twice, idle four times as long
 * @param scenarios the scenarios of the jobs suite; empty for the other suites
 */
public record PeersPlan(
    BenchmarkSuite suite,
    Path home,
    List<BenchmarkedSystem> systems,
    int rounds,
    Duration length,
    List<JobScenario> scenarios,
    PeersSetup setup) {

  /** The usual number of members of each system, in addition to the driver. */
  static final int MEMBERS = 3;

  private static final int MAX_ROUNDS = 100;
  private static final Duration MIN_LENGTH = Duration.ofMillis(100);
  private static final Duration MAX_LENGTH = Duration.ofSeconds(60);

  /** Checks the ranges. */
  public PeersPlan {
    systems = List.copyOf(systems);
    scenarios = List.copyOf(scenarios);
    if (rounds < 1 || rounds > MAX_ROUNDS) {
      throw new IllegalArgumentException(
          "--rounds must be 1 to %d but is %d".formatted(MAX_ROUNDS, rounds));
    }
    if (length.compareTo(MIN_LENGTH) < 0 || length.compareTo(MAX_LENGTH) > 0) {
      throw new IllegalArgumentException(
          "--seconds must be 0.1 to 60 but is %s".formatted(length.toNanos() / 1e9));
    }
  }

  /** Creates a plan in which one system runs after another. */
  public PeersPlan(
      BenchmarkSuite suite,
      Path home,
      List<BenchmarkedSystem> systems,
      int rounds,
      Duration length,
      List<JobScenario> scenarios) {
    this(
        suite,
        home,
        systems,
        rounds,
        length,
        scenarios,
        PeersSetup.standard(ComparisonMethod.SEQUENTIAL));
  }

  /** Tests if the {@code cusinart} command starts the processes of a system. */
  boolean usesLauncher(BenchmarkedSystem system) {
    return !system.isPeer()
        && system != BenchmarkedSystem.EMBEDDED
        && EnumSet.of(
                BenchmarkSuite.TASKS,
                BenchmarkSuite.TASK_COST,
                BenchmarkSuite.GRANULARITY,
                BenchmarkSuite.JOBS)
            .contains(suite);
  }

  /** Returns the parts of a round, each of which starts new JVMs. */
  List<PeersPlan> parts() {
    return suite != BenchmarkSuite.JOBS
        ? List.of(this)
        : JobScenario.byCluster(scenarios).stream()
            .map(group -> new PeersPlan(suite, home, systems, rounds, length, group, setup))
            .toList();
  }

  Launcher launcher(BenchmarkedSystem system) {
    return setup.method().launcher(home, system == BenchmarkedSystem.OTHER_BUILD);
  }

  /**
   * Returns how often the JVMs of a round measure the warm cost of a task. A warm-up takes minutes,
   * so the last JVMs measure all rounds.
   */
  int warmRounds(int round) {
    return round == rounds ? rounds : 0;
  }

  /** Returns the rows that the JVMs of a round measure. */
  List<Metric> metricsOf(int round) {
    return suite == BenchmarkSuite.TASK_COST && warmRounds(round) == 0
        ? List.of(Metric.COST_FIRST_CPU, Metric.COST_FIRST_TOTAL)
        : metrics();
  }

  /** Returns the rows of the results. */
  List<Metric> metrics() {
    return suite == BenchmarkSuite.JOBS
        ? scenarios.stream().flatMap(scenario -> scenario.metrics().stream()).toList()
        : List.copyOf(suite.metrics());
  }

  /**
   * Returns the systems in the order of a round, counted from 1; every second round is reversed.
   */
  List<BenchmarkedSystem> order(int round) {
    return round % 2 == 1 ? systems : systems.reversed();
  }

  /** Returns the index of the member to kill in this round, which differs from round to round. */
  int victim(int round) {
    return (round - 1) % setup.members();
  }

  /** Describes the conditions of the run, for readers of the results. */
  public List<String> lines() {
    return List.of(
        String.format(
            Locale.ROOT,
            "rounds: %d, %s, started in reverse order in every second round; new JVMs for each",
            rounds,
            systems.stream().map(BenchmarkedSystem::title).toList()),
        "%s, a JVM each, all on this machine's loopback, %s"
            .formatted(describeProcesses(), setup.method().description()),
        describeDurations(length.toNanos() / 1e9),
        "JVMs of all: " + String.join(" ", setup.jvmArgs()));
  }

  private String describeProcesses() {
    return switch (suite) {
      case TASKS, TASK_COST, GRANULARITY, STATE_CLIENTS, STATE_GROWTH ->
          (setup.members() == 1 ? "1 member" : setup.members() + " members") + " and a driver";
      case STATE ->
          String.format(
              Locale.ROOT, "%d members, of which one runs the program that counts", MEMBERS);
      case JOBS ->
          String.format(
              Locale.ROOT,
              "%d workers with %d task threads each, and a driver that hosts the submitters",
              JobScenario.WORKERS,
              JobScenario.THREADS);
    };
  }

  private String describeDurations(double seconds) {
    double warmup = BenchmarkSuite.warmup(length).toNanos() / 1e9;
    return switch (suite) {
      case TASKS -> describeTaskDurations(seconds, warmup);
      case STATE ->
          String.format(
                  Locale.ROOT,
                  "a warm-up of %.1f s with 16 in flight for each kind of acknowledgement; a measurement is",
                  2 * seconds)
              + String.format(
                  Locale.ROOT, " %.1f s, each after %.1f s of the same load", seconds, seconds / 3);
      case JOBS ->
          String.format(
              Locale.ROOT,
              "a job has %d tasks and new submitters, and new JVMs if a worker is killed; the event time is %.1f s after its start",
              JobScenario.EQUAL.taskMillis(length).size(),
              seconds / 5);
      case STATE_CLIENTS ->
          String.format(
              Locale.ROOT,
              "a measurement is %.1f s; the warm-up repeats the cold loads twice",
              seconds);
      case TASK_COST ->
          String.format(
              Locale.ROOT,
              "only the last JVMs warm up, for %.1f s, and measure all rounds of the warm rows, each for %.1f s",
              warmup,
              seconds);
      case STATE_GROWTH -> "each measurement is a fixed number of calls";
      case GRANULARITY ->
          String.format(
              Locale.ROOT,
              "a warm-up of %.1f s for each way to submit; a measurement is %.1f s, after %.1f s of the same load",
              warmup,
              seconds,
              seconds / 3);
    };
  }

  private static String describeTaskDurations(double seconds, double warmup) {
    return String.format(
            Locale.ROOT,
            "idle: %.1f s of waiting, then %.1f s; then a first load of %.1f s, and a warm-up of %.1f s with the loads in turn;",
            12 * seconds,
            4 * seconds,
            4 * seconds,
            warmup)
        + String.format(
            Locale.ROOT, " a measurement is %.1f s, bulk %.1f s, each after", seconds, 2 * seconds)
        + String.format(Locale.ROOT, " %.1f s of the same load", seconds / 3);
  }
}
