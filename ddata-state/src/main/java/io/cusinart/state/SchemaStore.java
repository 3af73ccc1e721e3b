package io.cusinart.state;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.internal.schemas.SchemaRegistry;
import io.cusinart.core.services.PeerClient;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Keeps the schemas of the stored classes in the replicated state itself, each as the only element
 * of a hidden set, both in memory and on disk. Thread-safe.
 *
 * <p>The calls to the state are made on other threads, because the caller may be in an update that
 * has locked the same bucket.
 */
final class SchemaStore implements SchemaRegistry {

  private static final String PREFIX = "cusinart.schema.";
  private static final int MAX_CACHED = 4_096;

  /** A schema in use is stored again, because a client may outlive the memory of all workers. */
  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);
  private static final Consistency ALL_WORKERS = Consistency.all(Duration.ofSeconds(2));

  private record Lookup(Optional<String> schema, long retryNanos) {}

  private final Supplier<StateManager> state;
  private final BooleanSupplier mayWrite;
  private final Map<Long, Long> nextWriteNanos = new ConcurrentHashMap<>();
  private final Map<Long, Lookup> lookups = new ConcurrentHashMap<>();

  /**
   * Creates a store.
   *
   * @param mayWrite false while a worker of an earlier release would list the hidden names
   */
  SchemaStore(Supplier<StateManager> state, BooleanSupplier mayWrite) {
    this.state = state;
    this.mayWrite = mayWrite;
  }

  /** Tests if a name holds a schema, and is therefore not listed. */
  static boolean isHidden(String name) {
    return name.startsWith(PREFIX);
  }

  private ORSet<String> setOf(long fingerprint, boolean durable) {
    String name = PREFIX + HexFormat.of().toHexDigits(fingerprint);
    return durable
        ? state.get().with(StateOptions.DEFAULT.onDisk()).orSet(name + ".durable")
        : state.get().orSet(name);
  }

  @Override
  public void register(long fingerprint, String schema) {
    Long due = nextWriteNanos.get(fingerprint);
    if ((due != null && !hasPassed(due)) || !mayWrite.getAsBoolean()) {
      return;
    }
    putBounded(nextWriteNanos, fingerprint, nanosAfter(REFRESH_INTERVAL));
    var started =
        CompletableFuture.runAsync(() -> write(fingerprint, schema), Thread::startVirtualThread);
    if (due == null) {
      // Lets the schema precede the first value on its way to the disk and to other workers.
      started.copy().completeOnTimeout(null, START_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS).join();
    }
  }

  private void write(long fingerprint, String schema) {
    for (boolean durable : List.of(true, false)) {
      var _ =
          setOf(fingerprint, durable)
              .add(schema)
              .whenComplete((_, failed) -> {
                // Invalid usually means that the worker has no data directory.
                if (failed != null
                    && !(PeerClient.causeOf(failed) instanceof RuntimeFailure.Invalid)) {
                  nextWriteNanos.replace(fingerprint, nanosAfter(RETRY_INTERVAL));
                }
              });
    }
  }

  @Override
  public Optional<String> find(long fingerprint) {
    Lookup known = lookups.get(fingerprint);
    if (known != null && (known.schema.isPresent() || !hasPassed(known.retryNanos))) {
      return known.schema;
    }
    Optional<String> schema =
        Stages.join(
            CompletableFuture.supplyAsync(() -> search(fingerprint), Thread::startVirtualThread)
                .orTimeout(READ_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(
                    failed -> CompletableFuture.failedStage(unavailable(failed))));
    putBounded(lookups, fingerprint, new Lookup(schema, nanosAfter(RETRY_INTERVAL)));
    return schema;
  }

  private static RuntimeFailure unavailable(Throwable failed) {
    return new RuntimeFailure.Unavailable(
        "the schema of a stored value cannot be read now (%s); try again"
            .formatted(PeerClient.causeOf(failed)),
        RETRY_INTERVAL);
  }

  /** Asks the other workers last, for a value that has arrived before its schema. */
  private Optional<String> search(long fingerprint) {
    ORSet<String> inMemory = setOf(fingerprint, false);
    Optional<String> local = read(inMemory).or(() -> read(setOf(fingerprint, true)));
    try {
      return local.or(() -> read(inMemory.at(ALL_WORKERS)));
    } catch (RuntimeFailure.Unavailable _) { // a worker is down
      return Optional.empty();
    }
  }

  private static Optional<String> read(ORSet<String> set) {
    try {
      return set.blocking().get().stream().findFirst();
    } catch (RuntimeFailure.Invalid _) { // the worker has no data directory
      return Optional.empty();
    }
  }

  private static <V> void putBounded(Map<Long, V> cache, long fingerprint, V value) {
    if (cache.size() >= MAX_CACHED) {
      cache.clear();
    }
    cache.put(fingerprint, value);
  }

  private static long nanosAfter(Duration time) {
    return System.nanoTime() + time.toNanos();
  }

  private static boolean hasPassed(long nanos) {
    return System.nanoTime() - nanos >= 0;
  }
}
