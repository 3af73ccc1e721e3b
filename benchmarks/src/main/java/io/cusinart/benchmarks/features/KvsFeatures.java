package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Calls.concurrent;
import static io.cusinart.benchmarks.features.Calls.forcedWrites;
import static io.cusinart.benchmarks.features.Calls.repeated;
import static io.cusinart.benchmarks.features.Inputs.list;
import static io.cusinart.benchmarks.features.Inputs.newName;
import static io.cusinart.benchmarks.features.Inputs.strings;

import io.cusinart.benchmarks.features.Workload.Run;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsWatch;
import io.cusinart.kvs.store.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** The key-value store from Java. The size is the number of keys, or of bytes. Stateless. */
final class KvsFeatures {

  private static final int PUTS_IN_FLIGHT = 10_000;
  private static final int LARGE_VALUES = 20;

  private static final Baseline PUTS =
      new Baseline("concurrent puts", (c, n) -> puts(c, n, "key-", PUTS_IN_FLIGHT));
  private static final Baseline NEW_PUTS = new Baseline("concurrent puts", KvsFeatures::newPuts);
  private static final Baseline DELETES = new Baseline("concurrent deletes", KvsFeatures::deletes);
  private static final Baseline ECHO =
      new Baseline(
          "a task that returns the same map", (c, n) -> ValueFeatures.echoed(c, strings(n)));
  private static final Baseline FORCED =
      new Baseline("forced writes to three files", (_, n) -> forcedWrites(LARGE_VALUES, n));

  static final List<Feature> ALL =
      List.of(
          new Feature("kvs: putAll", 100_000, KvsFeatures::putAll, PUTS),
          new Feature("kvs: scan", 100_000, KvsFeatures::scan, ECHO),
          new Feature("kvs: all entries", 100_000, KvsFeatures::entries, ECHO),
          new Feature("kvs: removeIf", 10_000, KvsFeatures::removeIf, DELETES),
          new Feature("kvs: watches", 1_000, KvsFeatures::watches, NEW_PUTS),
          new Feature(
              "kvs: 20 puts and gets of a large value",
              1_000_000,
              KvsFeatures::largeValues,
              FORCED));

  private KvsFeatures() {}

  /** Puts keys that do not exist yet, with 256 in flight. */
  static Run newPuts(Client client, int count) {
    return puts(client, count, newName(), Calls.IN_FLIGHT);
  }

  private static Run puts(Client client, int count, String prefix, int inFlight) {
    KvsClient store = client.service(KvsClient.class);
    return concurrent(
        count, inFlight, i -> store.put(Bytes.of(prefix + i), Bytes.of("value number " + i)));
  }

  /** Returns the store with exactly this many keys. */
  private static KvsClient filled(Client client, int keys) {
    KvsClient store = client.service(KvsClient.class);
    if (store.asMap().size() != keys) {
      store.asMap().clear();
      store.asMap().putAll(strings(keys));
    }
    return store;
  }

  static Run putAll(Client client, int count) {
    Map<String, String> entries = strings(count);
    return () -> client.service(KvsClient.class).asMap().putAll(entries);
  }

  private static Run scan(Client client, int keys) {
    KvsClient store = filled(client, keys);
    return () -> store.blocking().scan("*").forEach(_ -> {});
  }

  private static Run entries(Client client, int keys) {
    KvsClient store = filled(client, keys);
    return () -> new HashMap<String, String>().putAll(store.asMap());
  }

  private static Run removeIf(Client client, int keys) {
    KvsClient store = filled(client, keys);
    return () -> store.asMap().keySet().removeIf(_ -> true);
  }

  private static Run deletes(Client client, int keys) {
    KvsClient store = filled(client, keys);
    return concurrent(keys, i -> store.delete(Bytes.of("key-" + i)));
  }

  private static Run watches(Client client, int count) {
    KvsClient store = client.service(KvsClient.class);
    String prefix = newName();
    return () -> {
      var seen = new CountDownLatch(count);
      List<KvsWatch> watches =
          list(
              count,
              i ->
                  store.watch(
                      Bytes.of(prefix + i), value -> value.ifPresent(_ -> seen.countDown())));
      puts(client, count, prefix, Calls.IN_FLIGHT).run();
      seen.await();
      watches.forEach(KvsWatch::close);
    };
  }

  private static Run largeValues(Client client, int bytes) {
    var store = client.service(KvsClient.class).blocking();
    Bytes key = Bytes.of("large");
    Bytes value = Bytes.of("x".repeat(bytes));
    return repeated(
        LARGE_VALUES,
        () -> {
          store.put(key, value);
          store.get(key);
        });
  }
}
