package io.cusinart.benchmarks.peers;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.cluster.ClusterConfig;
import io.cusinart.benchmarks.harness.Job;
import io.cusinart.benchmarks.harness.JobPeer;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.core.Cusinart;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs a job on Cusinart, as one {@code mapAll} with default options. */
public final class CusinartJobs implements JobPeer {

  static final String THREADS = "cusinart.execution.cpu-threads";

  @Override
  public String version() {
    return new CusinartPeer().version();
  }

  @Override
  public List<String> settings() {
    return List.of(
        "workers are " + LaunchedPeer.NODES,
        "a submitter is the thin client of Cusinart.connect under `cusinart submit --local`; a job is one ExecutionEngine.mapAll with default options",
        "with a broken worker, a job is one ExecutionEngine.stream, which continues after a failure; retries are withRetryOfFailures and withHedging",
        "estimateCost returns UNKNOWN unless the scenario declares costs",
        THREADS + " = " + JobScenario.THREADS + "; all workers are seeds; otherwise the defaults");
  }

  @Override
  public Closeable startWorker(MemberAddress address) {
    throw new UnsupportedOperationException("the launcher starts each worker in its own process");
  }

  @Override
  public Submitter startSubmitter(MemberAddress address, String name) {
    return new Client(
        Cusinart.connect(
            ClusterConfig.settings(Map.of()).withName(name).withSeeds(address.addresses())));
  }

  private record Client(Cusinart node) implements Submitter {

    @Override
    public int workers() {
      return node.nodes().available().size();
    }

    @Override
    public List<int[]> run(Job job) {
      List<Input> inputs =
          job.indexes().mapToObj(i -> new Input(i, job.millis().get(i), job.payload(i))).toList();
      var task = new Task(job.declared(), job.slowFrom(), job.failsAt());
      if (job.failsAt() == Job.NEVER) {
        return node.engine().mapAll(task, inputs);
      }
      Options options =
          job.retried() ? Options.DEFAULT.withRetryOfFailures().withHedging() : Options.DEFAULT;
      try (var outcomes =
          node.engine().stream(task, inputs, JobOptions.DEFAULT.withTasks(options))) {
        return outcomes.map(Client::resultOf).toList();
      }
    }

    private static int[] resultOf(InputOutcome<Input, int[]> ended) {
      return ended.outcome() instanceof Outcome.Completed<int[]> completed
          ? completed.value()
          : new int[] {ended.input().index(), Job.FAILED};
    }

    @Override
    public void close() {
      node.close();
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // inputs are never compared
  record Input(int index, int millis, byte[] payload) {}

  record Task(boolean declared, long slowFrom, long failsAt)
      implements DistributedComputation<Input, int[]> {

    @Override
    public int[] execute(Input input, TaskContext context)
        throws IOException, InterruptedException {
      return Job.runTask(input.index(), input.millis(), slowFrom, failsAt);
    }

    @Override
    public ComputationCost estimateCost(Input input) {
      return declared
          ? ComputationCost.cpu(Duration.ofMillis(input.millis()))
          : ComputationCost.UNKNOWN;
    }
  }
}
