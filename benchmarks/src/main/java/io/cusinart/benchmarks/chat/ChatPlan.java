package io.cusinart.benchmarks.chat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The parameters of a chat benchmark. Immutable.
 *
 * @param clients number of clients in the small room
 * @param idle number of idle clients in the large room; 0 to skip that measurement
 * @param length duration of a measurement
 * @param moreJvmArgs JVM arguments of the servers, after the common ones
 */
public record ChatPlan(
    List<ChatSystem> systems,
    int rounds,
    int clients,
    int idle,
    Duration length,
    List<String> moreJvmArgs) {

  /** Number of clients that write in the large room. */
  static final int ACTIVE = 100;

  private static final List<String> JVM_ARGS =
      List.of(
          "-Xmx512m",
          "-XX:+UseSerialGC",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  /** Raises the limits of the chat server; everything else has its default. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "cusinart.cluster.name", "bench",
          "cusinart.chat.host", "127.0.0.1",
          "cusinart.chat.lines.per-second", "1000000",
          "cusinart.chat.lines.burst", "1000000",
          "cusinart.chat.connections.max", "1000000",
          "cusinart.chat.connections.per-address", "1000000");

  /** Checks all ranges. */
  public ChatPlan {
    systems = List.copyOf(systems);
    moreJvmArgs = List.copyOf(moreJvmArgs);
    checkRange("--rounds", rounds, 1, 100);
    checkRange("--clients", clients, 1, 15_000);
    checkRange("--idle", idle, 0, 15_000);
    if (length.toMillis() < 100 || length.toHours() > 0) {
      throw new IllegalArgumentException("--seconds must be 0.1 to 3600");
    }
  }

  private static void checkRange(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s must be %d to %d but is %d".formatted(option, min, max, value));
    }
  }

  /** Returns the systems in the order of a round; every second round is reversed. */
  List<ChatSystem> order(int round) {
    return round % 2 == 1 ? systems : systems.reversed();
  }

  List<String> driverJvmArgs() {
    return JVM_ARGS;
  }

  List<String> serverJvmArgs() {
    return Stream.of(JVM_ARGS, moreJvmArgs, properties()).flatMap(List::stream).toList();
  }

  private static List<String> properties() {
    var properties = new ArrayList<String>();
    new TreeMap<>(SETTINGS).forEach((key, value) -> properties.add("-D" + key + "=" + value));
    return properties;
  }

  /** Describes the conditions of the run, for readers of the results. */
  List<String> lines() {
    return List.of(
        String.format(
            Locale.ROOT,
            "rounds: %d, every second one in reverse order; new JVMs for each system, and for the crowd",
            rounds),
        String.format(
            Locale.ROOT,
            "room: %d clients; crowd: %d idle and %d active ones, on one server",
            clients,
            idle,
            ACTIVE),
        String.format(
            Locale.ROOT,
            "a line has %d bytes when it is read; a measurement takes %.1f s, those of delivery times twice that",
            ChatLine.BYTES,
            length.toNanos() / 1e9),
        "all on this machine's loopback; all clients in one JVM, on one event loop",
        "servers: `%s`".formatted(String.join(" ", serverJvmArgs())));
  }
}
