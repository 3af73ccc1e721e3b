package io.cusinart.benchmarks.actors;

import io.cusinart.benchmarks.actors.ActorDriver.Workload;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.DriverTurns;
import io.cusinart.benchmarks.measure.Medians;
import io.cusinart.benchmarks.measure.Table;
import io.cusinart.benchmarks.measure.TurnSchedule;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Runs the actors of Cusinart and Pekko in turns. Stateless. */
public final class ActorsMeasurement {

  private static final List<String> METHOD =
      List.of(
          "* Each system has two JVMs with default options. They take turns of 0.5 s in random order. A cell is the median of the later half of the turns, with their range.",
          "* A message is a record with a number and 50 characters. A round trip is a `tell` in each direction. An `ask` comes from a thread outside the actors, which waits for the reply.",
          "* Up to 2,000 one-way messages are in flight, and the receiver confirms every 500th. A lost message fails the run.",
          "* Peer actors: two workers with a `PeerActor`. Spawned actors: a client and a worker; the round trip is a `call`, and a one-way message is a `tell`.",
          "* Pekko: typed actors over Artery TCP with Jackson CBOR, without a cluster; its compression tables are advertised every 5 s, so that they apply after the warm-up.");

  private ActorsMeasurement() {}

  /** Measures this many turns of each workload, and returns the report as Markdown. Blocks. */
  public static List<String> run(int turns) {
    try (var jvms = new BenchJvms("actors");
        var ownTurns = new DriverTurns(ActorDriver.TIMEOUT);
        var spawnedTurns = new DriverTurns(ActorDriver.TIMEOUT);
        var rivalTurns = new DriverTurns(ActorDriver.TIMEOUT)) {
      JavaProcess own = start(jvms, CusinartActorMain.class, ownTurns, turns);
      JavaProcess spawned = start(jvms, SpawnedActorMain.class, spawnedTurns, turns);
      JavaProcess rival = start(jvms, PekkoActorMain.class, rivalTurns, turns);
      TurnSchedule.run(List.of(ownTurns, spawnedTurns, rivalTurns), 1);
      if (Stream.of(own, spawned, rival)
          .anyMatch(each -> each.awaitExit(ActorDriver.TIMEOUT) != 0)) {
        throw new MeasurementFailure("a driver has failed" + jvms.lastLines());
      }
      return report(own.lines(), spawned.lines(), rival.lines());
    }
  }

  private static JavaProcess start(BenchJvms jvms, Class<?> main, DriverTurns schedule, int turns) {
    String port = FreePorts.pick(1).getFirst().toString();
    var _ =
        jvms.start(JavaCommand.of(main).withArgs(port))
            .awaitLine(ActorDriver.READY::equals, "its actor", ActorDriver.TIMEOUT);
    JavaProcess driver =
        jvms.start(
            JavaCommand.of(main)
                .plusJvmArgs(List.of(schedule.jvmArg()))
                .withArgs(port, Integer.toString(turns)));
    schedule.awaitReady(driver);
    return driver;
  }

  private static List<String> report(List<String> own, List<String> spawned, List<String> rival) {
    var grid = new ArrayList<List<String>>();
    grid.add(List.of("workload", "peer actors", "Pekko", "ratio", "spawned actors", "ratio"));
    for (Workload workload : Workload.values()) {
      String title =
          switch (workload) {
            case ROUND_TRIP -> "round trip, µs";
            case ASK -> "ask, µs";
            case ONE_WAY -> "one-way messages per second";
          };
      List<Double> ours = figuresOf(workload, own);
      List<Double> theirs = figuresOf(workload, rival);
      List<Double> ofSpawned = figuresOf(workload, spawned);
      grid.add(
          List.of(
              title,
              format(ours),
              format(theirs),
              formatRatio(ours, theirs),
              format(ofSpawned),
              formatRatio(ofSpawned, theirs)));
    }
    var lines = new ArrayList<>(Table.markdown(grid, 1));
    lines.add("");
    lines.addAll(METHOD);
    return lines;
  }

  private static List<Double> figuresOf(Workload workload, List<String> output) {
    String prefix = workload + " ";
    List<Double> all =
        output.stream()
            .filter(line -> line.startsWith(prefix))
            .map(line -> Double.valueOf(line.substring(prefix.length())))
            .map(rate -> workload == Workload.ONE_WAY ? rate : Double.valueOf(1e6 / rate))
            .toList();
    return all.subList(all.size() / 2, all.size());
  }

  private static String formatRatio(List<Double> ours, List<Double> theirs) {
    double ratio = Medians.of(ours).orElseThrow() / Medians.of(theirs).orElseThrow();
    return String.format(Locale.ROOT, "%.2f", ratio);
  }

  private static String format(List<Double> figures) {
    return String.format(
        Locale.ROOT,
        "%,.0f (%,.0f to %,.0f)",
        Medians.of(figures).orElseThrow(),
        Collections.min(figures),
        Collections.max(figures));
  }
}
