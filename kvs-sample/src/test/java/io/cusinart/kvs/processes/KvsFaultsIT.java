package io.cusinart.kvs.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Target;
import io.cusinart.kvs.resp.RawClient;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A store of three nodes while they are killed. */
@Tag("slow")
final class KvsFaultsIT {

  private static final int COUNTERS = 40;

  /** The workers that the previous test has left dead. */
  private static final List<String> CRASHED = new ArrayList<>();

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      ClusterExtension.processes(3)
          .withData()
          .withSetting("cusinart.cluster.size", "3")
          .withBeside(KvsOnWorker.class);

  private static RawClient connect(String worker) throws IOException {
    return new RawClient(
        CLUSTER
            .engine()
            .submit(new KvsOnWorker.Port(), 0, options -> options.withTarget(Target.node(worker)))
            .join());
  }

  @BeforeEach
  void awaitStore() {
    CRASHED.forEach(CLUSTER::restart);
    CRASHED.clear();
    CLUSTER.awaitMembers(3);
    CLUSTER.await(
        "every shard has a leader",
        () -> {
          try (RawClient client = connect("worker-1")) {
            return client.call("DBSIZE").startsWith(":");
          } catch (IOException _) {
            return false;
          }
        });
  }

  /** Increments counters until it is closed, and counts the replies. */
  private static final class Incrementer implements AutoCloseable {

    private final Map<String, Integer> confirmed = new ConcurrentHashMap<>();
    private final AtomicInteger unclear = new AtomicInteger();
    private final RawClient client;
    private final Thread thread;
    private volatile boolean closed;
    private volatile long longestNanos;

    Incrementer(String worker) throws IOException {
      client = connect(worker);
      thread = Thread.ofPlatform().daemon().start(this::run);
    }

    private void run() {
      for (int i = 0; !closed; i++) {
        String key = "counter" + i % COUNTERS;
        long start = System.nanoTime();
        try {
          String reply = client.call("INCR", key);
          if (reply.startsWith(":")) {
            confirmed.merge(key, 1, Integer::sum);
          } else if (!reply.startsWith("-CLUSTERDOWN")) {
            unclear.incrementAndGet();
          }
        } catch (IOException e) {
          throw new IllegalStateException(e);
        }
        longestNanos = Math.max(longestNanos, System.nanoTime() - start);
      }
    }

    int confirmed() {
      return confirmed.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Override
    public void close() throws IOException {
      closed = true;
      try {
        thread.join();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      client.close();
    }
  }

  private static int sumOfCounters(RawClient client) throws IOException {
    int sum = 0;
    for (int i = 0; i < COUNTERS; i++) {
      String[] value = client.call("GET", "counter" + i).split("\\|", -1);
      sum += value.length > 1 && !value[1].isEmpty() ? Integer.parseInt(value[1]) : 0;
    }
    return sum;
  }

  /** Fails if a write is confirmed by one node, or a repeated increment counts twice. */
  @Test
  void everyConfirmedIncrementCountsOnceWhenANodeIsKilled() throws IOException {
    try (RawClient reader = connect("worker-1")) {
      int before = sumOfCounters(reader);
      int confirmed = 0;
      int unclear = 0;
      var incrementers = List.of(new Incrementer("worker-1"), new Incrementer("worker-2"));
      CLUSTER.await("some increments", () -> incrementers.getFirst().confirmed() > 200);
      CLUSTER.crash("worker-3");
      CRASHED.add("worker-3");
      int then = incrementers.getLast().confirmed();
      CLUSTER.await("more increments", () -> incrementers.getLast().confirmed() > then + 200);
      for (Incrementer each : incrementers) {
        each.close();
        confirmed += each.confirmed();
        unclear += each.unclear.get();
        System.out.printf("longest increment: %d ms%n", each.longestNanos / 1_000_000);
      }

      assertThat(sumOfCounters(reader) - before).isBetween(confirmed, confirmed + unclear);
    }
  }

  @Test
  @Tag("long")
  void everyConfirmedWriteIsThereAfterAllNodesWereKilled() throws IOException {
    var written = new ArrayList<String>();
    try (RawClient client = connect("worker-2")) {
      for (int i = 0; i < 300; i++) {
        assertThat(client.call("SET", "key" + i, "value" + i)).isEqualTo("+OK|");
        written.add("key" + i);
      }
      assertThat(client.call("DEL", "key0")).isEqualTo(":1|");
    }

    CLUSTER.workers().forEach(CLUSTER::crash);
    CLUSTER.restartAll();

    awaitStore();
    try (RawClient client = connect("worker-3")) {
      assertThat(client.call("GET", "key0")).isEqualTo("$-1|");
      for (String each : written.subList(1, written.size())) {
        assertThat(client.call("GET", each)).as(each).contains("value");
      }
    }
  }

  @Test
  @Tag("long")
  void flushAndTransactionsAreWholeAfterAllNodesWereKilled() throws IOException {
    var confirmed = new AtomicInteger();
    try (RawClient client = connect("worker-1")) {
      assertThat(client.call("SET", "flushed", "x")).isEqualTo("+OK|");
      assertThat(client.call("FLUSHALL")).isEqualTo("+OK|");
      var sender = CompletableFuture.runAsync(() -> sendTransactions(client, confirmed));
      CLUSTER.await("some transactions", () -> confirmed.get() > 50);
      // The client's node dies last, so that it most likely waits for a commit by then.
      CLUSTER.workers().reversed().forEach(CLUSTER::crash);
      sender.join();
    }

    CLUSTER.restartAll();
    awaitStore();

    try (RawClient client = connect("worker-2")) {
      assertThat(client.call("GET", "flushed")).isEqualTo("$-1|");
      String first = client.call("INCRBY", "{t}0", "0");
      assertThat(first).isIn(":" + confirmed + "|", ":" + (confirmed.get() + 1) + "|");
      for (int i = 1; i < COUNTERS; i++) {
        assertThat(client.call("INCRBY", "{t}" + i, "0")).isEqualTo(first);
      }
    }
  }

  /** Increments all counters in one transaction after the other, until one fails. */
  private static void sendTransactions(RawClient client, AtomicInteger confirmed) {
    try {
      while (incrementAll(client).startsWith("*")) {
        confirmed.incrementAndGet();
      }
    } catch (IOException _) {
      // The node was killed.
    }
  }

  private static String incrementAll(RawClient client) throws IOException {
    assertThat(client.call("MULTI")).isEqualTo("+OK|");
    for (int i = 0; i < COUNTERS; i++) {
      assertThat(client.call("INCR", "{t}" + i)).isEqualTo("+QUEUED|");
    }
    return client.call("EXEC");
  }
}
