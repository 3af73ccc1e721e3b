package io.cusinart.benchmarks.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Runs workloads on a {@link DataflowPeer} in a JVM of its own, and prints their figures. */
public final class DataflowDriver {

  /** System property with the process that has started the workers, unless the driver does so. */
  public static final String CLUSTER_PID = "bench.cluster.pid";

  private static final Pattern TRAFFIC = Pattern.compile("\\bbytes_(?:sent|received):([0-9]+)");

  private DataflowDriver() {}

  /**
   * Runs the workloads, one run in each turn, and ends the JVM.
   *
   * @param args the workers' heap in MiB, the size in percent, and a workload for each run
   * @param starter starts the workers with this heap, and waits until all are ready
   */
  public static void run(String[] args, Function<Integer, DataflowPeer> starter) {
    runAndExit(() -> {
      try (DataflowPeer peer = starter.apply(Integer.parseInt(args[0]))) {
        var turns = TurnClient.connect();
        for (int run = 2; run < args.length; run++) {
          if (!args[run].equals(args[run - 1])) {
            turns.awaitNextStage();
          }
          turns.awaitTurn();
          System.out.println(
              measure(peer, DataflowWorkload.valueOf(args[run]), Integer.parseInt(args[1]))
                  .toLine());
        }
        // Stopping would disturb the last turns of the other systems.
        turns.awaitNextStage();
      }
    });
  }

  /** Runs the measurements. The JVM ends after them, or with its parent. */
  static void runAndExit(Runnable measurements) {
    ProcessHandle.current()
        .parent()
        .ifPresent(parent -> {
          var _ = parent.onExit().thenRun(() -> System.exit(1));
        });
    try {
      measurements.run();
    } catch (RuntimeException failed) {
      // The threads of the system would keep the JVM alive.
      failed.printStackTrace(System.out);
      System.exit(1);
    }
    System.exit(0);
  }

  private static DataflowFigures measure(
      DataflowPeer peer, DataflowWorkload workload, int percent) {
    long trafficBefore = countTraffic();
    var watch = SystemStopwatch.start();
    DataflowWorkload.Answer answer = workload.run(peer, percent);
    double seconds = watch.seconds();
    double cpuSeconds = watch.cpuSeconds();
    long traffic = trafficBefore < 0 ? -1 : countTraffic() - trafficBefore;
    return new DataflowFigures(
        workload, seconds, cpuSeconds, traffic, answer.moved(), answer.digest());
  }

  /** Returns the bytes of this process's open TCP connections, or -1 without the program ss. */
  private static long countTraffic() {
    try {
      Process ss = new ProcessBuilder("ss", "-HOtinp").redirectErrorStream(true).start();
      String sockets = new String(ss.getInputStream().readAllBytes(), UTF_8);
      return ss.onExit().join().exitValue() == 0
          ? sumTraffic(sockets, ProcessHandle.current().pid())
          : -1;
    } catch (IOException _) {
      return -1;
    }
  }

  private static long sumTraffic(String sockets, long pid) {
    return sockets
        .lines()
        .filter(line -> line.contains(",pid=" + pid + ","))
        .flatMap(line -> TRAFFIC.matcher(line).results())
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .sum();
  }
}
