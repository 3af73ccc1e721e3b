package io.cusinart.benchmarks.engine;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.load.OutcomeCounts;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * A closed-loop load: one thread submits tasks and keeps a fixed number of them in flight. Single
 * use; not thread-safe.
 */
final class ClosedLoopLoad<I, O> {

  private static final int TIMEOUT_SECONDS = 60;

  private final ExecutionEngine engine;
  private final DistributedComputation<I, O> computation;
  private final IntFunction<I> inputs;
  private final int inFlight;
  private final Semaphore free;
  private final OutcomeCounts outcomes = new OutcomeCounts();
  private long completedInTime;

  ClosedLoopLoad(
      ExecutionEngine engine,
      DistributedComputation<I, O> computation,
      IntFunction<I> inputs,
      int inFlight) {
    this.engine = engine;
    this.computation = computation;
    this.inputs = inputs;
    this.inFlight = inFlight;
    this.free = new Semaphore(inFlight);
  }

  /** Submits tasks for some time, and waits until all are completed. Blocks. */
  OutcomeCounts run(Duration length) throws InterruptedException {
    long endsNanos = System.nanoTime() + length.toNanos();
    for (int i = 0; System.nanoTime() - endsNanos < 0; i++) {
      if (!free.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new MeasurementFailure(
            "none of %d tasks had an outcome in %d s".formatted(inFlight, TIMEOUT_SECONDS));
      }
      submit(inputs.apply(i));
    }
    completedInTime = outcomes.completed();
    if (!free.tryAcquire(inFlight, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      outcomes.addOther("without an outcome", inFlight - free.availablePermits());
    }
    return outcomes;
  }

  private void submit(I input) {
    var _ =
        engine
            .submit(computation, input, Options.DEFAULT)
            .outcome()
            .thenAccept(outcome -> {
              outcomes.add(outcome);
              free.release();
            });
  }

  /** Returns the number of tasks that had completed when the last one was submitted. */
  long completedInTime() {
    return completedInTime;
  }
}
