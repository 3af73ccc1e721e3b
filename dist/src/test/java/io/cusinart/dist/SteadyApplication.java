package io.cusinart.dist;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.ObjectStores;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.log.CommitLogs;
import io.cusinart.log.Retention;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * An application whose live data does not grow, because each round removes what it has created.
 * {@link SteadyLoadIT} submits this file. Once a file named {@code leak} exists, the application
 * leaks on every worker instead.
 */
final class SteadyApplication {
  private static final Duration RETENTION = Duration.ofSeconds(20);
  private static final long PAUSE_MILLIS = 300;
  private static final int LEAKING_ROUNDS = 10;

  record Order(long cents) implements Entity<Order, Long, Long> {
    @Override
    public Next<Order, Long> on(Long added) {
      return added == 0 ? Next.delete(cents) : save(new Order(cents + added), cents + added);
    }
  }

  private final Cusinart cluster = Cusinart.connect();
  private final ExecutionEngine engine = cluster.engine();
  private final StateManager state = cluster.services().service(StateManager.class);
  private final List<IntConsumer> steps =
      List.of(
          this::runTasks,
          this::runJob,
          this::failAndCancel,
          every(5, _ -> reduceDataset()),
          this::createAndDeleteState,
          this::replaceElements,
          useEntities(),
          useKeys(),
          useLog(),
          every(3, useFiles()),
          every(3, SteadyApplication::runClient));
  private int rounds;
  private int leaks;

  void main() throws Exception {
    try (cluster;
        var timer = Executors.newSingleThreadScheduledExecutor()) {
      timer.scheduleWithFixedDelay(this::runRound, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS).get();
    }
  }

  private void runRound() {
    if (!Files.exists(Path.of("leak"))) {
      rounds++;
      steps.forEach(this::attempt);
      System.out.println("round " + rounds);
    } else if (leaks++ < LEAKING_ROUNDS) {
      attempt(_ ->
          engine
              .broadcast(
                  SteadyApplication::leak, Path.of("cusinart-data").toAbsolutePath().toString())
              .values()
              .forEach(Stages::join));
    } else {
      System.out.println("has leaked");
    }
  }

  /** A call may time out on a busy machine. A wrong result ends the application. */
  private void attempt(IntConsumer step) {
    try {
      step.accept(rounds);
    } catch (RuntimeFailure failed) {
      System.out.println("failed: " + failed);
    }
  }

  private void runTasks(int round) {
    var tasks =
        upTo(50).stream()
            .map(i -> engine.submit((Integer n, TaskContext _) -> n + round, i))
            .toList();
    check(tasks.stream().mapToInt(TaskHandle::join).sum(), 1_225 + 50 * round);
  }

  private void runJob(int round) {
    try (var table = engine.share(new byte[20_000 + round])) {
      List<Integer> sizes =
          engine.mapAll(
              (Integer _, TaskContext _) -> table.get().length,
              upTo(200),
              JobOptions.named("job-" + round));
      check(sizes.getLast(), 20_000 + round);
    }
  }

  private void failAndCancel(int round) {
    var endless =
        engine.submit((Integer _, TaskContext _) -> new CompletableFuture<Integer>().get(), round);
    var failing = engine.execute((Integer n, TaskContext _) -> Integer.parseInt("x" + n), round);
    check(Stages.join(failing.exceptionally(_ -> -1)), -1);
    endless.cancel();
  }

  private void reduceDataset() {
    check(
        Dataset.of(engine, upTo(2_000), 4).reduceByKey(n -> n % 50, _ -> 1L, Long::sum).count(),
        50L);
  }

  private void createAndDeleteState(int round) {
    String name = "seen-" + round;
    var _ =
        engine.mapAll(
            (Integer n, TaskContext task) ->
                Stages.join(task.state().<Integer>orSet(name).add(n).thenApply(_ -> n)),
            upTo(10));
    check(state.orSet(name).blocking().size(), 10);
    Stages.join(state.delete(name, Consistency.majority(Duration.ofSeconds(20))));
    var expiring = state.with(StateOptions.DEFAULT.withTimeToLive(RETENTION));
    callAll(5, i -> expiring.<String>lwwRegister("login-" + round + "-" + i).set("x"));
  }

  private void replaceElements(int round) {
    var map = state.<String, String>orMap("open");
    callAll(20, i -> map.put(round + "/" + i, "x"));
    callAll(20, i -> map.remove((round - 10) + "/" + i));
  }

  private IntConsumer useEntities() {
    var orders = Entities.open(cluster.services()).stored("order", new Order(0));
    return round -> {
      callAll(10, i -> orders.ask(round + "/" + i, 5L, "pay-" + round + "/" + i));
      var totals = upTo(10).stream().map(i -> orders.ask(round + "/" + i, 0L)).toList();
      totals.forEach(each -> check(Stages.join(each), 5L));
    };
  }

  /** The deletion of a large value makes its shard cut its log, which otherwise takes an hour. */
  private IntConsumer useKeys() {
    KvsClient store = KvsClient.connect(cluster.services());
    return round -> {
      callAll(
          20,
          i ->
              store.put(Bytes.of(round + "/" + i), Bytes.of("v".repeat(i == 0 ? 300_000 : 1_000))));
      callAll(20, i -> store.delete(Bytes.of(round + "/" + i)));
    };
  }

  private IntConsumer useLog() {
    var log = CommitLogs.open(cluster.services()).create("events", Retention.ofAge(RETENTION));
    return _ -> callAll(20, _ -> log.append("k", "v".repeat(1_000)));
  }

  private IntConsumer useFiles() {
    var files = ObjectStores.open(cluster);
    files.createBucket("work");
    return round -> {
      var bytes = new byte[500_000];
      new Random(round).nextBytes(bytes);
      files.put("work", "file-" + round, bytes);
      files.delete("work", "file-" + round);
    };
  }

  private static void runClient(int round) {
    try (var client = Cusinart.connect();
        var store = KvsClient.connect(client.services())) {
      check(client.engine().submit((Integer n, TaskContext _) -> n, round).join(), round);
      client.services().service(StateManager.class).pnCounter("clients").blocking().increment(1);
      store.blocking().increment(Bytes.of("clients"), 1);
    }
  }

  /** Starts threads that each hold an array and two descriptors of a new file. */
  private static int leak(String dataOfCluster, TaskContext task) throws IOException {
    for (int i = 0; i < 8; i++) {
      Path file = Files.createTempFile(Path.of(dataOfCluster, task.node().value()), "leak", "");
      Files.write(file, new byte[1_200_000]);
      List<Object> held =
          List.of(new long[80_000], Files.newInputStream(file), Files.newInputStream(file));
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            try {
              new Semaphore(0).acquireUninterruptibly();
            } finally {
              Reference.reachabilityFence(held);
            }
          });
    }
    return 0;
  }

  private static IntConsumer every(int interval, IntConsumer step) {
    return round -> {
      if (round % interval == 1) {
        step.accept(round);
      }
    };
  }

  private static void callAll(int count, IntFunction<CompletionStage<?>> call) {
    for (CompletionStage<?> each : IntStream.range(0, count).mapToObj(call).toList()) {
      Stages.join(each);
    }
  }

  private static List<Integer> upTo(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private static void check(Object actual, Object expected) {
    if (!actual.equals(expected)) {
      throw new AssertionError(actual + " instead of " + expected);
    }
  }
}
