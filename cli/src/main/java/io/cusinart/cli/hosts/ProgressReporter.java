package io.cusinart.cli.hosts;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Tells the user what a slow operation is doing, and for how long it has run. Thread-safe. */
final class ProgressReporter {

  private static final Duration DELAY = Duration.ofSeconds(5);
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  /** The reports about one operation. None is printed after {@link #close} has returned. */
  final class Reports implements AutoCloseable {

    private final Thread timer;
    private boolean closed;

    private Reports(Supplier<String> activity) {
      timer = Thread.ofPlatform().daemon().name("progress").unstarted(() -> repeat(activity));
    }

    private void repeat(Supplier<String> activity) {
      try {
        Thread.sleep(delay);
        for (Duration elapsed = delay; ; elapsed = elapsed.plus(interval)) {
          print("%s (%s s so far)".formatted(activity.get(), elapsed.toSeconds()));
          Thread.sleep(interval);
        }
      } catch (InterruptedException _) {
        // The operation has ended.
      }
    }

    private synchronized void print(String line) {
      if (!closed) {
        out.accept(line);
      }
    }

    @Override
    public synchronized void close() {
      closed = true;
      timer.interrupt();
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
    var reports = new Reports(activity);
    reports.timer.start();
    return reports;
  }
}
