package io.cusinart.api;

import java.time.Duration;

/**
 * The estimated cost of a computation, from which the scheduler starts until it has measured run
 * times. Immutable.
 *
 * {@snippet id="JavadocExamplesTest-cost" :
 * ComputationCost cost = ComputationCost.cpu(Duration.ofMillis(20)).withMemoryBytes(1 << 20);
 * DistributedComputation<String, Long> countLines =
 *     DistributedComputation.withCost(cost, (text, task) -> text.lines().count());
 * }
 *
 * <p>Without an estimate, a task is assumed to take 10 ms until the first one of its class has been
 * measured. The submitter warns once for each computation that declares more processor time than
 * its timeout.
 *
 * @param cpuTime processor time on an average node; zero if unknown
 * @param memoryBytes heap needed at the peak, which a worker reserves while the task runs; zero if
 *     little or unknown
 * @param inputBytes size of the input that the run time depends on, used to predict run times by
 *     input size; zero stands for the size of the encoded input
 * @param blocking whether the work mostly waits (for files, sockets, locks) rather than computes;
 *     such work runs on a virtual thread and does not occupy a processor
 */
public record ComputationCost(
    Duration cpuTime, long memoryBytes, long inputBytes, boolean blocking) {

  /** An unknown cost. The runtime assumes a short task until it has measured some. */
  public static final ComputationCost UNKNOWN = cpu(Duration.ZERO);

  /** About one millisecond of processor time. */
  public static final ComputationCost LIGHT = cpu(Duration.ofMillis(1));

  /** About 100 milliseconds of processor time. */
  public static final ComputationCost MEDIUM = cpu(Duration.ofMillis(100));

  /** About ten seconds of processor time. */
  public static final ComputationCost HEAVY = cpu(Duration.ofSeconds(10));

  /** Checks that no amount is negative. */
  public ComputationCost {
    if (cpuTime.isNegative()) {
      throw new IllegalArgumentException("cpuTime must not be negative but is " + cpuTime);
    }
    if (memoryBytes < 0) {
      throw new IllegalArgumentException("memoryBytes must not be negative but is " + memoryBytes);
    }
    if (inputBytes < 0) {
      throw new IllegalArgumentException("inputBytes must not be negative but is " + inputBytes);
    }
  }

  /** Returns the cost of work that computes for about {@code cpuTime}. */
  public static ComputationCost cpu(Duration cpuTime) {
    return new ComputationCost(cpuTime, 0, 0, false);
  }

  /** Returns a copy with this much heap needed at the peak. */
  public ComputationCost withMemoryBytes(long bytes) {
    return new ComputationCost(cpuTime, bytes, inputBytes, blocking);
  }

  /** Returns a copy with this input size. */
  public ComputationCost withInputBytes(long bytes) {
    return new ComputationCost(cpuTime, memoryBytes, bytes, blocking);
  }

  /** Returns a copy for work that mostly waits rather than computes. */
  public ComputationCost asBlocking() {
    return new ComputationCost(cpuTime, memoryBytes, inputBytes, true);
  }
}
