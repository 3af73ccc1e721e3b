package io.cusinart.cli.hosts;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Tells the user what a slow operation is doing, and for how long it has run. Thread-safe. */
final class ProgressReporter {

  private static final Duration DELAY = Duration.ofSeconds(5);
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  /** The reports about one operation. None is printed after {@link #close} has returned. */
  final class Reports implements AutoCloseable {

    private final CountDownLatch ended = new CountDownLatch(1);

    private Reports() {}

    private void repeat(Supplier<String> activity) {
      try {
        Duration elapsed = Duration.ZERO;
        for (Duration wait = delay; !ended.await(wait.toNanos(), NANOSECONDS); wait = interval) {
          elapsed = elapsed.plus(wait);
          print("%s (%s s so far)".formatted(activity.get(), elapsed.toSeconds()));
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    private synchronized void print(String line) {
      if (ended.getCount() > 0) {
        out.accept(line);
      }
    }

    @Override
    public synchronized void close() {
      ended.countDown();
    }
  }

  private final Consumer<String> out;
  private final Duration delay;
  private final Duration interval;

  /** Creates a reporter that prints a line after 5 s, and then every 15 s. */
  ProgressReporter(Consumer<String> out) {
    this(out, DELAY, INTERVAL);
  }

  ProgressReporter(Consumer<String> out, Duration delay, Duration interval) {
    this.out = out;
    this.delay = delay;
    this.interval = interval;
  }

  /** Starts to report an operation. Another thread asks for its activity before each line. */
  Reports start(Supplier<String> activity) {
    var reports = new Reports();
    Thread.ofPlatform().daemon().name("progress").start(() -> reports.repeat(activity));
    return reports;
  }
}
