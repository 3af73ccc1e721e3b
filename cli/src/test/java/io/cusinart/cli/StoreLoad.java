package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.kvs.KvsClient;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogs;
import io.cusinart.state.ReplicatedState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** A client that keeps writing to every store, and remembers what was acknowledged. */
final class StoreLoad implements AutoCloseable {

  private static final String BUCKET = "bucket";
  private static final int LOGS = 8;

  /** Writes numbered values to one store. */
  private static final class Writer {
    private final String name;
    private final IntConsumer write;
    private final IntPredicate isStored;
    private final Queue<Integer> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inARow = new AtomicInteger();
    private int next;

    Writer(String name, IntConsumer write, IntPredicate isStored) {
      this.name = name;
      this.write = write;
      this.isStored = isStored;
    }

    void writeNext() {
      try {
        write.accept(++next);
        acknowledged.add(next);
        inARow.incrementAndGet();
      } catch (RuntimeException failed) {
        inARow.set(0);
        System.out.println(name + ": " + failed);
      }
    }
  }

  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(8);
  private final List<Writer> writers = new ArrayList<>();
  private final Cusinart client;
  private final ReplicatedState state;
  private final KvsClient kvs;
  private final CommitLogs logs;
  private final ObjectStore files;
  private final NodeId worker;

  StoreLoad(Cusinart client) {
    this.client = client;
    this.state = ReplicatedState.start(client);
    this.kvs = KvsClient.connect(client.services());
    this.logs = CommitLogs.open(client.services());
    this.files = ObjectStores.open(client);
    retry(() -> files.createBucket(BUCKET));
    retry(() -> numbers().at(Consistency.local()).blocking().add(0));
    Set<Long> written = client.services().service(StateSession.class).token().numbers().keySet();
    this.worker =
        client.services().membership().now().others().stream()
            .filter(each -> written.contains(each.incarnation()))
            .findFirst()
            .orElseThrow()
            .id();
    start("state", n -> numbers().blocking().add(n), n -> numbers().blocking().contains(n));
    start("kvs", n -> kvs.asMap().put("key-" + n, ""), n -> kvs.asMap().containsKey("key-" + n));
    start("results", n -> storeResult(n, n), n -> storeResult(n, -1) == n);
    start("files", n -> put(files, "client-" + n), n -> hasObject("client-" + n));
    startLogs();
  }

  /** Returns the worker whose replicated state this client has used first. */
  NodeId worker() {
    return worker;
  }

  private void start(String name, IntConsumer write, IntPredicate isStored) {
    var writer = new Writer(name, write, isStored);
    writers.add(writer);
    var _ = threads.scheduleWithFixedDelay(writer::writeNext, 0, 200, TimeUnit.MILLISECONDS);
  }

  private void startLogs() {
    var all = new CopyOnWriteArrayList<CommitLog>();
    IntStream.range(0, LOGS).forEach(n -> retry(() -> all.add(logs.create("log-" + n))));
    var offsets = new ConcurrentHashMap<Integer, Long>();
    start(
        "log",
        n -> offsets.put(n, Stages.join(all.get(n % LOGS).append("", "" + n))),
        n ->
            Stages.join(all.get(n % LOGS).read(offsets.getOrDefault(n, -1L), 1))
                .getFirst()
                .text()
                .equals("" + n));
  }

  /**
   * Starts tasks on {@link #worker} that write an object, and tasks on any worker that write state.
   */
  void startTasks() {

    DistributedComputation<Integer, Integer> body =
        (n, task) -> {
          System.err.println("task " + n);
          put(task.service(ObjectStore.class), "task-" + n);
          return n;
        };
    start(
        "tasks",
        n -> client.engine().submit(body, n, onWorker()).join(),
        n -> hasObject("task-" + n));
    DistributedComputation<Integer, Integer> add =
        (n, task) -> {
          numbersOf(task.state()).blocking().add(-n);
          return n;
        };
    start(
        "state in tasks",
        n -> client.engine().submit(add, n).join(),
        n -> numbers().blocking().contains(-n));
  }

  /** Appends more than a node keeps in memory while it waits for its disk. */
  void appendLargeRecords() {
    for (int n = 0; n < 120; n++) {
      long _ = Stages.join(logs.create("log-" + n % LOGS).append(null, new byte[500_000]));
    }
  }

  /** Reads the end of each log on {@link #worker}, after it has printed more than a pipe holds. */
  void assertWorkerPrintsAndReads() {
    DistributedComputation<String, String> read =
        (place, task) -> {
          System.err.println(" ".repeat(50_000));
          String[] parts = place.split("@", 2);
          CommitLog log = task.service(CommitLogs.class).create(parts[0]);
          return Stages.join(log.read(Long.parseLong(parts[1]), 1, Duration.ofSeconds(20)))
              .getFirst()
              .text();
        };
    for (int n = 0; n < LOGS; n++) {
      long offset = Stages.join(logs.create("log-" + n).append("", "last"));
      assertThat(client.engine().submit(read, "log-" + n + "@" + offset, onWorker()).join())
          .isEqualTo("last");
    }
  }

  private Options onWorker() {
    return Options.DEFAULT.withTarget(Target.node(worker));
  }

  private ORSet<Integer> numbers() {
    return numbersOf(state);
  }

  private static ORSet<Integer> numbersOf(StateManager state) {
    return state
        .with(StateOptions.DEFAULT.onDisk())
        .<Integer>orSet("numbers")
        .at(Consistency.majority(Duration.ofSeconds(10)));
  }

  private int storeResult(int key, int value) {
    Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("result-" + key));
    return client.engine().submit((Integer given, TaskContext _) -> given, value, once).join();
  }

  private static void put(ObjectStore store, String key) {
    var _ = store.put(BUCKET, key, key.getBytes(UTF_8));
  }

  private boolean hasObject(String key) {
    var content = ByteBuffer.allocate(key.length());
    return files.read(BUCKET, key, 0, content) == key.length()
        && new String(content.array(), UTF_8).equals(key);
  }

  private static void retry(ThrowingRunnable action) {
    Awaitility.await()
        .atMost(UpProcess.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .untilAsserted(action);
  }

  /**
   * Waits until each store has acknowledged so many further writes without a failure in between.
   */
  void awaitWrites(int count) {
    writers.forEach(each -> each.inARow.set(0));
    retry(() ->
        writers.forEach(
            each -> assertThat(each.inARow).as(each.name).hasValueGreaterThanOrEqualTo(count)));
  }

  void assertNothingIsLost() {
    for (Writer each : writers) {
      List<Integer> expected = List.copyOf(each.acknowledged);
      retry(() -> assertThat(expected).as(each.name).isNotEmpty().allMatch(each.isStored::test));
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    logs.close();
    kvs.close();
    state.close();
  }
}
