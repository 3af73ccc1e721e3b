package io.cusinart.kvs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import com.google.common.collect.testing.testers.MapEntrySetTester;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.InProcessShards;
import io.cusinart.kvs.store.StoreBatch;
import io.cusinart.kvs.store.TestScheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import junit.framework.TestResult;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KvsMapTest {

  private final InProcessShards shards = new InProcessShards(3);
  private final KvsMap map =
      new KvsClient(
              TestScheduler.clientOf(shards, new StoreBatch.Limits(100, 1 << 24))
                  .withBlockingCallbacks(),
              1_024)
          .asMap();

  @AfterEach
  void close() {
    shards.close();
  }

  private static Map<String, String> entries(int count) {
    return IntStream.range(0, count)
        .boxed()
        .collect(Collectors.toMap(i -> "key" + i, i -> "value" + i));
  }

  @Test
  void passesGuavasTestsOfAConcurrentMap() {
    var generator =
        new TestStringMapGenerator() {
          @Override
          protected Map<String, String> create(Map.Entry<String, String>[] entries) {
            map.clear();
            for (Map.Entry<String, String> each : entries) {
              map.put(each.getKey(), each.getValue());
            }
            return map;
          }
        };
    var result = new TestResult();

    ConcurrentMapTestSuiteBuilder.using(generator)
        .named("KvsMap")
        .withFeatures(
            MapFeature.GENERAL_PURPOSE,
            CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
            CollectionSize.ANY)
        // Entry.setValue is optional. The entries are plain values, which can be passed to tasks.
        .suppressing(
            MapEntrySetTester.getSetValueMethod(),
            MapEntrySetTester.getIteratorSetValueAndRemove(),
            MapEntrySetTester.getSetValueWithNullValuesAbsentMethod())
        .createTestSuite()
        .run(result);

    assertThat(Collections.list(result.errors())).isEmpty();
    assertThat(Collections.list(result.failures())).isEmpty();
    assertThat(result.runCount()).isGreaterThan(900);
  }

  @Test
  void streamsOfAllViewsTolerateWriters() {
    Map<String, String> entries = entries(4_000);
    for (Collection<?> view : List.<Collection<?>>of(map.keySet(), map.values(), map.entrySet())) {
      map.putAll(entries);
      var cleared = new AtomicBoolean();

      List<?> seen =
          view.stream()
              .peek(_ -> {
                if (!cleared.getAndSet(true)) {
                  map.clear();
                }
              })
              .toList();

      assertThat(seen).isNotEmpty().hasSizeLessThan(entries.size());
    }
  }

  @Test
  void putAllSharesCommandsAndACopyHasAllEntries() {
    Map<String, String> entries = entries(5_000);

    map.putAll(entries);

    assertThat(shards.commands()).isLessThan(entries.size());
    assertThat(new HashMap<>(map)).isEqualTo(entries);
  }

  @Test
  void putAllStopsAtAnInvalidEntry() {
    var entries = new TreeMap<>(Map.of("a", "1", "b", "x".repeat(101), "c", "3"));

    assertThatThrownBy(() -> map.putAll(entries)).isInstanceOf(RuntimeFailure.Invalid.class);

    assertThat(map.keySet()).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lastEntryOfAnOrderedMapIsSentOnlyAfterAllOthersAreAcknowledged(boolean wrapped)
      throws InterruptedException {
    var catalog = new LinkedHashMap<>(entries(30));
    catalog.put("ready", "too early");
    // The shards answer nothing until their clock tells the time.
    var time = new CompletableFuture<Long>();
    try (var slow = new InProcessShards(3, time::join)) {
      KvsMap store =
          new KvsClient(
                  TestScheduler.clientOf(slow, new StoreBatch.Limits(100, 1 << 24))
                      .withBlockingCallbacks(),
                  1_024)
              .asMap();
      Thread writer =
          Thread.ofPlatform()
              .start(() -> store.putAll(wrapped ? Collections.unmodifiableMap(catalog) : catalog));
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> writer.getState() == Thread.State.WAITING);

      catalog.put("ready", "yes");
      time.complete(1L);
      writer.join();

      assertThat(new HashMap<>(store)).isEqualTo(catalog);
    }
  }
}
