package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A closed-loop load on state: each thread makes a call, waits for the acknowledgement, and makes
 * the next. Immutable.
 */
record CounterLoop(ResultLog.Measurement call, int threads) {

  private static final int TIMEOUT_SECONDS = 20;

  /** The number of calls and their rate. */
  record Result(long calls, double perSecond) {}

  /**
   * Makes calls for some time. Blocks.
   *
   * @throws MeasurementFailure if a call fails, or is not acknowledged in time
   */
  Result run(Duration length) throws InterruptedException {
    long beganNanos = System.nanoTime();
    long endsNanos = beganNanos + length.toNanos();
    long timeout = length.toNanos() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    long sum = 0;
    // Not closed, because closing would wait for blocked threads.
    var executor = Executors.newFixedThreadPool(threads, Thread.ofPlatform().daemon().factory());
    try {
      for (Future<Long> each :
          executor.invokeAll(
              Collections.<Callable<Long>>nCopies(threads, () -> count(endsNanos)),
              timeout,
              TimeUnit.NANOSECONDS)) {
        sum += each.get();
      }
    } catch (CancellationException _) {
      throw new MeasurementFailure(
          "a call was not acknowledged in %d s, with %d in flight"
              .formatted(TIMEOUT_SECONDS, threads));
    } catch (ExecutionException failed) {
      throw new MeasurementFailure("a call failed: " + failed.getCause());
    } finally {
      executor.shutdownNow();
    }
    return new Result(sum, sum * 1e9 / (System.nanoTime() - beganNanos));
  }

  private long count(long endsNanos) throws Exception {
    long count = 0;
    while (System.nanoTime() - endsNanos < 0) {
      call.run();
      count++;
    }
    return count;
  }
}
