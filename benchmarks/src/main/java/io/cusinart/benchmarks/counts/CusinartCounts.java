package io.cusinart.benchmarks.counts;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Outcome;
import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.harness.CountsDriver;
import io.cusinart.benchmarks.harness.CountsDriver.Workload;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.PeerMain;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.dataflow.Dataset;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityType;
import io.cusinart.state.ReplicatedState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The counted operations of this project. They use only the API, so that they also run on other
 * builds. Not thread-safe.
 */
public final class CusinartCounts {

  /**
   * Batches double up to 32 inputs. The size of larger ones depends on the speed of the machine.
   */
  private static final int INPUTS = 63;

  private static final int MANY_THREADS = 1_024;

  private static final int INITIAL_ELEMENTS = 20_000;
  private static final int ADDS = 100;
  private static final int INCREMENTS = 200;

  private static final int MEMBERS = 40_000;
  private static final int COMMANDS = 128;
  private static final int PRICES = 1_000;
  private static final int PARTITIONS = 3;

  private final ExecutionEngine engine;
  private final ExecutionEngine wideEngine;
  private final EntityType<Integer, Long> rooms;

  private CusinartCounts(
      ExecutionEngine engine, ExecutionEngine wideEngine, EntityType<Integer, Long> rooms) {
    this.engine = engine;
    this.wideEngine = wideEngine;
    this.rooms = rooms;
  }

  /** Takes the argument of {@link CountsDriver#main}. */
  public static void main(String[] args) throws Exception {
    CountsDriver.exitOnFailure();
    MemberAddress address = PeerMain.parseAddress(1, args[0], ".");
    Cusinart worker = Cusinart.start(NodeSettings.defaults().withPort(address.port()));
    var _ = ReplicatedState.start(worker);
    // One shard has the fewest timers, which would disturb the samples of all operations.
    ShardSettings shards =
        ShardSettings.DEFAULT.withSpace(new HashSpace(1, 1)).withTimeout(Duration.ofMinutes(2));
    var rooms =
        Entities.open(worker.services(), shards)
            .inMemory("room", new Room(Map.copyOf(tableOf(MEMBERS)), 0));
    ExecutionEngine engine = Cusinart.connect(address.addresses().getFirst()).engine();
    new CusinartCounts(engine, connectToManyThreads(), rooms).count();
  }

  /** Starts a second cluster, whose one worker has the threads of many machines. */
  private static ExecutionEngine connectToManyThreads() {
    NodeSettings settings = NodeSettings.defaults();
    ExecutionSettings execution = settings.kernel().execution().withCpuThreads(MANY_THREADS);
    Cusinart worker =
        Cusinart.start(settings.withKernel(settings.kernel().withExecution(execution)));
    return Cusinart.connect(worker.self().address()).engine();
  }

  private void count() throws Exception {
    var noOp = new NoOp();
    Map<String, Integer> prices = tableOf(PRICES);
    for (int added = 0; added < INITIAL_ELEMENTS; added += ADDS) {
      run(new AddElements("/" + added + "/"), ADDS);
    }
    CountsDriver.countAndExit(
        List.of(
            CountsDriver.noOps(callback -> {
              var _ = engine.execute(noOp, 0).whenComplete(callback::ended);
            }),
            new Workload(
                "mapAll-input",
                INPUTS,
                count -> {
                  var _ = engine.mapAll(noOp, Collections.nCopies(count, 0));
                }),
            new Workload("wide-map-input", INPUTS, this::mapOnManyThreads),
            new Workload(
                "set-add",
                ADDS,
                count -> run(new AddElements("/new/"), count),
                count -> run(new RemoveElements("/new/"), count)),
            new Workload("increment", INCREMENTS, count -> run(new Increment(), count)),
            new Workload("entity-command", COMMANDS, this::sendCommands),
            new Workload("dataset-partition", PARTITIONS, count -> readPrices(prices, count))));
  }

  private void mapOnManyThreads(int count) {
    var subscriber = new BoundedDemand(new CompletableFuture<>());
    wideEngine.map(new NoOp(), Collections.nCopies(count, 0)).subscribe(subscriber);
    subscriber.end().join();
  }

  private static Map<String, Integer> tableOf(int size) {
    return IntStream.range(0, size).boxed().collect(Collectors.toMap(n -> "key-" + n, n -> n));
  }

  /** With one command at a time, most bytecodes would be those of idle threads that spin. */
  private void sendCommands(int count) {
    CompletableFuture.allOf(
            IntStream.range(0, count)
                .mapToObj(n -> rooms.ask("room-" + n, 1))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private void readPrices(Map<String, Integer> prices, int partitions) {
    var _ =
        Dataset.of(engine, Collections.nCopies(100 * partitions, "key-7"), partitions)
            .map(key -> prices.getOrDefault(key, 0))
            .reduce(Integer::sum);
  }

  private void run(DistributedComputation<Integer, Integer> task, int count) {
    var _ = engine.submit(task, count).join();
  }

  /** Requests two outcomes for each thread, as a {@code stream} does on a large cluster. */
  private record BoundedDemand(CompletableFuture<Boolean> end)
      implements Flow.Subscriber<Outcome<Long>> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(2L * MANY_THREADS);
    }

    @Override
    public void onNext(Outcome<Long> outcome) {
      if (!(outcome instanceof Outcome.Completed)) {
        onError(new IllegalStateException(outcome.toString()));
      }
    }

    @Override
    public void onError(Throwable failure) {
      end.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      end.complete(true);
    }
  }

  record Room(Map<String, Integer> members, long messages) implements Entity<Room, Integer, Long> {
    @Override
    public Next<Room, Long> on(Integer more) {
      return save(new Room(members, messages + more), messages);
    }
  }

  record NoOp() implements DistributedComputation<Integer, Long> {
    @Override
    public Long execute(Integer input, TaskContext task) {
      return 0L;
    }
  }

  record Increment() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer count, TaskContext task) {
      var visits = task.state().pnCounter("visits").blocking();
      for (int i = 0; i < count; i++) {
        visits.increment();
      }
      return count;
    }
  }

  record AddElements(String prefix) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer count, TaskContext task) {
      var pages = task.state().<String>orSet("pages").blocking();
      for (int i = 0; i < count; i++) {
        pages.add(prefix + i);
      }
      return count;
    }
  }

  record RemoveElements(String prefix) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer count, TaskContext task) {
      var pages = task.state().<String>orSet("pages").blocking();
      for (int i = 0; i < count; i++) {
        pages.remove(prefix + i);
      }
      return count;
    }
  }
}
