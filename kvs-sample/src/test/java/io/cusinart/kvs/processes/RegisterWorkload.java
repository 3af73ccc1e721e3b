package io.cusinart.kvs.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.kvs.resp.RawClient;
import io.cusinart.sharding.linearizability.LinearizabilityChecker;
import io.cusinart.sharding.linearizability.Model;
import io.cusinart.sharding.linearizability.Operation;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * Redis clients that read, write, compare and delete twenty keys, and their recorded history.
 * Thread-safe.
 */
final class RegisterWorkload implements AutoCloseable {
  private static final int KEYS = 20;
  private static final String NIL = "$-1|";
  private static final String OK = "+OK|";

  private final String prefix = UUID.randomUUID() + ":";
  private final Map<Integer, Queue<Operation>> histories = new ConcurrentHashMap<>();
  private final Map<Integer, String> lastWritten = new ConcurrentHashMap<>();
  private final Map<String, Integer> ports = new ConcurrentHashMap<>();
  private final Map<String, Integer> replies = new ConcurrentHashMap<>();
  private final Map<Integer, Long> lastResultNanos = new ConcurrentHashMap<>();
  private final LongAccumulator longestGapNanos = new LongAccumulator(Math::max, 0);
  private final AtomicInteger values = new AtomicInteger();
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(10);
  private final ProcessClusterExtension cluster;

  /** Starts two clients on each worker, which stay with it. */
  RegisterWorkload(ProcessClusterExtension cluster) {
    this.cluster = cluster;
    for (String worker : cluster.workers()) {
      findPort(worker);
      for (int i = 0; i < 2; i++) {
        var random = new Random(cluster.random().nextLong());
        var _ =
            threads.scheduleWithFixedDelay(
                () -> sendOne(worker, random), 0, 50, TimeUnit.MILLISECONDS);
      }
    }
  }

  /** Directs the clients of a worker to the port that it has now. */
  void findPort(String worker) {
    ports.put(worker, InspectedKvs.addressesOf(cluster, worker).respPort());
  }

  /** Stops the clients of a worker, since another program may get its port, and kills it. */
  void crash(String worker) {
    ports.remove(worker);
    cluster.crash(worker);
  }

  private void sendOne(String worker, Random random) {
    Integer port = ports.get(worker);
    if (port == null) {
      return;
    }
    int key = random.nextInt(KEYS);
    String request = nextRequest(key, random);
    long invoked = System.nanoTime();
    String reply = call(port, request);
    Queue<Operation> history = histories.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>());
    if (reply.startsWith("-INDETERMINATE")) {
      if (!request.startsWith("GET")) {
        history.add(Operation.withoutReply(invoked, request));
      }
    } else if (!reply.startsWith("-CLUSTERDOWN")) {
      history.add(new Operation(invoked, System.nanoTime(), request, reply));
      countResult(worker, key);
    }
  }

  private void countResult(String worker, int key) {
    replies.merge(worker, 1, Integer::sum);
    long now = System.nanoTime();
    Long previous = lastResultNanos.put(key, now);
    longestGapNanos.accumulate(previous == null ? 0 : now - previous);
  }

  private String nextRequest(int key, Random random) {
    int kind = random.nextInt(10);
    if (kind < 5) {
      return (kind == 0 ? "DEL " : "GET ") + prefix + key;
    }
    String value = "v" + values.incrementAndGet();
    String before = lastWritten.put(key, value);
    return "SET " + prefix + key + " " + value + (kind < 8 ? "" : " IFEQ " + before);
  }

  private static String call(int port, String request) {
    try (var client = new RawClient(port)) {
      client.resetOnClose();
      return client.call(request.split(" ", -1));
    } catch (ConnectException _) {
      return "-CLUSTERDOWN";
    } catch (IOException _) {
      return "-INDETERMINATE";
    }
  }

  /** Waits until the clients of each of these workers have got thirty more results. */
  void awaitProgress(List<String> workers) {
    Map<String, Integer> before = Map.copyOf(replies);
    cluster.await(
        "results from " + workers,
        () ->
            workers.stream()
                .allMatch(
                    each -> replies.getOrDefault(each, 0) >= before.getOrDefault(each, 0) + 30));
  }

  /** The sequential behavior of a key, whose state is the reply to a {@code GET}. */
  private static Model.Step apply(String state, String request) {
    String[] words = request.split(" ", -1);
    return switch (words[0]) {
      case "GET" -> new Model.Step(state, state);
      case "DEL" -> new Model.Step(NIL, state.equals(NIL) ? ":0|" : ":1|");
      default ->
          words.length == 3 || state.equals(bulk(words[4]))
              ? new Model.Step(bulk(words[2]), OK)
              : new Model.Step(state, NIL);
    };
  }

  private static String bulk(String value) {
    return "$" + value.length() + "|" + value + "|";
  }

  private Duration longestGap() {
    return Duration.ofNanos(longestGapNanos.get());
  }

  /** Stops the clients and checks the history of each key. */
  @Override
  public void close() {
    threads.close();
    assertThat(histories).isNotEmpty();
    System.out.println("results in the history: " + replies);
    System.out.println("longest time without a result for a key: " + longestGap());
    histories.forEach((key, history) ->
        assertThat(
                LinearizabilityChecker.isLinearizable(
                    List.copyOf(history), NIL, RegisterWorkload::apply))
            .as("linearizable: %s", history)
            .isTrue());
  }
}
