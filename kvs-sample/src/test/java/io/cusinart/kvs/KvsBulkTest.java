package io.cusinart.kvs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.InProcessShards;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.TestScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The bulk methods of the map and its views. */
@Timeout(120)
final class KvsBulkTest {

  private static final Map<String, String> ENTRIES = entries("key", 100, "value");

  /** The shard answers nothing while this is incomplete. */
  private volatile CompletableFuture<Long> time = CompletableFuture.completedFuture(1L);

  private final InProcessShards shards = new InProcessShards(1, () -> time.join());
  private final KvsClient client =
      new KvsClient(
          TestScheduler.clientOf(shards, new StoreBatch.Limits(1 << 20, 1 << 28))
              .withBlockingCallbacks(),
          1_024);
  private final KvsMap map = client.asMap();
  private int commandsBefore;

  @AfterEach
  void close() {
    time.complete(1L);
    shards.close();
  }

  private static Map<String, String> entries(String prefix, int count, String value) {
    return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> prefix + i, _ -> value));
  }

  /** Runs writers, and lets the stalled shard continue when they have sent all that they can. */
  private void runOnStalledShard(List<Runnable> writers) throws Exception {
    var tasks = writers.stream().map(each -> new FutureTask<>(each, true)).toList();
    List<Thread> threads = tasks.stream().map(Thread.ofVirtual()::start).toList();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            !time.isDone()
                && threads.stream()
                    .allMatch(each -> !each.isAlive() || each.getState() == Thread.State.WAITING));
    time.complete(1L);
    for (FutureTask<Boolean> each : tasks) {
      each.get();
    }
  }

  /** Stalls the shard at the first call of a predicate or function, after the first reads. */
  private <T> T stall(T result) {
    if (time.isDone() && shards.commands() == commandsBefore) {
      time = new CompletableFuture<>();
    }
    return result;
  }

  static Stream<Named<Consumer<KvsBulkTest>>> changes() {
    return Stream.of(
        Named.of("keys", test -> test.map.keySet().removeIf(_ -> test.stall(true))),
        Named.of("values", test -> test.map.values().removeIf(_ -> test.stall(true))),
        Named.of("entries", test -> test.map.entrySet().removeIf(_ -> test.stall(true))),
        Named.of("given keys", test -> test.map.keySet().removeAll(test.stall(ENTRIES.keySet()))),
        Named.of(
            "given entries", test -> test.map.entrySet().removeAll(test.stall(ENTRIES.entrySet()))),
        Named.of("replacement", test -> test.map.replaceAll((_, _) -> test.stall("other"))));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void changesShareCommands(Consumer<KvsBulkTest> change) throws Exception {
    map.putAll(ENTRIES);
    commandsBefore = shards.commands();

    runOnStalledShard(List.of(() -> change.accept(this)));

    assertThat(shards.commands() - commandsBefore).isEqualTo(2);
    assertThat(map.containsValue("value")).isFalse();
  }

  @Test
  void putAllSendsThousandsOfKeysBeforeTheFirstReply() throws Exception {
    time = new CompletableFuture<>();

    runOnStalledShard(List.of(() -> map.putAll(entries("k", 4_000, "v"))));

    assertThat(shards.commands()).isEqualTo(2);
    assertThat(map.size()).isEqualTo(4_000);
  }

  /** Together, the threads have more calls or bytes than the queue of a shard takes. */
  @ParameterizedTest
  @CsvSource({"420, 250, 1", "70, 1, 1048576"})
  void threadsShareOneWindow(int threads, int keys, int valueBytes) throws Exception {
    String value = "x".repeat(valueBytes);
    var writers = new ArrayList<Runnable>();
    for (int i = 0; i < threads; i++) {
      writers.add(() -> client.asMap().putAll(entries("k", keys, value)));
    }
    time = new CompletableFuture<>();

    runOnStalledShard(writers);

    assertThat(map.size()).isEqualTo(keys);
  }

  @Test
  void valueThatChangesAfterItsTestIsKept() {
    map.putAll(Map.of("a", "old", "b", "old"));

    boolean removed =
        map.entrySet().removeIf(each -> each.getKey().equals("a") || map.put("b", "new") != null);

    assertThat(removed).isTrue();
    assertThat(new HashMap<>(map)).isEqualTo(Map.of("b", "new"));
    assertThat(map.entrySet().removeAll(Set.of(Map.entry("b", "old")))).isFalse();
    assertThat(map.keySet().remove("x".repeat(2_000))).isFalse();
  }

  @Test
  void replaceAllRepeatsItsFunctionForAChangedValueAndKeepsTheTimeToLive() {
    client.blocking().put(Bytes.of("a"), Bytes.of("1"), Duration.ofHours(1));

    map.replaceAll((key, value) -> {
      var _ = map.replace(key, "1", "2");
      return value + "!";
    });

    KvsValue stored = client.blocking().get(Bytes.of("a")).orElseThrow();
    assertThat(stored.text()).isEqualTo("2!");
    assertThat(stored.remaining()).isPresent();
  }

  @Test
  void removalsBeforeAnExceptionOfThePredicateAreDone() {
    map.putAll(ENTRIES);
    var tested = new AtomicInteger();

    assertThatThrownBy(() -> map.keySet().removeIf(_ -> 1 / (40 - tested.getAndIncrement()) >= 0))
        .isInstanceOf(ArithmeticException.class);

    assertThat(map.size()).isEqualTo(60);
  }

  @Test
  void failureEndsTheCallAndFreesTheWindow() {
    Map<String, String> many = entries("k", 2 * BulkWindow.MAX_CALLS, "v");
    shards.setFault(InProcessShards.Fault.REPLIES_LOST);

    assertThatThrownBy(() -> map.putAll(many)).isInstanceOf(RuntimeFailure.class);

    shards.setFault(InProcessShards.Fault.NONE);
    assertThat(map.size()).isLessThan(many.size());
    map.putAll(many);
    assertThat(map.keySet().containsAll(many.keySet())).isTrue();
  }
}
