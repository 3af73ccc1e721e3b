package io.cusinart.benchmarks.harness;

import io.cusinart.benchmarks.harness.JobPeer.Submitter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs job scenarios on the workers of one system. Each scenario has new submitters, which have
 * learned nothing about tasks or workers. Single use; not thread-safe.
 */
final class JobsRun {

  private static final Job WARM_UP = new Job(Collections.nCopies(1_000, 5), false, Job.NEVER);

  /**
   * The parameters of a run.
   *
   * @param length the approximate duration of an ordinary job
   * @param submitterPorts a free port for each concurrent submitter
   */
  record Plan(List<JobScenario> scenarios, Duration length, List<Integer> submitterPorts) {}

  private final JobPeer peer;
  private final MemberAddress address;
  private final Plan plan;
  private final Consumer<DriverMessage> listener;
  private final ResultLog results;
  private final JobWorkers workers;

  JobsRun(JobPeer peer, MemberAddress address, Plan plan, Consumer<DriverMessage> listener) {
    this.peer = peer;
    this.address = address;
    this.plan = plan;
    this.listener = listener;
    this.results = new ResultLog(BenchmarkSuite.JOBS, listener);
    this.workers = new JobWorkers(address);
  }

  /** Runs all scenarios, and continues after one that fails. Blocks. */
  void run() throws Exception {
    results.describeSystem(peer.version(), peer.settings());
    workers.awaitStarted(address.members());
    try (Submitter submitter = startSubmitter("warm-up", 0)) {
      address.awaitMembers(submitter::workers);
      results.runStep("warm-up", () -> submitter.run(WARM_UP));
    }
    for (JobScenario scenario : plan.scenarios()) {
      results.runStep(
          scenario.word(), () -> measure(scenario), scenario.metrics().toArray(Metric[]::new));
    }
  }

  private void measure(JobScenario scenario) throws Exception {
    var submitters = new ArrayList<Submitter>();
    try {
      int size = scenario == JobScenario.JOIN ? 1 : JobScenario.WORKERS;
      if (size == 1) {
        workers.shrink();
      }
      for (int i = 0; i < scenario.submitters(); i++) {
        submitters.add(startSubmitter(scenario.word(), i));
      }
      JobWorkers.await(
          "the number of workers to be " + size,
          () -> submitters.stream().allMatch(each -> each.workers() == size));
      JobMeasurement.Result result = new JobMeasurement(scenario, plan, workers, submitters).run();
      results.put(scenario.metric(), result.figure());
      scenario.failedInputs().ifPresent(metric -> results.put(metric, result.failedInputs()));
      if (scenario == JobScenario.RESTART) {
        results.put(Metric.JOB_RESTART_PAUSE, result.longestPause());
      }
      listener.accept(new DriverMessage.Note(scenario.word() + ": " + result.details()));
    } finally {
      workers.grow();
      submitters.forEach(Submitter::close);
    }
  }

  private Submitter startSubmitter(String name, int index) {
    var ports = new ArrayList<>(address.ports());
    ports.set(0, plan.submitterPorts().get(index));
    return peer.startSubmitter(
        new MemberAddress(0, ports, address.directory()), name + "-" + index);
  }
}
