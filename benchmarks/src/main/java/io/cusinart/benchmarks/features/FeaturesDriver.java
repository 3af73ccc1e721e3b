package io.cusinart.benchmarks.features;

import io.cusinart.core.Cusinart;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The program for {@code cusinart submit} that times features. Not thread-safe. */
public final class FeaturesDriver {

  /** Begins the line of a feature that has failed. */
  static final String FAILED = "! ";

  /** The limit for all runs of one feature at one size. */
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final int MIN_RUNS = 2;
  private static final int MAX_RUNS = 4;

  /** After this time, which includes the preparations, only the minimum of runs is made. */
  private static final Duration ENOUGH = Duration.ofSeconds(6);

  private FeaturesDriver() {}

  /** Takes the path of the {@code cusinart} command, and the names of features. */
  public static void main(String[] args) throws InterruptedException {
    List<String> names = List.of(args).subList(1, args.length);
    try (Cusinart node = Cusinart.connect()) {
      var client = new Client(node, args[0]);
      for (Feature feature : Feature.all()) {
        if (names.contains(feature.name())) {
          report(client, feature);
        }
      }
    }
  }

  private static void report(Client client, Feature feature) throws InterruptedException {
    for (int size : feature.sizes()) {
      var timing = new FutureTask<>(() -> measure(client, feature, size));
      Thread.ofPlatform().daemon().start(timing);
      try {
        System.out.println(timing.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).line());
      } catch (ExecutionException | TimeoutException failed) {
        timing.cancel(true);
        Throwable cause = failed.getCause() == null ? failed : failed.getCause();
        System.out.println(FAILED + feature.name() + ", " + size + " items: " + cause);
        return;
      }
    }
  }

  private static Timing measure(Client client, Feature feature, int size) throws Exception {
    long end = System.nanoTime() + ENOUGH.toNanos();
    double own = Double.POSITIVE_INFINITY;
    double baseline = Double.POSITIVE_INFINITY;
    for (int runs = 0; runs < MIN_RUNS || (runs < MAX_RUNS && System.nanoTime() < end); runs++) {
      own = Math.min(own, millisOf(feature.workload().prepare(client, size)));
      baseline = Math.min(baseline, millisOf(feature.baseline().workload().prepare(client, size)));
    }
    return new Timing(feature.name(), size, own, baseline);
  }

  private static double millisOf(Workload.Run run) throws Exception {
    long start = System.nanoTime();
    run.run();
    return (System.nanoTime() - start) / 1e6;
  }
}
