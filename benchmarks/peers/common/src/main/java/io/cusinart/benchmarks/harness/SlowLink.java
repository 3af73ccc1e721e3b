package io.cusinart.benchmarks.harness;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.net.NetworkInterface;
import java.util.Collections;
import java.util.List;

/**
 * Limits the loopback traffic to one process with Linux's traffic control, which treats all systems
 * alike. Closing it removes the limit. Not thread-safe.
 */
public final class SlowLink implements Closeable {

  SlowLink() throws IOException {
    requirePrivateNetwork();
    run("tc qdisc add dev lo root handle 1: htb");
  }

  /**
   * Protects the machine's own loopback interface from being changed.
   *
   * @throws IllegalArgumentException if this network namespace has another interface that is up
   */
  public static void requirePrivateNetwork() throws IOException {
    for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (each.isUp() && !each.isLoopback()) {
        throw new IllegalArgumentException(
            "the scenario far needs a network namespace of its own; run it as unshare -rn sh -c"
                + " 'ip link set lo up && ./cusinart bench jobs --scenarios far'");
      }
    }
  }

  /** Lets all ports that the process has now share 10 Mbit/s. */
  void limitTrafficTo(long pid) throws IOException {
    List<String> ports =
        run("ss --tcp --all --numeric --processes --no-header").stream()
            .filter(socket -> socket.contains("pid=" + pid + ","))
            .map(socket -> socket.split("\\s+", -1)[3].replaceFirst(".*:", ""))
            .distinct()
            .toList();
    if (ports.isEmpty()) {
      throw new MeasurementFailure("ss lists no port of the process " + pid);
    }
    run("tc class add dev lo parent 1: classid 1:1 htb rate 10mbit");
    for (String port : ports) {
      run("tc filter add dev lo protocol ip u32 match ip dport " + port + " 0xffff flowid 1:1");
    }
  }

  @Override
  public void close() throws IOException {
    run("tc qdisc del dev lo root");
  }

  private static List<String> run(String command) throws IOException {
    Process process =
        new ProcessBuilder(("timeout 30 " + command).split(" ", -1))
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = process.inputReader()) {
      List<String> lines = output.lines().toList();
      if (process.onExit().join().exitValue() != 0) {
        throw new MeasurementFailure("%s has failed after printing %s".formatted(command, lines));
      }
      return lines;
    }
  }
}
