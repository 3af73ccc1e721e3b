package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.measure.IdleWait;
import io.cusinart.benchmarks.measure.TurnSchedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Runs all rounds of a comparison. Single use; not thread-safe.
 *
 * <p>If a system fails, the reason is recorded for all its missing figures, and the other systems
 * are still measured.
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
    plan.systems().stream()
        .filter(plan::usesLauncher)
        .map(plan::launcher)
        .distinct()
        .forEach(launcher -> launcher.createCaches(progress));
    for (int round = 1; round <= plan.rounds(); round++) {
      results.load("round %s: %s".formatted(round, IdleWait.await(progress)));
      for (List<BenchmarkedSystem> group : plan.setup().method().groups(plan.order(round))) {
        for (PeersPlan part : plan.parts()) {
          measure(part, round, group);
        }
      }
    }
    return results;
  }

  private void measure(PeersPlan part, int round, List<BenchmarkedSystem> group) {
    var systems = new ArrayList<SystemRound>();
    try {
      for (BenchmarkedSystem system : group) {
        systems.add(new SystemRound(part, round, system, text -> report(round, system, text)));
        systems.getLast().start();
      }
      TurnSchedule.run(systems, round);
    } finally {
      systems.forEach(SystemRound::close);
    }
    systems.forEach(system -> system.addTo(results));
  }

  private void report(int round, BenchmarkedSystem system, String text) {
    double seconds = (System.nanoTime() - startedNanos) / 1e9;
    progress.accept(
        String.format(
            Locale.ROOT, "%6.1f s  round %d, %s: %s", seconds, round, system.title(), text));
  }
}
