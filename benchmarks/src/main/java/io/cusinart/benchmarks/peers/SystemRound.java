package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.DriverMessage;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.Cell;
import io.cusinart.benchmarks.measure.DriverTurns;
import io.cusinart.benchmarks.measure.TurnSchedule;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessFailure;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One system in one round. Its processes stop as soon as it has finished or failed, and the other
 * systems continue. Single use; not thread-safe.
 */
final class SystemRound implements TurnSchedule.Participant, AutoCloseable {

  private final PeersPlan plan;
  private final int round;
  private final BenchmarkedSystem system;
  private final Consumer<String> progress;
  private final DriverTurns turns = new DriverTurns(PeersJvms.TIMEOUT);
  private final PeersJvms jvms;
  private final Queue<DriverMessage> messages = new ConcurrentLinkedQueue<>();
  private @Nullable JavaProcess driver;
  private @Nullable String failure;

  SystemRound(PeersPlan plan, int round, BenchmarkedSystem system, Consumer<String> progress) {
    this.plan = plan;
    this.round = round;
    this.system = system;
    this.progress = progress;
    this.jvms =
        new PeersJvms(
            plan, system, plan.setup().method().inTurns() ? List.of(turns.jvmArg()) : List.of());
  }

  /** Runs the system until it waits for a turn, or to its end if it takes no turns. Blocks. */
  void start() {
    progress.accept("starting");
    advance(() -> {
      JavaProcess started = jvms.startAll(round);
      driver = started;
      started.onLine(line -> DriverMessage.parse(line).ifPresent(this::receive));
      if (plan.setup().method().inTurns()) {
        turns.awaitReady(started);
      }
    });
  }

  private void receive(DriverMessage message) {
    messages.add(message);
    if (message instanceof DriverMessage.Step(String text)) {
      progress.accept(text);
    } else if (message instanceof DriverMessage.Note(String text)) {
      progress.accept(text);
    }
  }

  @Override
  public OptionalInt stage() {
    return turns.stage();
  }

  @Override
  public void takeTurn() {
    advance(turns::takeTurn);
  }

  private void advance(Runnable step) {
    try {
      step.run();
      if (stage().isPresent()) {
        return;
      }
      jvms.awaitLastMessage(Objects.requireNonNull(driver));
    } catch (ProcessFailure | MeasurementFailure failed) {
      String text = String.valueOf(failed.getMessage());
      progress.accept("failed: " + text);
      failure = text.lines().findFirst().orElse("");
    }
    close();
  }

  /** Adds the figures, and the reason for each missing one. */
  void addTo(PeersResults results) {
    Set<Metric> missing = EnumSet.copyOf(plan.metricsOf(round));
    messages.forEach(message -> addResult(results, message, missing));
    if (failure != null || !missing.isEmpty()) {
      results.fail();
      String reason = Objects.requireNonNullElse(failure, "the driver ended without it");
      missing.forEach(
          metric -> results.figures().put(metric, system, new Cell.Missing("failed", reason)));
    }
  }

  private void addResult(PeersResults results, DriverMessage message, Set<Metric> missing) {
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

  @Override
  public void close() {
    jvms.close();
    turns.close();
  }
}
