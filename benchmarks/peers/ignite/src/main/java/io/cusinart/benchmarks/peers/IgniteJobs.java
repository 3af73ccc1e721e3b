package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.Job;
import io.cusinart.benchmarks.harness.JobPeer;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.MemberAddress;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.apache.ignite.Ignite;
import org.apache.ignite.IgniteException;
import org.apache.ignite.Ignition;
import org.apache.ignite.compute.ComputeJobAdapter;
import org.apache.ignite.compute.ComputeJobResult;
import org.apache.ignite.compute.ComputeJobResultPolicy;
import org.apache.ignite.compute.ComputeTaskSplitAdapter;
import org.apache.ignite.configuration.IgniteConfiguration;
import org.apache.ignite.spi.collision.jobstealing.JobStealingCollisionSpi;
import org.apache.ignite.spi.failover.jobstealing.JobStealingFailoverSpi;

/** Runs a job on the compute grid of Ignite 2, with job stealing. */
public final class IgniteJobs implements JobPeer {

  /** A node steals only from nodes whose latest metrics show waiting jobs. The default is 2 s. */
  private static final int METRICS_MILLIS = 100;

  /** A node sends no further steal request until its last has expired. The default is 1 s. */
  private static final int STEAL_REQUEST_MILLIS = 20;

  /** More than the default of 5, because a broken node is idle and steals jobs back. */
  private static final int FAILOVER_ATTEMPTS = 20;

  @Override
  public String version() {
    return new IgnitePeer().version();
  }

  @Override
  public List<String> settings() {
    return List.of(
        "a submitter is a thick client; a job is one ComputeTaskSplitAdapter, executed on the"
            + " servers, round robin; no cost estimates",
        "JobStealingCollisionSpi with activeJobsThreshold "
            + JobScenario.THREADS
            + " and waitJobsThreshold 0; JobStealingFailoverSpi",
        "retries: the compute task answers an exception with ComputeJobResultPolicy.FAILOVER;"
            + " maximumFailoverAttempts "
            + FAILOVER_ATTEMPTS,
        "metricsUpdateFrequency "
            + METRICS_MILLIS
            + " ms and messageExpireTime "
            + STEAL_REQUEST_MILLIS
            + " ms, so that idle nodes find work sooner",
        "TcpDiscoveryVmIpFinder on the loopback; no update notifier; default failure detection");
  }

  @Override
  public Closeable startWorker(MemberAddress address) {
    return start(address, address.name())::close;
  }

  @Override
  public Submitter startSubmitter(MemberAddress address, String name) {
    return new Client(start(address, name));
  }

  private static Ignite start(MemberAddress address, String name) {
    var stealing = new JobStealingCollisionSpi();
    stealing.setActiveJobsThreshold(JobScenario.THREADS);
    stealing.setWaitJobsThreshold(0);
    stealing.setMessageExpireTime(STEAL_REQUEST_MILLIS);
    stealing.setStealingEnabled(!address.driver());
    return Ignition.start(
        IgnitePeer.config(address)
            .setIgniteInstanceName(name)
            .setConsistentId(name)
            // This pool also receives jobs, which cannot be stolen before it has queued them.
            .setPublicThreadPoolSize(IgniteConfiguration.DFLT_PUBLIC_THREAD_CNT)
            .setMetricsUpdateFrequency(METRICS_MILLIS)
            .setCollisionSpi(stealing)
            .setFailoverSpi(
                new JobStealingFailoverSpi().setMaximumFailoverAttempts(FAILOVER_ATTEMPTS)));
  }

  private record Client(Ignite ignite) implements Submitter {

    @Override
    public int workers() {
      return ignite.cluster().forServers().nodes().size();
    }

    @Override
    public List<int[]> run(Job job) {
      return ignite.compute(ignite.cluster().forServers()).execute(new Split(), job);
    }

    @Override
    public void close() {
      ignite.close();
    }
  }

  /** Unlike {@code IgniteCompute.call}, a compute task lets nodes that join later steal from it. */
  private static final class Split extends ComputeTaskSplitAdapter<Job, List<int[]>> {
    private static final long serialVersionUID = 1L;

    @Override
    protected List<Task> split(int nodes, Job job) {
      return job.indexes().mapToObj(i -> new Task(i, job)).toList();
    }

    @Override
    public ComputeJobResultPolicy result(ComputeJobResult result, List<ComputeJobResult> received) {
      IgniteException failure = result.getException();
      if (failure == null
          || !failure.hasCause(IOException.class)
          || result.<Task>getJob().failsAt == Job.NEVER) {
        return super.result(result, received);
      }
      return result.<Task>getJob().retried
          ? ComputeJobResultPolicy.FAILOVER
          : ComputeJobResultPolicy.WAIT;
    }

    @Override
    public List<int[]> reduce(List<ComputeJobResult> results) {
      return results.stream()
          .map(result ->
              result.getException() == null
                  ? result.<int[]>getData()
                  : new int[] {result.<Task>getJob().index, Job.FAILED})
          .toList();
    }
  }

  private static final class Task extends ComputeJobAdapter {
    private static final long serialVersionUID = 1L;

    private final int index;
    private final int millis;
    private final long slowFrom;
    private final long failsAt;
    private final boolean retried;

    Task(int index, Job job) {
      super(job.payload(index));
      this.index = index;
      this.millis = job.millis().get(index);
      this.slowFrom = job.slowFrom();
      this.failsAt = job.failsAt();
      this.retried = job.retried();
    }

    @Override
    public int[] execute() {
      try {
        return Job.runTask(index, millis, slowFrom, failsAt);
      } catch (IOException failed) {
        throw new IgniteException(failed);
      } catch (InterruptedException cancelled) {
        Thread.currentThread().interrupt();
        throw new IgniteException(cancelled);
      }
    }
  }
}
