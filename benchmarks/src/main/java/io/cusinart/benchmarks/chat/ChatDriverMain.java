package io.cusinart.benchmarks.chat;

import io.cusinart.benchmarks.chat.LoadClients.Delays;
import io.cusinart.process.ParentWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The process with all clients: {@code NAMED NANOS CLIENTS IDLE PID PORT...}. Measures a small
 * room, or a large one if there are idle clients. Prints a line for each result.
 */
final class ChatDriverMain {

  /** Prefix of a line with a result; the name of the row and the value follow. */
  static final String FIGURE = "figure ";

  /** The last line. */
  static final String DONE = "measured";

  private static final int ROOM_PER_SECOND = 100;
  private static final int CROWD_PER_SECOND = 5;

  private final LoadClients load;
  private final Duration length;
  private final int clients;

  private ChatDriverMain(LoadClients load, Duration length, int clients) {
    this.load = load;
    this.length = length;
    this.clients = clients;
  }

  /** Runs the measurements. */
  public static void main(String[] args) throws InterruptedException, IOException {
    ParentWatch.exitWithParent();
    boolean named = Boolean.parseBoolean(args[0]);
    Duration length = Duration.ofNanos(Long.parseLong(args[1]));
    int idle = Integer.parseInt(args[3]);
    List<Integer> ports = Arrays.stream(args).skip(5).map(Integer::valueOf).toList();
    try (var load = new LoadClients(ports, named)) {
      var driver = new ChatDriverMain(load, length, Integer.parseInt(args[2]));
      if (idle == 0) {
        driver.measureRoom();
      } else {
        driver.measureCrowd(idle, new ServerMemory(Long.parseLong(args[4])));
      }
    }
    System.out.println(DONE);
  }

  private static void print(ChatRow row, double value) {
    System.out.println(FIGURE + row + " " + value);
  }

  private void measureRoom() throws InterruptedException {
    load.connectClients(clients);
    load.measureRate(8, length);
    print(ChatRow.RATE_1, load.measureRate(1, length));
    print(ChatRow.RATE_8, load.measureRate(8, length));
    print(ChatRow.RATE_64, load.measureRate(64, length));
    Delays delays = load.measureDelays(1, ROOM_PER_SECOND, length.multipliedBy(2));
    print(ChatRow.P50, delays.all().getValueAtPercentile(50) / 1e6);
    print(ChatRow.P99, delays.all().getValueAtPercentile(99) / 1e6);
    print(ChatRow.P99_SECOND, delays.p99OfMedianSecond() / 1e6);
  }

  private void measureCrowd(int idle, ServerMemory memory)
      throws InterruptedException, IOException {
    load.connectClients(clients);
    load.measureDelays(clients, CROWD_PER_SECOND, length);
    long heapBefore = memory.heapBytes();
    long residentBefore = memory.residentBytes();
    load.connectClients(clients + idle);
    load.measureDelays(clients, CROWD_PER_SECOND, length);
    Delays delays = load.measureDelays(clients, CROWD_PER_SECOND, length.multipliedBy(2));
    print(ChatRow.CROWD_P50, delays.all().getValueAtPercentile(50) / 1e6);
    print(ChatRow.CROWD_P99, delays.all().getValueAtPercentile(99) / 1e6);
    print(ChatRow.CROWD_P99_SECOND, delays.p99OfMedianSecond() / 1e6);
    print(ChatRow.CROWD_RESIDENT, memory.residentBytes() / 1e6);
    print(ChatRow.CROWD_HEAP, (memory.heapBytes() - heapBefore) / 1e3 / idle);
    print(ChatRow.CROWD_RESIDENT_EACH, (memory.residentBytes() - residentBefore) / 1e3 / idle);
  }
}
