package io.cusinart.benchmarks.peers;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.ExecutorConfig;
import com.hazelcast.core.ExecutionCallback;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.MemberLeftException;
import com.hazelcast.spi.exception.TargetNotMemberException;
import io.cusinart.benchmarks.harness.Job;
import io.cusinart.benchmarks.harness.JobPeer;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.MemberAddress;
import java.io.Closeable;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Runs a job on Hazelcast's executor service. */
public final class HazelcastJobs implements JobPeer {

  private static final String EXECUTOR = "jobs";

  @Override
  public String version() {
    return new HazelcastPeer().version();
  }

  @Override
  public List<String> settings() {
    return List.of(
        "a submitter is a lite member; a job calls IExecutorService.submitToMember for all tasks,"
            + " round robin, because submit would pick members at random",
        "the submitter resubmits the tasks of a member that has left",
        "retries: the submitter resubmits a failed task to another member",
        "executor pool size " + JobScenario.THREADS + "; no cost estimates",
        "TCP/IP join on the loopback; multicast, phone home and metrics off;"
            + " hazelcast.wait.seconds.before.join=0; default failure detection");
  }

  @Override
  public Closeable startWorker(MemberAddress address) {
    return start(address, address.name())::shutdown;
  }

  @Override
  public Submitter startSubmitter(MemberAddress address, String name) {
    return new Client(start(address, name), new AtomicInteger());
  }

  private static HazelcastInstance start(MemberAddress address, String name) {
    var executor = new ExecutorConfig(EXECUTOR, JobScenario.THREADS).setStatisticsEnabled(false);
    return Hazelcast.newHazelcastInstance(
        HazelcastPeer.config(address).setInstanceName(name).addExecutorConfig(executor));
  }

  private record Client(HazelcastInstance instance, AtomicInteger turn) implements Submitter {

    @Override
    public int workers() {
      return members().size();
    }

    private List<Member> members() {
      return instance.getCluster().getMembers().stream().filter(m -> !m.isLiteMember()).toList();
    }

    @Override
    public List<int[]> run(Job job) {
      List<CompletableFuture<int[]>> results =
          job.indexes()
              .mapToObj(i ->
                  new Task(i, job.millis().get(i), job.slowFrom(), job.failsAt(), job.payload(i)))
              .map(task -> submit(task, null, job.retried()))
              .toList();
      return results.stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<int[]> submit(
        Task task, @Nullable Member failedOn, boolean mayRetry) {
      List<Member> members = members().stream().filter(each -> !each.equals(failedOn)).toList();
      Member member = members.get(turn.getAndIncrement() % members.size());
      var result = new CompletableFuture<int[]>();
      instance.getExecutorService(EXECUTOR).submitToMember(task, member, new Callback(result));
      return result.exceptionallyCompose(cause -> {
        if (cause instanceof MemberLeftException || cause instanceof TargetNotMemberException) {
          return submit(task, failedOn, mayRetry);
        }
        if (task.failsAt() == Job.NEVER) {
          return CompletableFuture.failedFuture(cause);
        }
        return mayRetry
            ? submit(task, member, false)
            : CompletableFuture.completedFuture(new int[] {task.index(), Job.FAILED});
      });
    }

    @Override
    public void close() {
      instance.shutdown();
    }
  }

  private record Callback(CompletableFuture<int[]> result) implements ExecutionCallback<int[]> {

    @Override
    public void onResponse(int[] value) {
      result.complete(value);
    }

    @Override
    public void onFailure(Throwable cause) {
      result.completeExceptionally(cause);
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // tasks are never compared
  private record Task(int index, int millis, long slowFrom, long failsAt, byte[] payload)
      implements Callable<int[]>, Serializable {

    @Override
    public int[] call() throws IOException, InterruptedException {
      return Job.runTask(index, millis, slowFrom, failsAt);
    }
  }
}
