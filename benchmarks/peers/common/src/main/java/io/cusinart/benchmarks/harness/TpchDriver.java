package io.cusinart.benchmarks.harness;

import java.util.List;
import java.util.function.BiFunction;

/** Runs the queries on a {@link TpchPeer} in a JVM of its own, and prints their figures. */
public final class TpchDriver {

  private TpchDriver() {}

  /**
   * Runs the queries, one in each turn, and ends the JVM.
   *
   * @param args the workers' heap in MiB, the place of the tables, and the number of passes
   * @param starter starts the system with this heap and these tables, and waits until it is ready
   */
  public static void run(String[] args, BiFunction<Integer, String, TpchPeer> starter) {
    DataflowDriver.runAndExit(() -> {
      try (TpchPeer peer = starter.apply(Integer.parseInt(args[0]), args[1])) {
        var turns = TurnClient.connect();
        for (int pass = 0; pass < Integer.parseInt(args[2]); pass++) {
          for (TpchQuery query : TpchQuery.values()) {
            turns.awaitTurn();
            System.out.println(measure(peer, query).toLine());
          }
        }
        // Stopping would disturb the last turns of the other systems.
        turns.awaitNextStage();
      }
    });
  }

  private static TpchFigures measure(TpchPeer peer, TpchQuery query) {
    var watch = SystemStopwatch.start();
    List<? extends List<?>> rows = peer.run(query);
    return new TpchFigures(query, watch.seconds(), watch.cpuSeconds(), TpchFigures.digestOf(rows));
  }
}
