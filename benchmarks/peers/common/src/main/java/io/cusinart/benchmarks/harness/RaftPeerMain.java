package io.cusinart.benchmarks.harness;

import java.util.ArrayDeque;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A member of a measured Raft group: {@code INDEX PORTS DIRECTORY BATCHING LENGTH-NANOS}. The
 * member that leads submits the commands, and prints its figures.
 */
public final class RaftPeerMain {

  /** Begins the line with the commands a second and the median latency in microseconds. */
  public static final String FIGURES = "figures ";

  private static final int IN_FLIGHT = 1_024;
  private static final int WARM_UP_LENGTHS = 3;
  private static final int STABLE_POLLS = 30;
  private static final int POLL_MILLIS = 100;
  private static final int TIMEOUT_SECONDS = 30;

  private final RaftPeer.Replica replica;
  private final byte[] command = new byte[RaftPeer.COMMAND_BYTES];

  private RaftPeerMain(RaftPeer.Replica replica) {
    this.replica = replica;
    new Random(1).nextBytes(command);
  }

  /** Runs the member until it is killed. */
  public static void main(String[] args) {
    PeerMain.exitWithParent();
    try {
      MemberAddress address = PeerMain.parseAddress(Integer.parseInt(args[0]), args[1], args[2]);
      RaftPeer peer = ServiceLoader.load(RaftPeer.class).findFirst().orElseThrow();
      new RaftPeerMain(peer.start(address, Boolean.parseBoolean(args[3])))
          .measure(Long.parseLong(args[4]));
    } catch (Exception failed) {
      failed.printStackTrace(System.out);
      Runtime.getRuntime().halt(1);
    }
  }

  private void measure(long nanos) throws Exception {
    for (int polls = 0; polls < STABLE_POLLS; polls = replica.leads() ? polls + 1 : 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    var _ = commandsPerSecond(WARM_UP_LENGTHS * nanos);
    double rate = commandsPerSecond(nanos);
    var _ = medianMicros(nanos);
    double median = medianMicros(nanos / 2);
    if (!replica.leads()) {
      throw new MeasurementFailure("the leader changed during the measurement");
    }
    System.out.println(FIGURES + rate + " " + median);
  }

  private double commandsPerSecond(long nanos) throws Exception {
    var open = new ArrayDeque<CompletableFuture<?>>();
    long start = System.nanoTime();
    long count = 0;
    for (; System.nanoTime() - start < nanos; count++) {
      if (open.size() == IN_FLIGHT) {
        open.remove().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
      open.add(replica.submit(command).toCompletableFuture());
    }
    for (CompletableFuture<?> each : open) {
      each.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
    return count * 1e9 / (System.nanoTime() - start);
  }

  private double medianMicros(long nanos) throws Exception {
    var latencies = new Samples();
    for (long start = System.nanoTime(), sent; (sent = System.nanoTime()) - start < nanos; ) {
      replica.submit(command).toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      latencies.add(System.nanoTime() - sent);
    }
    return latencies.percentile(50) / 1e3;
  }
}
