package io.cusinart.benchmarks.harness;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Closed loops of writes and reads of random keys, the same for every store. Prints its figures.
 * Not thread-safe.
 */
public final class KvsLoad {
  /** The number of keys. */
  public static final int KEYS = 100_000;

  /** The length of a value. */
  public static final int VALUE_BYTES = 100;

  /** The beginning of a line with a figure; the row, a tab and the number follow. */
  public static final String FIGURE = "figure ";

  private static final int MAX_IN_FLIGHT = 256;
  private static final int STALL_SECONDS = 120;

  private final BiFunction<String, byte[], CompletionStage<?>> put;
  private final Function<String, CompletionStage<Boolean>> get;
  private final int rounds = Integer.getInteger("kvs.rounds", 3);
  private final long nanos = Long.getLong("kvs.nanos", 1_000_000_000);
  private final byte[] value = new byte[VALUE_BYTES];
  private int keys;

  /**
   * Creates the load for a client.
   *
   * @param get reads a key and tells whether its value was there
   */
  public KvsLoad(
      BiFunction<String, byte[], CompletionStage<?>> put,
      Function<String, CompletionStage<Boolean>> get) {
    this.put = put;
    this.get = get;
    ThreadLocalRandom.current().nextBytes(value);
  }

  /** Prints a figure for the process that has started this one. */
  public static void print(String row, double figure) {
    System.out.println(FIGURE + row + "\t" + figure);
  }

  /** Fills the store, warms it up for this number of loops, and measures. Blocks. */
  public void run(int warmUps) {
    fill(KEYS);
    for (int i = 0; i < warmUps; i++) {
      var _ = rate(i % 2 == 0 ? MAX_IN_FLIGHT : 8, i % 3 == 2 ? this::read : this::write);
    }
    List.of(1, 64, MAX_IN_FLIGHT).forEach(inFlight -> measure(inFlight, ""));
  }

  /** Fills the store up to a million keys and measures again. Blocks. */
  public void runWithAMillionKeys() {
    fill(1_000_000);
    measure(MAX_IN_FLIGHT, ", a million keys");
  }

  private void measure(int inFlight, String note) {
    for (int round = 0; round < rounds; round++) {
      print("Java writes/s, " + inFlight + " in flight" + note, rate(inFlight, this::write));
      print("Java reads/s, " + inFlight + " in flight" + note, rate(inFlight, this::read));
    }
  }

  /** Returns a key as redis-benchmark makes them. */
  private static String key(int number) {
    return "key:" + Long.toString(1_000_000_000_000L + number).substring(1);
  }

  private CompletionStage<?> write() {
    return put.apply(key(ThreadLocalRandom.current().nextInt(keys)), value);
  }

  private CompletionStage<?> read() {
    return get.apply(key(ThreadLocalRandom.current().nextInt(keys)))
        .thenAccept(found -> {
          if (!found) {
            throw new MeasurementFailure("a key was lost");
          }
        });
  }

  private void fill(int newKeys) {
    var next = new AtomicInteger(keys);
    loop(
        MAX_IN_FLIGHT,
        () -> put.apply(key(next.getAndIncrement() % newKeys), value),
        () -> next.get() < newKeys);
    keys = newKeys;
  }

  private double rate(int inFlight, Supplier<CompletionStage<?>> call) {
    var calls = new LongAdder();
    long start = System.nanoTime();
    loop(
        inFlight,
        () -> {
          calls.increment();
          return call.get();
        },
        () -> System.nanoTime() - start < nanos);
    return calls.sum() * 1e9 / (System.nanoTime() - start);
  }

  /** Keeps calls in flight, each made by the callback of the one before. */
  private static void loop(
      int inFlight, Supplier<CompletionStage<?>> call, BooleanSupplier goesOn) {
    List<CompletableFuture<Void>> chains =
        Stream.generate(CompletableFuture<Void>::new).limit(inFlight).toList();
    chains.forEach(each -> chain(call, goesOn, each));
    chains.forEach(each -> each.orTimeout(STALL_SECONDS, TimeUnit.SECONDS).join());
  }

  private static void chain(
      Supplier<CompletionStage<?>> call, BooleanSupplier goesOn, CompletableFuture<Void> ended) {
    while (goesOn.getAsBoolean()) {
      CompletableFuture<?> reply = call.get().toCompletableFuture();
      if (!reply.isDone() || reply.isCompletedExceptionally()) {
        var _ =
            reply.whenComplete((_, failure) -> {
              if (failure == null) {
                chain(call, goesOn, ended);
              } else {
                ended.completeExceptionally(failure);
              }
            });
        return;
      }
    }
    ended.complete(null);
  }
}
