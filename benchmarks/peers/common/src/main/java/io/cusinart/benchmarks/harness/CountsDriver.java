package io.cusinart.benchmarks.harness;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Counts the cost of operations in a JVM that has a worker, a client and the {@link CountingAgent}.
 * Stateless.
 */
public final class CountsDriver {

  /** The file in the working directory that receives a line for each {@link OperationCost}. */
  public static final String RESULTS = "costs.tsv";

  private static final int SAMPLES = 400;
  private static final int FIRST_SAMPLES = 10;
  private static final int NO_OPS = 256;
  private static final int IN_FLIGHT = 64;

  /** The number of lowest samples that are ignored; some of their work may have ended later. */
  private static final int OUTLIERS = 3;

  private CountsDriver() {}

  /** A load of equal operations. */
  @FunctionalInterface
  public interface Load {
    /** Runs this many operations. Blocks. */
    void run(int operations) throws Exception;
  }

  /**
   * A kind of operation.
   *
   * @param sampleSize so few operations that many samples meet no timer and no other process
   * @param reset undoes a sample, and is not counted
   */
  public record Workload(String operation, int sampleSize, Load load, Load reset) {

    /** Creates a workload that leaves nothing behind. */
    public Workload(String operation, int sampleSize, Load load) {
      this(operation, sampleSize, load, _ -> {});
    }
  }

  /** Counts the no-ops of the {@link Peer} on the class path. The argument is two free ports. */
  public static void main(String[] args) throws Exception {
    exitOnFailure();
    Peer peer = ServiceLoader.load(Peer.class).findFirst().orElseThrow();
    peer.member(PeerMain.parseAddress(1, args[0], "."));
    MemberAddress address = PeerMain.parseAddress(0, args[0], ".");
    PeerDriver driver = peer.drive(address);
    address.awaitMembers(driver::members);
    countAndExit(List.of(noOps(callback -> driver.submit(TaskKind.NO_OP, 0, callback))));
  }

  /** Ends this JVM when the calling thread fails or the parent ends, whatever other threads do. */
  public static void exitOnFailure() {
    PeerMain.exitWithParent();
    Thread.currentThread()
        .setUncaughtExceptionHandler((_, failure) -> {
          failure.printStackTrace(System.out);
          Runtime.getRuntime().halt(1);
        });
  }

  /** A system's way to submit a no-op. */
  @FunctionalInterface
  public interface Submission {
    /** Submits the task, and does not wait for it. */
    void submit(CompletionCallback<Long> callback) throws Exception;
  }

  /** Returns the workload of no-ops, which is equal for all systems. */
  public static Workload noOps(Submission submission) {
    return new Workload(
        "no-op",
        NO_OPS,
        count ->
            new ClosedLoop<Long>(IN_FLIGHT, (_, callback) -> submission.submit(callback))
                .runTasks(count));
  }

  /** Counts the workloads, writes the results, and ends the JVM. */
  public static void countAndExit(List<Workload> workloads) throws Exception {
    // Only the classes that this pass loads are counted.
    for (Workload workload : workloads) {
      for (int i = 0; i < FIRST_SAMPLES; i++) {
        var _ = sample(workload, List.of());
      }
    }
    List<String> methods = CountingAgent.instrumentLoadedClasses();
    var lines = new ArrayList<String>();
    for (Workload workload : workloads) {
      lines.add(count(workload, methods).toLine());
    }
    Files.write(Path.of(RESULTS), lines);
    Runtime.getRuntime().halt(0);
  }

  /** Returns the counts of undisturbed samples: timers and interrupted batches only add work. */
  private static OperationCost count(Workload workload, List<String> methods) throws Exception {
    var samples = new ArrayList<OperationCost>();
    for (int i = 0; i < SAMPLES; i++) {
      samples.add(sample(workload, methods));
    }
    samples.sort(Comparator.comparingDouble(OperationCost::bytecodes));
    return new OperationCost(
        workload.operation(),
        samples.stream().mapToDouble(OperationCost::allocatedBytes).sorted().toArray()[OUTLIERS],
        samples.get(OUTLIERS).byMethod());
  }

  private static OperationCost sample(Workload workload, List<String> methods) throws Exception {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long[] before = BytecodeCounters.snapshot(methods.size());
    long bytesBefore = threads.getTotalThreadAllocatedBytes();
    workload.load().run(workload.sampleSize());
    long bytes = threads.getTotalThreadAllocatedBytes() - bytesBefore;
    long[] after = BytecodeCounters.snapshot(methods.size());
    workload.reset().run(workload.sampleSize());
    double operations = workload.sampleSize();
    var byMethod = new HashMap<String, Double>();
    for (int i = 0; i < methods.size(); i++) {
      if (after[i] > before[i]) {
        byMethod.merge(methods.get(i), (after[i] - before[i]) / operations, Double::sum);
      }
    }
    return new OperationCost(workload.operation(), bytes / operations, byMethod);
  }
}
