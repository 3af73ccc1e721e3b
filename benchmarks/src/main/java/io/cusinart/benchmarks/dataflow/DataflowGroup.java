package io.cusinart.benchmarks.dataflow;

import io.cusinart.benchmarks.measure.ComparisonMethod;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.measure.TurnSchedule;
import io.cusinart.process.JavaCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The systems of {@code bench dataflow} that are up at the same time. Closing this object stops
 * them. Not thread-safe.
 */
final class DataflowGroup implements AutoCloseable {

  private final Map<DataflowSystem, DataflowDrivers> systems = new EnumMap<>(DataflowSystem.class);
  private final Consumer<String> progress;

  DataflowGroup(
      Path home, ComparisonMethod method, List<DataflowSystem> members, Consumer<String> progress) {
    this.progress = progress;
    for (DataflowSystem system : members) {
      Launcher launcher = method.launcher(home, system == DataflowSystem.OTHER_BUILD);
      systems.put(system, new DataflowDrivers(launcher, progress));
    }
  }

  /** Prepares a system for a measurement, and returns the command of its driver. */
  @FunctionalInterface
  interface DriverFactory {
    JavaCommand create(DataflowSystem system, DataflowDrivers drivers)
        throws IOException, InterruptedException;
  }

  /** Starts the nodes of each build of Cusinart, with these options of {@code up}. Blocks. */
  void startClusters(int heapMegabytes, String... options) {
    systems.forEach((system, drivers) -> {
      if (system.isCusinart()) {
        drivers.startCusinart(heapMegabytes, options);
      }
    });
  }

  /**
   * Lets a driver of each system take turns, and returns the figures that they print. Blocks.
   *
   * @param describer returns the line of progress for one run
   */
  <F> Map<DataflowSystem, List<F>> measure(
      DriverFactory factory,
      Function<String, Optional<F>> parser,
      BiFunction<DataflowSystem, F, String> describer)
      throws IOException, InterruptedException {
    var figures = new EnumMap<DataflowSystem, List<F>>(DataflowSystem.class);
    var participants = new ArrayList<TurnSchedule.Participant>();
    for (var entry : systems.entrySet()) {
      DataflowSystem system = entry.getKey();
      DataflowDrivers drivers = entry.getValue();
      var runs = new CopyOnWriteArrayList<F>();
      figures.put(system, runs);
      Consumer<F> listener =
          run -> {
            runs.add(run);
            progress.accept(describer.apply(system, run));
          };
      JavaCommand command = factory.create(system, drivers).withName(system.title());
      participants.add(
          drivers.startDriver(command, line -> parser.apply(line).ifPresent(listener)));
    }
    TurnSchedule.run(participants, 1);
    return figures;
  }

  @Override
  public void close() {
    systems.values().forEach(DataflowDrivers::close);
  }
}
