package io.cusinart.kvs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.InProcessShards;
import io.cusinart.kvs.store.InProcessShards.Fault;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.TestScheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class KvsClientTest {

  private static final Bytes KEY = Bytes.of("key");

  private final InProcessShards shards = new InProcessShards(5);
  private final KvsClient client =
      new KvsClient(TestScheduler.clientOf(shards, new StoreBatch.Limits(10, 1 << 20)), 1_024);

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @AfterEach
  void close() {
    shards.close();
  }

  @Test
  void putTellsWhetherTheKeyWasNewAndGetReturnsTheLastValue() {
    assertThat(join(client.put(KEY, Bytes.of("one"))).created()).isTrue();
    assertThat(join(client.put(KEY, Bytes.of("two"))).created()).isFalse();
    assertThat(join(client.get(KEY))).map(KvsValue::text).contains("two");
    assertThat(join(client.get(Bytes.of("other")))).isEmpty();
  }

  @Test
  void compareAndSetNeedsTheLastVersion() {
    long version = join(client.compareAndSet(KEY, 0, Bytes.of("one"))).version();

    assertThat(join(client.compareAndSet(KEY, 0, Bytes.of("two"))))
        .isEqualTo(new KvsUpdate(false, false, version));
    assertThat(join(client.compareAndSet(KEY, version, Bytes.of("two"))).done()).isTrue();
  }

  @Test
  void incrementIsSentAgainOnlyIfItWasCertainlyNotCarriedOut() {
    shards.setFault(Fault.UNAVAILABLE);
    CompletionStage<Long> sum = client.increment(KEY, 1);
    shards.setFault(Fault.NONE);
    assertThat(join(sum)).isEqualTo(1);

    shards.setFault(Fault.REPLIES_LOST);
    assertThatThrownBy(() -> join(client.increment(KEY, 1)))
        .hasCauseInstanceOf(RuntimeFailure.Indeterminate.class);
    shards.setFault(Fault.NONE);
    assertThat(join(client.increment(KEY, 1))).isEqualTo(3);
  }

  @Test
  void everyCallEndsWithoutALeader() {
    shards.setFault(Fault.UNAVAILABLE);

    assertThatThrownBy(() -> join(client.get(KEY)))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
  }

  @Test
  void wrongUseIsReportedWithTheLimit() {
    assertThatThrownBy(() -> join(client.put(KEY, Bytes.of("x".repeat(11)))))
        .hasMessageContaining("exceeds the limit of 10 bytes (cusinart.kvs.max-value)");
    assertThatThrownBy(() -> join(client.get(Bytes.of("x".repeat(1_025)))))
        .hasMessageContaining("exceeds the limit of 1024 (cusinart.kvs.max-key)");
    join(client.put(KEY, Bytes.of("text")));
    assertThatThrownBy(() -> join(client.increment(KEY, 1)))
        .hasMessageContaining("the value of [key] is not an integer");
  }

  @Test
  void watchEndsWithTheNextChangeOrItsTimeout() {
    long version = join(client.put(KEY, Bytes.of("one"))).version();
    assertThat(join(client.awaitChange(KEY, version, Duration.ofMillis(50))))
        .map(KvsValue::text)
        .contains("one");

    var change = client.awaitChange(KEY, version, Duration.ofMinutes(1));
    join(client.delete(KEY));

    assertThat(join(change)).isEmpty();
  }

  @Test
  void mapViewCountsCorrectlyFromManyThreads() {
    KvsMap map = client.asMap();

    IntStream.range(0, 200)
        .parallel()
        .forEach(_ ->
            map.merge(
                "hits", "1", (old, one) -> "" + (Integer.parseInt(old) + Integer.parseInt(one))));

    assertThat(map).containsEntry("hits", "200");
  }

  @Test
  void mapViewBehavesLikeAMap() {
    KvsMap map = client.asMap();
    assertThat(map.put("a", "1")).isNull();
    assertThat(map.put("a", "2")).isEqualTo("1");
    assertThat(map.putIfAbsent("a", "3")).isEqualTo("2");
    assertThat(map.replace("a", "1", "4")).isFalse();
    assertThat(map.replace("a", "5")).isEqualTo("2");
    assertThat(map.putIfAbsent("b", "1")).isNull();
    assertThat(map).containsOnly(entry("a", "5"), entry("b", "1")).hasSize(2);
    assertThat(map.remove("a", "1")).isFalse();
    assertThat(map.remove("a")).isEqualTo("5");

    map.clear();

    assertThat(map).isEmpty();
  }

  @Test
  void watchReportsEveryChangeInOrderAcrossAnOutage() throws InterruptedException {
    var heard = new LinkedBlockingQueue<String>();
    try (var _ =
        client.watch(KEY, value -> heard.add(value.map(KvsValue::text).orElse("absent")))) {
      assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo("absent");
      join(client.increment(KEY, 1));
      shards.setFault(Fault.REPLIES_LOST);
      assertThatThrownBy(() -> client.blocking().increment(KEY, 1))
          .isInstanceOf(RuntimeFailure.Indeterminate.class);
      assertThatThrownBy(() -> client.blocking().get(KEY)).isInstanceOf(RuntimeFailure.class);
      shards.setFault(Fault.NONE);
      join(client.delete(KEY));
      join(client.increment(KEY, 7));
      join(client.clear());
      for (String each : List.of("1", "2", "absent", "7", "absent")) {
        assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo(each);
      }
    }
  }

  @Test
  void watchThatIsTooFarBehindGetsThePresentValue() {
    IntStream.range(0, 5_000)
        .mapToObj(_ -> client.increment(KEY, 1))
        .toList()
        .forEach(KvsClientTest::join);
    assertThat(join(KvsWatch.read(client, KEY, 4_000)).values()).hasSize(1_000);
    assertThat(join(KvsWatch.read(client, KEY, 1)).values())
        .map(each -> each.orElseThrow().text())
        .containsExactly("5000");
    assertThat(List.of(KvsWatch.START, 1L, 4_000L))
        .map(revision -> join(KvsWatch.read(client, KEY, revision)).gap())
        .containsExactly(false, true, false);
  }

  @Test
  void blockingScanReturnsEachMatchingKeyOnce() {
    List<Bytes> keys = IntStream.range(0, 7_000).mapToObj(i -> Bytes.of("k" + i)).toList();
    keys.stream().map(key -> client.put(key, KEY)).toList().forEach(KvsClientTest::join);
    assertThat(client.blocking().scan("k*").sorted().toList())
        .isEqualTo(keys.stream().sorted().toList());
  }

  @Test
  void failedClearDoesNotClaimThatNothingWasDeleted() {
    shards.setFault(Fault.UNAVAILABLE);

    assertThatThrownBy(client.asMap()::clear).isInstanceOf(RuntimeFailure.Indeterminate.class);
  }

  @Test
  void mergeOfAValueThatIsNotUtf8FailsWithTheCause() {
    join(client.put(KEY, Bytes.of("grüß".getBytes(StandardCharsets.ISO_8859_1))));

    assertThatThrownBy(() -> client.asMap().merge("key", "!", String::concat))
        .hasMessageContaining("[key] is not text in UTF-8");
  }
}
