package io.cusinart.benchmarks.engine;

import io.cusinart.benchmarks.cluster.BenchCluster;
import io.cusinart.benchmarks.load.Burn;
import io.cusinart.benchmarks.measure.Column;
import io.cusinart.benchmarks.measure.Medians;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Measures the throughput of three workers in pairs of periods, one with an open dashboard and one
 * without. Every second pair has the opposite order, so that a drift of the machine cancels out.
 *
 * @param browser the program that shows the page; empty to send only the page's requests
 */
public record DashboardMeasurement(int rounds, Duration period, Optional<String> browser) {
  private static final Duration WARM_UP = Duration.ofSeconds(30);
  private static final Duration SETTLE = Duration.ofSeconds(2);
  private static final Duration BROWSER_START = Duration.ofSeconds(15);
  private static final List<String> JVM_ARGS =
      List.of(
          "-Xmx512m",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  /** Prints one line for each load. */
  public void run(Consumer<String> out) throws InterruptedException, IOException {
    try (var cluster = BenchCluster.start(Column.CHANNEL, 3, JVM_ARGS)) {
      out.accept(
          "no-ops, 1,024 in flight: "
              + compare(
                  cluster,
                  () -> new ClosedLoopLoad<>(cluster.engine(), new NoOp(), i -> i, 1_024)));
      out.accept(
          "tasks of 1 ms, 64 in flight: "
              + compare(
                  cluster, () -> new ClosedLoopLoad<>(cluster.engine(), new Burn(), i -> i, 64)));
    }
  }

  private String compare(BenchCluster cluster, Supplier<ClosedLoopLoad<?, ?>> load)
      throws InterruptedException, IOException {
    try (var _ = new DashboardViewer(cluster.addresses(), Optional.empty())) {
      load.get().run(WARM_UP);
    }
    var without = new ArrayList<Double>();
    var ratios = new ArrayList<Double>();
    for (int round = 0; round < rounds; round++) {
      boolean openFirst = round % 2 == 0;
      double first = measure(cluster, load, openFirst);
      double second = measure(cluster, load, !openFirst);
      without.add(openFirst ? second : first);
      ratios.add(openFirst ? first / second : second / first);
    }
    return String.format(
        Locale.ROOT,
        "%,.0f/s without a dashboard; with one %.3f of that (median of %d pairs, %.3f to %.3f)",
        Medians.of(without).orElseThrow(),
        Medians.of(ratios).orElseThrow(),
        rounds,
        Collections.min(ratios),
        Collections.max(ratios));
  }

  private double measure(BenchCluster cluster, Supplier<ClosedLoopLoad<?, ?>> load, boolean open)
      throws InterruptedException, IOException {
    if (!open) {
      return perSecond(load, SETTLE);
    }
    try (var viewer = new DashboardViewer(cluster.addresses(), browser)) {
      double perSecond = perSecond(load, browser.isPresent() ? BROWSER_START : SETTLE);
      viewer.checkThatItShowsTasks();
      return perSecond;
    }
  }

  private double perSecond(Supplier<ClosedLoopLoad<?, ?>> load, Duration settle)
      throws InterruptedException {
    load.get().run(settle);
    ClosedLoopLoad<?, ?> measured = load.get();
    measured.run(period);
    return measured.completedInTime() * 1_000.0 / period.toMillis();
  }
}
