package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.DriverMessage;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.Cell;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.testkit.process.ProcessFailure;
import java.lang.management.ManagementFactory;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Runs all rounds of a comparison, one system at a time. Single use; not thread-safe.
 *
 * <p>If a system fails, the reason is recorded for all its missing figures, and the next system is
 * measured.
 */
public final class PeersRun {

  private final PeersPlan plan;
  private final Consumer<String> progress;
  private final PeersResults results = new PeersResults();
  private final long startedNanos = System.nanoTime();

  /**
   * Creates a run.
   *
   * @param progress receives a line at each step
   */
  public PeersRun(PeersPlan plan, Consumer<String> progress) {
    this.plan = plan;
    this.progress = progress;
  }

  /** Runs all measurements. Blocks. */
  public PeersResults run() {
    if (plan.systems().stream().anyMatch(plan::usesLauncher)) {
      new Launcher(plan.home()).createCaches(progress);
    }
    for (int round = 1; round <= plan.rounds(); round++) {
      for (BenchmarkedSystem system : plan.order(round)) {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        results.load(String.format(Locale.ROOT, "round %d, %s: %.2f", round, system.title(), load));
        measure(round, system);
      }
    }
    return results;
  }

  private void measure(int round, BenchmarkedSystem system) {
    Consumer<String> step =
        text ->
            progress.accept(
                String.format(
                    Locale.ROOT,
                    "%6.1f s  round %d, %s: %s",
                    (System.nanoTime() - startedNanos) / 1e9,
                    round,
                    system.title(),
                    text));
    step.accept("starting");
    Queue<DriverMessage> messages = new ConcurrentLinkedQueue<>();
    Optional<String> failure = runProcesses(round, system, messages, step);
    Set<Metric> missing = EnumSet.copyOf(plan.metrics());
    messages.forEach(message -> addResult(system, message, missing));
    if (!missing.isEmpty()) {
      results.fail();
      String reason = failure.orElse("the driver ended without it");
      missing.forEach(
          metric -> results.figures().put(metric, system, new Cell.Missing("failed", reason)));
    }
  }

  private Optional<String> runProcesses(
      int round, BenchmarkedSystem system, Queue<DriverMessage> messages, Consumer<String> step) {
    try (var jvms = new PeersJvms(plan, system)) {
      jvms.run(
          plan.victim(round),
          message -> {
            messages.add(message);
            if (message instanceof DriverMessage.Step(String text)) {
              step.accept(text);
            } else if (message instanceof DriverMessage.Note(String text)) {
              step.accept(text);
            }
          });
      return Optional.empty();
    } catch (ProcessFailure | MeasurementFailure failed) {
      String text = String.valueOf(failed.getMessage());
      step.accept("failed: " + text);
      return Optional.of(text.lines().findFirst().orElse(""));
    }
  }

  private void addResult(BenchmarkedSystem system, DriverMessage message, Set<Metric> missing) {
    switch (message) {
      case DriverMessage.Figure(Metric metric, double value) -> {
        results.figures().put(metric, system, value);
        missing.remove(metric);
      }
      case DriverMessage.Missing(Metric metric, String kind, String reason) -> {
        results.figures().put(metric, system, new Cell.Missing(kind, reason));
        missing.remove(metric);
        // A system without a bulk form has not failed.
        if (!kind.equals(DriverMessage.NONE)) {
          results.fail();
        }
      }
      case DriverMessage.Note(String text) -> results.figures().note(system.title() + ", " + text);
      case DriverMessage.Version(String text) -> results.version(system, text);
      case DriverMessage.Setting(String text) -> results.setting(system, text);
      case DriverMessage.Step _, DriverMessage.Over _ -> {}
    }
  }
}
