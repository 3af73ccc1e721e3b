package io.cusinart.benchmarks.harness;

import static io.cusinart.benchmarks.harness.Job.NEVER;
import static io.cusinart.benchmarks.harness.JobScenario.THREADS;
import static io.cusinart.benchmarks.harness.JobScenario.WORKERS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.cusinart.benchmarks.harness.JobPeer.Submitter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Times the job of one scenario, causes its events, and replays both on the {@link IdealQueue}.
 * Times are milliseconds since the job's start. Single use; not thread-safe.
 */
final class JobMeasurement {

  private static final Job NO_OP = new Job(List.of(0), false, NEVER);
  private static final int NO_OPS = 5;
  private static final int POLL_MILLIS = 5;

  /** The figure of the scenario's metric, and one line with the measurements behind it. */
  record Result(double figure, int failedInputs, int longestPause, String details) {}

  private record Completion(long start, long end, List<Integer> workers, int longestPause) {}

  private final JobScenario scenario;
  private final JobsRun.Plan plan;
  private final JobWorkers workers;
  private final List<Submitter> submitters;
  private final List<Integer> tasks;
  private final long eventTime;
  private final long slowTime;
  private final long[] joinTimes = new long[WORKERS];
  private final List<Future<Completion>> noOps = new ArrayList<>();
  private long killTime = NEVER;
  private long restartTime = NEVER;
  private long startNanos;

  JobMeasurement(
      JobScenario scenario, JobsRun.Plan plan, JobWorkers workers, List<Submitter> submitters) {
    this.scenario = scenario;
    this.plan = plan;
    this.workers = workers;
    this.submitters = submitters;
    this.tasks = scenario.taskMillis(plan.length());
    this.eventTime = plan.length().toMillis() / 5;
    this.slowTime =
        scenario == JobScenario.SLOW ? 0 : scenario == JobScenario.SLOWDOWN ? eventTime : NEVER;
  }

  /** Runs the scenario. Blocks. */
  Result run() throws IOException, InterruptedException {
    if (scenario != JobScenario.FAR) {
      return measure();
    }
    try (var link = new SlowLink()) {
      link.limitTrafficTo(workers.lastPid());
      return measure();
    }
  }

  private Result measure() throws IOException, InterruptedException {
    startNanos = System.nanoTime();
    List<Future<Completion>> jobs = submitJobs();
    MILLISECONDS.sleep(eventTime - now());
    switch (scenario) {
      case JOIN -> addWorkers(jobs.getFirst());
      case RESTART -> killAndAwaitRestart();
      case KILL -> killWorker();
      case NOOP -> submitNoOps();
      default -> {}
    }
    List<Completion> completions = await(jobs);
    long makespan = completions.stream().mapToLong(Completion::end).max().orElseThrow();
    String details = describe(completions);
    if (scenario == JobScenario.NOOP) {
      List<Long> waits =
          await(noOps).stream().map(each -> each.end() - each.start()).sorted().toList();
      return new Result(
          waits.get(NO_OPS / 2).doubleValue(), 0, 0, details + ", no-ops " + waits + " ms");
    }
    int failed = Collections.frequency(completions.getFirst().workers(), Job.FAILED);
    return new Result(
        (double) makespan / ideal(tasks), failed, completions.getFirst().longestPause(), details);
  }

  private List<Future<Completion>> submitJobs() {
    long slowFrom = slowTime == NEVER ? NEVER : System.currentTimeMillis() + slowTime;
    long failsAt =
        switch (scenario) {
          case FAIL, FAIL_RETRY -> 0;
          case HANG, HANG_RETRY -> System.currentTimeMillis() + 10 * eventTime;
          default -> NEVER;
        };
    boolean retried = scenario == JobScenario.FAIL_RETRY || scenario == JobScenario.HANG_RETRY;
    int inputBytes = scenario == JobScenario.FAR ? 1 << 20 : 0;
    int parts = scenario == JobScenario.SUBMITTERS ? submitters.size() : 1;
    var jobs = new ArrayList<Future<Completion>>();
    for (int i = 0; i < parts; i++) {
      List<Integer> part = tasks.subList(i * tasks.size() / parts, (i + 1) * tasks.size() / parts);
      var job =
          new Job(part, scenario == JobScenario.DECLARED, slowFrom, failsAt, retried, inputBytes);
      jobs.add(submit(submitters.get(i), job));
    }
    return jobs;
  }

  private Future<Completion> submit(Submitter submitter, Job job) {
    long start = now();
    var future =
        new FutureTask<>(() -> {
          List<int[]> results = submitter.run(job);
          return new Completion(start, now(), job.workersOf(results), Job.longestPause(results));
        });
    Thread.ofPlatform().daemon().name("job").start(future);
    return future;
  }

  /** Records when the submitter learns of each worker; the ideal queue uses it from then on. */
  private void addWorkers(Future<Completion> job) throws IOException, InterruptedException {
    workers.grow();
    Arrays.fill(joinTimes, 1, WORKERS, NEVER);
    int joined = 1;
    while (joined < WORKERS && !job.isDone() && remaining() > 0) {
      if (submitters.getFirst().workers() > joined) {
        joinTimes[joined++] = now();
      } else {
        MILLISECONDS.sleep(POLL_MILLIS);
      }
    }
    if (joined < WORKERS && job.state() == Future.State.SUCCESS) {
      throw new MeasurementFailure(
          "the job ended with %d of %d workers; raise --seconds".formatted(joined, WORKERS));
    }
  }

  private void killWorker() throws IOException {
    workers.killLast();
    killTime = now();
  }

  private void killAndAwaitRestart() throws IOException, InterruptedException {
    killWorker();
    workers.awaitStarted(WORKERS);
    restartTime = now();
  }

  private void submitNoOps() throws InterruptedException {
    for (int i = 0; i < NO_OPS; i++) {
      noOps.add(submit(submitters.getLast(), NO_OP));
      MILLISECONDS.sleep(eventTime / 2);
    }
  }

  private List<Completion> await(List<Future<Completion>> jobs) throws InterruptedException {
    var completions = new ArrayList<Completion>();
    try {
      for (Future<Completion> job : jobs) {
        completions.add(job.get(remaining(), MILLISECONDS));
      }
    } catch (ExecutionException failed) {
      throw new MeasurementFailure("after %d ms: %s".formatted(now(), failed.getCause()));
    } catch (TimeoutException _) {
      throw new MeasurementFailure("the job is still running after %d ms".formatted(now()));
    }
    return completions;
  }

  private long ideal(List<Integer> order) {
    var cluster = new ArrayList<IdealQueue.Worker>();
    for (int i = 0; i < WORKERS - 1; i++) {
      cluster.add(new IdealQueue.Worker(joinTimes[i], NEVER, NEVER));
    }
    if (scenario.failedInputs().isEmpty() && scenario != JobScenario.FAR) {
      cluster.add(new IdealQueue.Worker(joinTimes[WORKERS - 1], slowTime, killTime));
    }
    if (restartTime != NEVER) {
      cluster.add(new IdealQueue.Worker(restartTime, NEVER, NEVER));
    }
    return IdealQueue.makespan(order, cluster, THREADS);
  }

  private String describe(List<Completion> jobs) {
    List<Integer> ranOn = jobs.stream().flatMap(job -> job.workers().stream()).toList();
    return String.format(
        Locale.ROOT,
        "%s ms, ideal queue %d ms, results per worker %s%s",
        String.join(" / ", jobs.stream().map(job -> Long.toString(job.end())).toList()),
        ideal(tasks),
        IntStream.rangeClosed(1, WORKERS).mapToObj(i -> Collections.frequency(ranOn, i)).toList(),
        switch (scenario) {
          case JOIN -> ", joined at " + Arrays.toString(joinTimes) + " ms";
          case RESTART -> ", joined again at " + restartTime + " ms";
          case DECLARED -> {
            List<Integer> longestFirst = tasks.stream().sorted(Comparator.reverseOrder()).toList();
            yield ", ideal queue with the longest first " + ideal(longestFirst) + " ms";
          }
          default -> "";
        });
  }

  private long now() {
    return NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  private long remaining() {
    return scenario.timeout(plan.length()).toMillis() - now();
  }
}
