package io.cusinart.benchmarks.kvs;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.benchmarks.harness.KvsLoad;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.BlockingKvsClient;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.process.ParentWatch;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The process with the Java client of the measured store, or of etcd. */
public final class KvsDriverMain {
  /** Loops until the compilers of four JVMs are at rest; for etcd, of one. */
  private static final int WARM_UPS = 18;

  private static final int ETCD_WARM_UPS = 3;
  private static final Duration AROUND_KILL = Duration.ofSeconds(3);

  private KvsDriverMain() {}

  /**
   * Takes {@code etcd PORT...}, {@code load ADDRESS}, {@code million ADDRESS} or {@code kill
   * ADDRESS NAME PID}.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    ParentWatch.exitWithParent();
    if (args[0].equals("etcd")) {
      try (var etcd = EtcdClient.ofLeader(Stream.of(args).skip(1).map(Integer::valueOf).toList())) {
        new KvsLoad(etcd::put, etcd::get).run(ETCD_WARM_UPS);
      }
      return;
    }
    try (KvsClient client = KvsClient.connect(args[1])) {
      var load =
          new KvsLoad(
              (key, value) -> client.put(Bytes.of(key), Bytes.of(value)),
              key -> client.get(Bytes.of(key)).thenApply(Optional::isPresent));
      switch (args[0]) {
        case "load" -> load.run(WARM_UPS);
        case "million" -> load.runWithAMillionKeys();
        default ->
            measureKill(
                client.blocking(),
                args[1],
                args[2],
                ProcessHandle.of(Long.parseLong(args[3])).orElseThrow());
      }
    }
  }

  /** Kills a node while each shard is written, and prints the longest write. */
  private static void measureKill(
      BlockingKvsClient client, String address, String name, ProcessHandle victim)
      throws IOException, InterruptedException {
    Set<Integer> led = shardsLedBy(name, address);
    long killNanos = System.nanoTime() + AROUND_KILL.toNanos();
    var longest =
        IntStream.range(0, HashSpace.DEFAULT_SHARDS)
            .mapToObj(shard ->
                CompletableFuture.supplyAsync(
                    () -> longestWriteNanos(client, keyOf(shard), killNanos),
                    Thread::startVirtualThread))
            .toList();
    Thread.sleep(AROUND_KILL);
    victim.destroyForcibly();
    for (boolean affected : List.of(true, false)) {
      IntStream.range(0, longest.size())
          .filter(shard -> led.contains(shard) == affected)
          .mapToLong(shard -> longest.get(shard).join())
          .max()
          .ifPresent(nanos ->
              KvsLoad.print(
                  "kill -9, longest write in ms, "
                      + (affected ? "shards that it led" : "other shards"),
                  nanos / 1e6));
    }
  }

  private static Set<Integer> shardsLedBy(String name, String address) throws IOException {
    try (var node = OperatorClient.of(address, NodeSettings.defaults())) {
      return JsonMapper.builder()
          .build()
          .readTree(node.query("shards", "list", "{}", AROUND_KILL))
          .path("shards")
          .valueStream()
          .filter(each -> each.path("leader").asText().equals(name))
          .map(each -> each.path("shard").asInt())
          .collect(Collectors.toSet());
    }
  }

  private static Bytes keyOf(int shard) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> Bytes.of("counter" + i))
        .filter(key -> ShardSettings.DEFAULT.space().shardOf(key.array()) == shard)
        .findFirst()
        .orElseThrow();
  }

  private static long longestWriteNanos(BlockingKvsClient client, Bytes key, long killNanos) {
    long longest = 0;
    for (long sum = 1; System.nanoTime() - killNanos < AROUND_KILL.toNanos(); sum++) {
      long start = System.nanoTime();
      if (client.increment(key, 1) != sum) {
        throw new MeasurementFailure("an increment was lost or counted twice");
      }
      longest = Math.max(longest, System.nanoTime() - Math.max(start, killNanos));
    }
    return longest;
  }
}
