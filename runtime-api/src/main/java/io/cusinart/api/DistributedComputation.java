package io.cusinart.api;

import io.cusinart.api.internal.CostedComputation;
import io.cusinart.api.internal.IsolatedComputation;
import java.io.Serializable;
import java.util.Objects;

/**
 * A function that can be sent to any node of the cluster and run there.
 *
 * {@snippet id="JavadocExamplesTest-computation" :
 * String greeting = "Hello, ";
 * DistributedComputation<String, String> greet = (name, task) -> greeting + name;
 * String result = engine.submit(greet, "Ada").join();
 * }
 *
 * <p>Write it as a lambda or a record. A lambda may capture values that can be encoded (records,
 * enums, JDK values), but neither {@code this} nor an open resource. The interface extends {@link
 * Serializable} only because the compiler then keeps the information from which a lambda can be
 * rebuilt; Java serialization itself is never used.
 *
 * <p>Tasks run on copies, each of which serves one input at a time, so the submitter never sees
 * their changes. A computation is refused if its code evidently needs the original, as when it only
 * writes to a captured list, or reads a static field that the program has changed.
 *
 * @param <I> type of the input, which is sent to the node and must therefore be of an allowed class
 * @param <O> type of the result, which is sent back and must be of an allowed class too
 */
@FunctionalInterface
public interface DistributedComputation<I, O> extends Serializable {

  /**
   * Runs the computation. The calling thread belongs to the node's cpu or blocking pool and is
   * interrupted when the task is cancelled or its deadline passes.
   *
   * @throws Exception any exception ends the task as {@link Outcome.Failed}
   */
  O execute(I input, TaskContext context) throws Exception;

  /**
   * Estimates the cost of running this computation on {@code input}. Called on the submitting
   * thread before a node is chosen, so it must be fast. A rough estimate is enough: the runtime
   * corrects it with measured run times.
   */
  default ComputationCost estimateCost(I input) {
    return ComputationCost.UNKNOWN;
  }

  /**
   * Returns a computation that mostly waits, for example for a socket, and therefore runs in the
   * blocking pool, on a virtual thread. The rest of its cost stays as it is.
   *
   * {@snippet :
   * List<String> pages = engine.mapAll(blocking((url, task) -> fetch(url)), urls);
   * }
   *
   * @see ComputationCost#asBlocking()
   */
  static <I, O> DistributedComputation<I, O> blocking(DistributedComputation<I, O> computation) {
    return new CostedComputation<>(null, computation);
  }

  /**
   * Returns a computation that declares this cost for every input. For a cost that depends on the
   * input, implement {@link #estimateCost}.
   */
  static <I, O> DistributedComputation<I, O> withCost(
      ComputationCost cost, DistributedComputation<I, O> computation) {
    return new CostedComputation<>(Objects.requireNonNull(cost, "cost"), computation);
  }

  /**
   * Returns a computation whose tasks run in child JVMs of the workers. An input that crashes in
   * native code, halts the JVM or fills the heap then fails alone, and a task that ignores its
   * cancellation is killed. The {@linkplain ComputationCost#withMemoryBytes declared memory} sets
   * the heap of the child. Nested tasks are isolated only if their own computations are.
   *
   * {@snippet :
   * List<String> texts = engine.mapAll(isolated((scan, task) -> recognize(scan)), scans);
   * }
   *
   * <p>Only workers that the {@code cusinart} command has started have child JVMs. Any other runs
   * the tasks itself, and the program logs a warning.
   */
  static <I, O> DistributedComputation<I, O> isolated(DistributedComputation<I, O> computation) {
    return new IsolatedComputation<>(Objects.requireNonNull(computation, "computation"));
  }
}
