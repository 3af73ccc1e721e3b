package io.cusinart.benchmarks.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Measures the thin client of one system in one round. Single use; not thread-safe. */
final class StateClientRun {

  private static final int WARM_UP_PASSES = 2;
  static final List<String> KEYS = IntStream.range(0, 1_000).mapToObj(i -> "key-" + i).toList();

  private final CounterPeer.Client client;
  private final Duration length;
  private final ResultLog results;
  private long count;

  StateClientRun(
      CounterPeer peer, MemberAddress address, Duration length, Consumer<DriverMessage> listener) {
    this.client = peer.connect(address);
    this.length = length;
    this.results = new ResultLog(BenchmarkSuite.STATE_CLIENTS, listener);
    results.describeSystem(
        peer.version(),
        List.of("its thin client with default options, and the members of `bench state`"));
  }

  /** Reports a result for every metric, or the reason why there is none. Blocks. */
  void run() throws Exception {
    Iterator<Metric> rows = BenchmarkSuite.STATE_CLIENTS.metrics().iterator();
    results.runAll(() -> {
      KEYS.forEach(key -> client.put().accept(key, key));
      runLoads().forEach(rate -> results.put(rows.next(), rate));
      for (int i = 0; i < WARM_UP_PASSES; i++) {
        runLoads();
      }
      runLoads().forEach(rate -> results.put(rows.next(), rate));
    });
  }

  /** Returns the rates in the order of the rows. */
  private List<Double> runLoads() throws InterruptedException {
    var rates = new ArrayList<Double>();
    for (int threads : List.of(1, 64)) {
      CounterLoop.Result made =
          new CounterLoop(
                  () -> {
                    var _ = client.increment().getAsLong();
                  },
                  threads)
              .run(length);
      count += made.calls() + 1;
      requireEqual(count, client.increment().getAsLong());
      rates.add(made.perSecond());
      rates.add(rateOf(key -> client.put().accept(key, key), threads));
      rates.add(rateOf(key -> requireEqual(key, client.get().apply(key)), threads));
    }
    return rates;
  }

  private double rateOf(Consumer<String> call, int threads) throws InterruptedException {
    return new CounterLoop(
            () -> call.accept(KEYS.get(ThreadLocalRandom.current().nextInt(KEYS.size()))), threads)
        .run(length)
        .perSecond();
  }

  private static void requireEqual(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new MeasurementFailure("the client read %s instead of %s".formatted(actual, expected));
    }
  }
}
