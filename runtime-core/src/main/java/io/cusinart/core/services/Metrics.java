package io.cusinart.core.services;

import java.util.function.DoubleSupplier;

/**
 * The registry of the metrics that a node serves at {@code /metrics}. Thread-safe.
 *
 * <p>Names follow Prometheus's conventions: lower-case words joined by underscores, in base units;
 * those of counters end in {@code _total} and those of timers in {@code _seconds}. Labels are given
 * as alternating names and values, and all series of one name have the same label names. Each
 * combination of values is a series of its own, so values must come from a small set.
 *
 * <p>Registration is slow compared with recording: callers keep their counters and timers.
 */
public interface Metrics {

  /** The registry that discards everything: that of a node without a port for probes. */
  Metrics NONE =
      new Metrics() {
        @Override
        public Counter counter(String name, String help, String... labels) {
          return _ -> {};
        }

        @Override
        public Timer timer(String name, String help, String... labels) {
          return _ -> {};
        }

        @Override
        public Registration gauge(
            String name, String help, DoubleSupplier value, String... labels) {
          return () -> {};
        }
      };

  /** A count that only grows. Thread-safe. */
  @FunctionalInterface
  interface Counter {

    /** Adds an amount that is not negative. */
    void add(long amount);

    /** Adds one. */
    default void increment() {
      add(1);
    }
  }

  /** A histogram of durations. Thread-safe. */
  @FunctionalInterface
  interface Timer {

    /** Records one duration. */
    void recordNanos(long nanos);
  }

  /** Returns the counter with this name and these labels, which the first call creates. */
  Counter counter(String name, String help, String... labels);

  /** Returns the timer with this name and these labels, which the first call creates. */
  Timer timer(String name, String help, String... labels);

  /**
   * Adds a gauge, in place of an earlier one with this name and these labels.
   *
   * @param value called at each scrape, on any thread; must not block
   */
  Registration gauge(String name, String help, DoubleSupplier value, String... labels);
}
