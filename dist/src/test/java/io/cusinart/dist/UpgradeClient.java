package io.cusinart.dist;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.FileDatasets;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.kvs.BlockingKvsClient;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsValue;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogRecord;
import io.cusinart.log.CommitLogs;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.Entity.Next;
import io.cusinart.state.ReplicatedState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A program for {@code submit} of both releases, so it may use only the API of the previous one.
 * {@code write NAME} writes to every store in rounds, until the file {@code stop} exists. {@code
 * check NAME ROUNDS...} fails unless each store has each of these rounds exactly once.
 */
public final class UpgradeClient {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  record Sale(int till, ZonedDateTime time) {}

  record Total(long value) implements Entity<Total, Long, Long> {
    @Override
    public Next<Total, Long> on(Long more) {
      return save(new Total(value + more), value + more);
    }
  }

  private final String name;
  private final ExecutionEngine engine;
  private final ObjectStore files;
  private final BlockingKvsClient kvs;
  private final CommitLog log;
  private final StateManager state;

  private UpgradeClient(
      String name, Cusinart node, ReplicatedState state, KvsClient kvs, CommitLogs logs) {
    this.name = name;
    this.engine = node.engine();
    this.files = ObjectStores.open(node);
    this.kvs = kvs.blocking();
    this.log = retry(() -> logs.create(name));
    this.state = state.with(StateOptions.DEFAULT.onDisk());
  }

  public static void main(String[] args) {
    try (var node = Cusinart.connect();
        var state = ReplicatedState.start(node);
        var kvs = KvsClient.connect(node.services());
        var logs = CommitLogs.open(node.services())) {
      for (int i = 1; i < args.length; i += 2) {
        var client = new UpgradeClient(args[i], node, state, kvs, logs);
        if (args[0].equals("write")) {
          client.writeUntilStopped();
        } else {
          client.check(Integer.parseInt(args[i + 1]));
        }
      }
    }
  }

  private void writeUntilStopped() {
    retry(() -> {
      files.createBucket(name);
      return name;
    });
    try (var threads = Executors.newCachedThreadPool()) {
      for (int round = 0; Files.notExists(Path.of("stop")); round++) {
        stepsOf(round)
            .map(step -> CompletableFuture.runAsync(step, threads))
            .toList()
            .forEach(CompletableFuture::join);
        System.out.println("round " + round);
      }
    }
  }

  /** Computations must succeed at once. Calls of stores may be repeated, and count once. */
  private Stream<Runnable> stepsOf(int round) {
    String key = keyOf(round);
    return Stream.of(
        () -> compute(round),
        () -> writeTable(key),
        () -> expect("actor", key, retry(() -> askNamedActor(key))),
        () -> retry(() -> storeResult(key, key)),
        () -> retry(() -> Stages.join(setOf(key).add(key).thenApply(_ -> key))),
        () -> retry(() -> Stages.join(sales().add(saleOf(round)).thenApply(_ -> key))),
        () -> retry(() -> addToTotal(1, key)),
        () -> retry(() -> kvs.put(Bytes.of(key), Bytes.of(key))),
        () -> retry(() -> Stages.join(log.append(name, round, List.of(CommitLogRecord.of(key))))));
  }

  private void compute(int round) {
    var time = ZonedDateTime.parse("2026-07-01T12:00+02:00[Europe/Berlin]").plusMinutes(round);
    List<Sale> sales = IntStream.range(0, 12).mapToObj(i -> new Sale(i % 3, time)).toList();
    expect("tasks", sales, engine.mapAll((Sale sale, TaskContext _) -> sale, sales));

    Dataset<Sale> all = Dataset.of(engine, sales, 3);
    List<Integer> joined =
        all.reduceByKey(sale -> sale, _ -> 1, Integer::sum)
            .join(
                all.distinct(),
                Map.Entry::getKey,
                sale -> sale,
                (sum, sale) -> sum.getValue() + sale.till())
            .toList();
    expect("dataset", List.of(4, 5, 6), joined.stream().sorted().toList());
  }

  private String askNamedActor(String key) {
    var actor = engine.named(key, StringBuilder.class, _ -> new StringBuilder(key));
    String text = actor.call(each -> each.toString());
    actor.stop();
    return text;
  }

  private void writeTable(String key) {
    var rows = Dataset.of(engine, List.of(List.of(key, "a, b"), List.of(key, "c")), 2);
    retry(() -> FileDatasets.writeRecords(rows, List.of("key", "note"), name, key + "/"));
    expect("table", List.of(key), retry(() -> readTables(key + "/")));
  }

  /** Returns the keys of the tables that have both their rows. */
  private List<String> readTables(String prefix) {
    List<String> keys =
        FileDatasets.records(engine, files.splits(name, prefix))
            .groupBy(row -> row.get("key"))
            .filter(group -> group.getValue().size() == 2)
            .map(Map.Entry::getKey)
            .toList();
    return keys.stream().sorted().toList();
  }

  private String storeResult(String key, String value) {
    Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce(key));
    return engine.submit((String given, TaskContext _) -> given, value, once).join();
  }

  private long addToTotal(long more, String key) {
    DistributedComputation<String, Long> command =
        (id, task) ->
            Stages.join(
                task.service(Entities.class).stored("total", new Total(0)).ask(id, more, key));
    return engine.submit(command, name).join();
  }

  private void check(int rounds) {
    List<String> keys = IntStream.range(0, rounds).mapToObj(this::keyOf).toList();
    for (String key : keys) {
      expect("result", key, retry(() -> storeResult(key, "computed again")));
      expect("state with " + key, true, retry(() -> Stages.join(setOf(key).contains(key))));
      expect("key", Optional.of(key), retry(() -> kvs.get(Bytes.of(key))).map(KvsValue::text));
    }
    for (Sale sale : IntStream.range(0, rounds).mapToObj(UpgradeClient::saleOf).toList()) {
      expect("state with " + sale, true, retry(() -> Stages.join(sales().contains(sale))));
    }
    expect("tables", keys, retry(() -> readTables("")));
    expect("entity", (long) rounds, retry(() -> addToTotal(0, "check")));
    expect("log", keys, readLog());
    System.out.println(name + " is complete");
  }

  private List<String> readLog() {
    var texts = new ArrayList<String>();
    List<CommitLogRecord> page;
    do {
      page = retry(() -> Stages.join(log.read(texts.size(), 100)));
      page.forEach(record -> texts.add(record.text()));
    } while (!page.isEmpty());
    return texts;
  }

  /** Returns one set for each hundred rounds, because a fast machine would fill a single one. */
  private ORSet<String> setOf(String key) {
    return state
        .<String>orSet(key.substring(0, key.length() - 2))
        .at(Consistency.majority(Duration.ofSeconds(10)));
  }

  /** Returns a set whose elements the releases may encode differently. */
  private ORSet<Sale> sales() {
    return state.<Sale>orSet(name + "-sales").at(Consistency.majority(Duration.ofSeconds(10)));
  }

  private static Sale saleOf(int round) {
    return new Sale(round, ZonedDateTime.parse("2026-07-01T12:00+02:00[Europe/Berlin]"));
  }

  private String keyOf(int round) {
    return String.format(Locale.ROOT, "%s-%06d", name, round);
  }

  private static void expect(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("%s: expected %s but got %s".formatted(what, expected, actual));
    }
  }

  private static <T> T retry(Supplier<T> request) {
    long start = System.nanoTime();
    while (true) {
      try {
        return request.get();
      } catch (RuntimeFailure failure) {
        String type =
            failure instanceof RuntimeFailure.ComputationFailed remote
                ? remote.remoteType()
                : failure.getClass().getName();
        if (!type.matches(".*(Unavailable|Indeterminate)")
            || System.nanoTime() - start > TIMEOUT.toNanos()) {
          throw failure;
        }
      }
    }
  }
}
