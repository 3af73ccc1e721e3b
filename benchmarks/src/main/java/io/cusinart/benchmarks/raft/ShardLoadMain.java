package io.cusinart.benchmarks.raft;

import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.RaftPeer;
import io.cusinart.benchmarks.harness.RaftPeerMain;
import io.cusinart.core.Cusinart;
import io.cusinart.process.ParentWatch;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A node with twelve shards, to each of which it sends one command after the other: {@code INDEX
 * PORTS DIRECTORY IDLE-NANOS}. With an idle time it then measures their cost at rest; with 0 it
 * reports its progress until it is killed.
 */
final class ShardLoadMain {

  /**
   * Begins a line with the time by which all shards had replied, the longest gap between two
   * replies of a shard since the last line, and the number of shards that this node leads.
   */
  static final String PROGRESS = "progress ";

  private static final Duration REPORT_INTERVAL = Duration.ofMillis(100);

  private final Cusinart node;
  private final RaftShards shards;
  private final AtomicLongArray repliedNanos = new AtomicLongArray(HashSpace.DEFAULT_SHARDS);
  private final AtomicLong longestGapNanos = new AtomicLong();
  private volatile boolean stopped;

  private ShardLoadMain(Cusinart node) {
    this.node = node;
    this.shards = CusinartRaft.open(node, ShardSettings.DEFAULT);
  }

  public static void main(String[] args) throws InterruptedException {
    ParentWatch.exitWithParent();
    List<Integer> ports = Stream.of(args[1].split(",", -1)).map(Integer::valueOf).toList();
    Cusinart node =
        CusinartRaft.startNode(
            new MemberAddress(Integer.parseInt(args[0]), ports, Path.of(args[2])));
    int threads = ManagementFactory.getThreadMXBean().getThreadCount();
    var load = new ShardLoadMain(node);
    IntStream.range(0, HashSpace.DEFAULT_SHARDS).forEach(load::send);
    var idle = Duration.ofNanos(Long.parseLong(args[3]));
    if (idle.isZero()) {
      load.reportProgress();
    } else {
      load.measureRest(idle, threads);
    }
  }

  private void send(int shard) {
    var _ =
        shards
            .execute(shard, new byte[RaftPeer.COMMAND_BYTES])
            .whenComplete((_, failed) -> {
              if (failed == null) {
                long now = System.nanoTime();
                longestGapNanos.accumulateAndGet(now - repliedNanos.get(shard), Math::max);
                repliedNanos.set(shard, now);
              }
              if (!stopped) {
                send(shard);
              }
            });
  }

  private long allRepliedNanos() {
    return IntStream.range(0, shards.count()).mapToLong(repliedNanos::get).min().orElseThrow();
  }

  private void reportProgress() throws InterruptedException {
    var keys = new HashMap<Integer, String>();
    for (int i = 0; keys.size() < shards.count(); i++) {
      keys.put(shards.shardOf(("k" + i).getBytes(StandardCharsets.UTF_8)), "k" + i);
    }
    while (true) {
      Thread.sleep(REPORT_INTERVAL);
      long led =
          keys.values().stream()
              .filter(key -> shards.ownerOf(key).equals(Optional.of(node.self().id())))
              .count();
      System.out.println(
          PROGRESS + allRepliedNanos() + " " + longestGapNanos.getAndSet(0) + " " + led);
    }
  }

  /** Prints the processor time and the threads that the shards add to those of the node. */
  private void measureRest(Duration length, int threadsBefore) throws InterruptedException {
    awaitFirstReplies();
    Thread.sleep(length);
    int threads = ManagementFactory.getThreadMXBean().getThreadCount() - threadsBefore;
    stopped = true;
    double withShards = idleMillisPerSecond(length);
    Thread.sleep(Duration.ofSeconds(1)); // The other nodes may still measure.
    shards.close();
    System.out.println(
        RaftPeerMain.FIGURES + (withShards - idleMillisPerSecond(length)) + " " + threads);
  }

  private void awaitFirstReplies() throws InterruptedException {
    long deadlineNanos = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (allRepliedNanos() == 0) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new IllegalStateException(
            "not all shards replied within 2 minutes; check that all three nodes have started");
      }
      Thread.sleep(REPORT_INTERVAL);
    }
  }

  private static double idleMillisPerSecond(Duration length) throws InterruptedException {
    Thread.sleep(Duration.ofSeconds(3));
    Map<Long, Long> before = cpuNanosByThread();
    Thread.sleep(length);
    long used =
        cpuNanosByThread().entrySet().stream()
            .mapToLong(
                each -> Math.max(0, each.getValue() - before.getOrDefault(each.getKey(), 0L)))
            .sum();
    return used * 1e3 / length.toNanos();
  }

  /** Returns the times of the Java threads, which leave out the compiler's work after the load. */
  private static Map<Long, Long> cpuNanosByThread() {
    var threads = ManagementFactory.getThreadMXBean();
    return Arrays.stream(threads.getAllThreadIds())
        .boxed()
        .collect(Collectors.toMap(id -> id, threads::getThreadCpuTime));
  }
}
