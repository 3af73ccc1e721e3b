package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A job and the events during it, as its {@link Metric} describes. Scenarios run in this order. */
public enum JobScenario {
  EQUAL(Metric.JOB_EQUAL),
  SLOW(Metric.JOB_SLOW),
  SLOWDOWN(Metric.JOB_SLOWDOWN),
  UNDECLARED(Metric.JOB_UNDECLARED),
  DECLARED(Metric.JOB_DECLARED),
  SUBMITTERS(Metric.JOB_SUBMITTERS),
  NOOP(Metric.JOB_NOOP),
  LONG(Metric.JOB_LONG),
  FAIL(Metric.JOB_FAIL, Metric.JOB_FAIL_INPUTS),
  FAIL_RETRY(Metric.JOB_FAIL_RETRY, Metric.JOB_FAIL_RETRY_INPUTS),
  HANG(Metric.JOB_HANG, Metric.JOB_HANG_INPUTS),
  HANG_RETRY(Metric.JOB_HANG_RETRY, Metric.JOB_HANG_RETRY_INPUTS),
  FAR(Metric.JOB_FAR),
  JOIN(Metric.JOB_JOIN),
  RESTART(Metric.JOB_RESTART),
  KILL(Metric.JOB_KILL);

  /** The number of workers. */
  public static final int WORKERS = 4;

  /** The number of task threads of each worker. */
  public static final int THREADS = 2;

  /** The largest number of submitters in a scenario. */
  public static final int MAX_SUBMITTERS = 3;

  /**
   * Selected so that the order of the log-normal tasks matters: starting the longest first takes
   * 0.92 times as long as FIFO order. Over seeds 1 to 201 the median is 0.94.
   */
  private static final long SEED = 4;

  private final Metric metric;
  private final @Nullable Metric failedInputs;

  JobScenario(Metric metric) {
    this(metric, null);
  }

  JobScenario(Metric metric, @Nullable Metric failedInputs) {
    this.metric = metric;
    this.failedInputs = failedInputs;
  }

  /** Returns the row for the number of failed inputs, if the last worker is broken. */
  Optional<Metric> failedInputs() {
    return Optional.ofNullable(failedInputs);
  }

  /** Returns all rows of the results. */
  public List<Metric> metrics() {
    if (this == RESTART) {
      return List.of(metric, Metric.JOB_RESTART_PAUSE);
    }
    return failedInputs == null ? List.of(metric) : List.of(metric, failedInputs);
  }

  /** Returns the main row of the results. */
  public Metric metric() {
    return metric;
  }

  /** Returns the name on the command line. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns all scenarios except the long one, and the one that needs a network namespace. */
  public static List<JobScenario> defaults() {
    return Stream.of(values()).filter(each -> each != LONG && each != FAR).toList();
  }

  /**
   * Parses a comma-separated list, and returns the scenarios in the order in which they run.
   *
   * @throws IllegalArgumentException if a name is unknown
   */
  public static List<JobScenario> parse(String list) {
    return Stream.of(list.split(",", -1)).map(JobScenario::named).distinct().sorted().toList();
  }

  private static JobScenario named(String word) {
    List<String> words = Stream.of(values()).map(JobScenario::word).toList();
    if (!words.contains(word.strip().toLowerCase(Locale.ROOT))) {
      throw new IllegalArgumentException(
          "--scenarios must be a comma-separated list of %s but has [%s]"
              .formatted(String.join(", ", words), word));
    }
    return valueOf(word.strip().toUpperCase(Locale.ROOT));
  }

  /**
   * Divides scenarios into the groups that share a cluster. One that kills a worker has its own,
   * because the first death that a JVM sees costs more than later ones.
   */
  public static List<List<JobScenario>> byCluster(List<JobScenario> scenarios) {
    List<JobScenario> shared = scenarios.stream().filter(each -> !each.killsWorker()).toList();
    return Stream.concat(
            Stream.of(shared).filter(group -> !group.isEmpty()),
            scenarios.stream().filter(JobScenario::killsWorker).map(List::of))
        .toList();
  }

  private boolean killsWorker() {
    return this == RESTART || this == KILL;
  }

  /** Returns the number of submitters. */
  int submitters() {
    return this == SUBMITTERS ? MAX_SUBMITTERS : this == NOOP ? 2 : 1;
  }

  /**
   * Returns the duration of each task in milliseconds, the same in every run.
   *
   * @param length the approximate duration of an ordinary job on all workers
   */
  public List<Integer> taskMillis(Duration length) {
    var random = new Random(SEED);
    return switch (this) {
      case UNDECLARED, DECLARED ->
          draw(30, length, () -> (int) Math.ceil(150 * Math.exp(random.nextGaussian())));
      case LONG -> draw(288, length, () -> 750 + random.nextInt(501));
      case RESTART -> draw(240, length, () -> 150 + random.nextInt(101));
      case FAR -> draw(10, length, () -> 150 + random.nextInt(101));
      default -> draw(40, length, () -> 150 + random.nextInt(101));
    };
  }

  private static List<Integer> draw(int perSecond, Duration length, IntSupplier millis) {
    return IntStream.generate(millis).limit(perSecond * length.toMillis() / 1000).boxed().toList();
  }

  /** Returns the time limit: a minute, plus twice the job's duration under static placement. */
  public Duration timeout(Duration length) {
    return length
        .multipliedBy(this == LONG ? 72 : this == RESTART ? 16 : 2 * Job.SLOWDOWN)
        .plusMinutes(1);
  }
}
