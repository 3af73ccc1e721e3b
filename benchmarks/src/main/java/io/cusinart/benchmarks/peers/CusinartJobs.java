package io.cusinart.benchmarks.peers;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.cluster.ClusterConfig;
import io.cusinart.benchmarks.harness.Job;
import io.cusinart.benchmarks.harness.JobPeer;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs a job on Cusinart, as one {@code mapAll} with default options. */
public final class CusinartJobs implements JobPeer {

  private static final String THREADS = "cusinart.execution.cpu-threads";

  @Override
  public String version() {
    return new CusinartPeer().version();
  }

  @Override
  public List<String> settings() {
    return List.of(
        "a submitter is a client node; a job is one ExecutionEngine.mapAll with default options",
        "estimateCost returns UNKNOWN unless the scenario declares costs",
        THREADS + " = " + JobScenario.THREADS + "; all workers are seeds; otherwise the defaults");
  }

  @Override
  public Closeable startWorker(MemberAddress address) {
    return Cusinart.start(nodeSettings(address, address.name()).withPort(address.port()))::close;
  }

  @Override
  public Submitter startSubmitter(MemberAddress address, String name) {
    return new Client(Cusinart.start(nodeSettings(address, name).asClient()));
  }

  private static NodeSettings nodeSettings(MemberAddress address, String name) {
    return ClusterConfig.settings(Map.of(THREADS, Integer.toString(JobScenario.THREADS)))
        .withName(name)
        .withSeeds(address.addresses());
  }

  private record Client(Cusinart node) implements Submitter {

    @Override
    public int workers() {
      return node.nodes().available().size();
    }

    @Override
    public List<int[]> run(Job job) {
      List<Input> inputs = job.indexes().mapToObj(i -> new Input(i, job.millis().get(i))).toList();
      return node.engine().mapAll(new Task(job.declared(), job.slowFrom()), inputs);
    }

    @Override
    public void close() {
      node.close();
    }
  }

  record Input(int index, int millis) {}

  record Task(boolean declared, long slowFrom) implements DistributedComputation<Input, int[]> {

    @Override
    public int[] execute(Input input, TaskContext context)
        throws IOException, InterruptedException {
      return Job.runTask(input.index(), input.millis(), slowFrom);
    }

    @Override
    public ComputationCost estimateCost(Input input) {
      return declared
          ? ComputationCost.cpu(Duration.ofMillis(input.millis()))
          : ComputationCost.UNKNOWN;
    }
  }
}
