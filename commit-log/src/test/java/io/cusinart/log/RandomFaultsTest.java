package io.cusinart.log;

import static io.cusinart.log.SimulatedLogs.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pipelining producers and a reader under seeded power cuts and partitions. */
@Tag("slow")
@Tag("pure")
final class RandomFaultsTest {

  private static final int WINDOW = 4;

  /** Sends windows of requests, and repeats a window until all of it is acknowledged. */
  private static final class Producer {

    final String name;
    final Map<Long, String> acknowledged = new HashMap<>();
    List<CompletableFuture<Result>> window = List.of();
    int node;
    long sequence;

    Producer(String name) {
      this.name = name;
    }

    void step(SimulatedLogs logs, int nodes) {
      if (!window.isEmpty()
          && window.stream().allMatch(each -> each.state() == Future.State.SUCCESS)) {
        for (var each : window) {
          assertThat(acknowledged.put(each.resultNow().getOffset(), valueOf(sequence++))).isNull();
        }
      } else if (!window.stream().allMatch(Future::isDone)) {
        return;
      }
      node = logs.cluster.random().nextInt(nodes) + 1;
      window =
          logs.cluster.node(node).isRunning()
              ? LongStream.range(sequence, sequence + WINDOW)
                  .mapToObj(each ->
                      logs.on(node)
                          .execute(request(name, each, valueOf(each)))
                          .toCompletableFuture())
                  .toList()
              : List.of();
    }

    String valueOf(long number) {
      return name + ":" + number + ":" + "x".repeat(100);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 2", "3, 1", "3, 2", "3, 3", "3, 4", "5, 1"})
  void nothingAcknowledgedIsLostDuplicatedOrReordered(int nodes, long seed) {
    run(nodes, seed);
  }

  @Test
  @Tag("long")
  void nothingIsLostWithManySeeds() {
    LongStream.range(100, 400)
        .forEach(seed -> run(List.of(1, 3, 3, 5).get((int) (seed % 4)), seed));
  }

  private static void run(int nodes, long seed) {
    var logs = new SimulatedLogs(nodes, seed);
    List<Producer> producers = List.of(new Producer("a"), new Producer("b"));
    // A producer's first request fixes its sequence, so it is not pipelined.
    for (Producer each : producers) {
      each.acknowledged.put(
          logs.append(1, request(each.name, 0, each.valueOf(0))), each.valueOf(0));
      each.sequence = 1;
    }
    for (int step = 0; step < 600; step++) {
      producers.forEach(each -> each.step(logs, nodes));
      logs.cluster.advance(Duration.ofMillis(logs.cluster.random().nextInt(200)));
      injectFault(logs, logs.cluster.random().nextInt(nodes) + 1, producers);
    }
    logs.cluster.joinAll();
    IntStream.rangeClosed(1, nodes)
        .filter(each -> !logs.cluster.node(each).isRunning())
        .forEach(logs::start);
    logs.advanceSeconds(40);

    List<String> stored = logs.read(nodes, OptionalLong.of(0));
    for (Producer each : producers) {
      assertThat(each.acknowledged).as("seed %d", seed).hasSizeGreaterThan(10);
      each.acknowledged.forEach(
          (offset, value) -> assertThat(stored.get(offset.intValue())).isEqualTo(value));
      List<String> own = stored.stream().filter(value -> value.startsWith(each.name)).toList();
      assertThat(own)
          .as("seed %d", seed)
          .isEqualTo(LongStream.range(0, own.size()).mapToObj(each::valueOf).toList());
    }
    assertThat(
            IntStream.rangeClosed(1, nodes)
                .mapToObj(logs::filesOf)
                .filter(each -> !each.isEmpty())
                .distinct()
                .count())
        .as("different sets of files with seed %d", seed)
        .isOne();
  }

  private static void injectFault(SimulatedLogs logs, int number, List<Producer> producers) {
    SimulatedNode node = logs.cluster.node(number);
    int fault = logs.cluster.random().nextInt(100);
    if (!node.isRunning()) {
      if (fault < 15) {
        logs.start(number);
      }
    } else if (fault < 3) {
      node.kill();
      producers.stream()
          .filter(each -> each.node == number)
          .forEach(each -> each.window = List.of());
    } else if (fault < 5) {
      logs.cluster.isolate(node);
    } else if (fault < 12) {
      logs.cluster.joinAll();
    }
  }
}
