package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.PNCounter;
import io.cusinart.api.state.Replicated;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.api.state.Version;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.TestSeed;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests replicated state from a client of two real workers, through the blocking views. */
@Timeout(120)
// The fields are initialized before all tests, which NullAway does not recognize.
@Tag("cluster")
@SuppressWarnings("NullAway.Init")
@Tag("slow")
@Tag("client")
final class ClientStateTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Consistency ALL = Consistency.all(TIMEOUT);

  private static LocalCluster cluster;
  private static List<ReplicatedState> workers;
  private static Cusinart clientNode;
  private static ReplicatedState client;

  @BeforeAll
  static void start(@TempDir Path data) {
    cluster = LocalCluster.start(2, NodeSettings.defaults().withData(data.toString()));
    workers = new ArrayList<>(cluster.nodes().stream().map(ReplicatedState::start).toList());
    List<String> seeds = List.of(cluster.nodes().getFirst().self().address());
    clientNode =
        Cusinart.connect(NodeSettings.defaults().withName("client").withPort(0).withSeeds(seeds));
    client = ReplicatedState.start(clientNode);
    workers.forEach(each -> Stages.join(each.learned()));
  }

  @AfterAll
  static void stop() {
    clientNode.close();
    cluster.close();
  }

  @Test
  void randomCallsHaveTheSameResultsOnAClientAsOnAWorker() {
    var random = new Random(1);
    for (int i = 0; i < 300; i++) {
      int call = random.nextInt(14);
      int value = random.nextInt(4);

      assertThat(run(client, "client-", call, value))
          .as("step %s, call %s", i, call)
          .isEqualTo(run(workers.getFirst(), "worker-", call, value));
    }
  }

  private static List<Object> run(StateManager state, String prefix, int call, int value) {
    var counter = state.pnCounter(prefix + "counter").blocking();
    var set = state.<List<Integer>>orSet(prefix + "set").blocking();
    var map = state.<Integer, Integer>orMap(prefix + "map").blocking();
    var flag = state.flag(prefix + "flag").blocking();
    var register = state.<Integer>lwwRegister(prefix + "register").blocking();
    switch (call) {
      case 0 -> counter.increment(value);
      case 1 -> counter.decrement();
      case 2 -> counter.update(count -> value - count);
      case 3 -> set.add(List.of(value));
      case 4 -> set.remove(new ArrayList<>(List.of(value)));
      case 5 -> set.update(_ -> Set.of(List.of(value), List.of()));
      case 6 -> map.put(value / 2, value);
      case 7 -> map.remove(value);
      case 8 -> map.update(_ -> Map.of(value, 1));
      case 9 -> flag.enable();
      case 10 -> flag.disable();
      case 11 -> register.set(value);
      case 12 -> register.update(_ -> Optional.empty());
      default -> List.of(counter, set, map, flag).get(value).delete();
    }
    return List.of(
        counter.get(),
        set.get(),
        set.contains(List.of(1)),
        map.get(),
        map.get(1),
        flag.get(),
        register.get());
  }

  @Test
  void durableWriteReachesAllWorkersAndIsListedAndDeleted() {
    StateOptions durable = StateOptions.DEFAULT.onDisk();
    var entry = new StateEntry("orders", StateKind.G_COUNTER, true, false);

    assertThat(client.with(durable).gCounter("orders").at(ALL).blocking().increment()).isOne();

    assertThat(workers)
        .allMatch(each -> each.with(durable).gCounter("orders").blocking().get() == 1);
    assertThat(client.entries()).contains(entry);
    assertThat(Stages.join(client.delete("orders", ALL))).contains(entry);
    assertThat(client.entry("orders")).isEmpty();
  }

  @Test
  void writeThatTheClientHasNotSeenSurvivesAsAConflict() {
    var address =
        client.<String>versioned("address", ConflictResolver.keepAll()).at(ALL).blocking();
    address.set("old");

    address.update(_ -> {
      workers
          .getFirst()
          .<String>versioned("address", ConflictResolver.keepAll())
          .at(ALL)
          .blocking()
          .set("worker");
      return Optional.of("client");
    });

    assertThat(address.versions())
        .map(Version::value)
        .containsExactlyInAnyOrder("worker", "client");
    address.resolve("both");
    assertThat(address.versions()).map(Version::value).containsExactly("both");
    assertThat(address.history()).hasSize(1);
  }

  @Test
  void removesAndUpdatesActOnWhatTheirLevelHasSeen() {
    for (int i = 0; i < 6; i++) {
      StateManager writer = workers.get(i % 2);
      var set = client.<Integer>orSet("seen-set").at(ALL).blocking();
      var counter = client.pnCounter("seen-counter").at(ALL).blocking();

      writer.<Integer>orSet("seen-set").blocking().add(i);
      set.remove(i);
      writer.pnCounter("seen-counter").blocking().increment(3);

      assertThat(counter.update(count -> count * 2)).isEqualTo(6);
      assertThat(set.get()).isEmpty();
      writer.pnCounter("seen-counter").blocking().increment();
      counter.delete();
      assertThat(counter.get()).isZero();
    }
  }

  @Test
  void incrementsWithoutWaitingAllCount() {
    PNCounter counter = client.pnCounter("unawaited");
    var blocked = new CompletableFuture<Long>();
    var _ = counter.update(_ -> blocked.join());

    List<CompletionStage<Long>> results =
        Stream.generate(counter::increment).limit(30_000).toList();
    CompletionStage<Void> other = client.flag("beside-unawaited").enable();
    blocked.complete(0L);

    assertThat(other).succeedsWithin(TIMEOUT);
    assertThat(results.stream().map(Stages::join).toList())
        .isEqualTo(LongStream.rangeClosed(1, 30_000).boxed().toList());
  }

  @Test
  void callsWithoutWaitingTakeEffectInOrderWhateverTheirEncodings() {
    var random = new Random(TestSeed.get());
    for (Consistency level : List.of(Consistency.local(), ALL)) {
      var map = client.<Object, Integer>orMap("pipelined-" + level).at(level);
      var model = new HashMap<Object, Integer>();
      var expected = new ArrayList<Optional<Integer>>();
      var reads = new ArrayList<CompletionStage<Optional<Integer>>>();
      for (int i = 0; i < 300; i++) {
        int number = random.nextInt(3);
        Object key =
            List.of(number, List.of(number), new ArrayList<>(List.of(number)))
                .get(random.nextInt(3));
        switch (random.nextInt(3)) {
          case 0 -> {
            var _ = map.put(key, i);
            model.put(key, i);
          }
          case 1 -> {
            var _ = map.remove(key);
            model.remove(key);
          }
          default -> {
            reads.add(map.get(key));
            expected.add(Optional.ofNullable(model.get(key)));
          }
        }
      }

      assertThat(reads.stream().map(Stages::join).toList()).isEqualTo(expected);
      assertThat(map.blocking().get()).isEqualTo(model);
    }
  }

  @Test
  void spreadMapIsUpdatedReadCountedWatchedAndDeletedInPages() {
    var map = client.<Integer, String>orMap("large");
    Map<Integer, String> content =
        IntStream.range(0, 2_500)
            .boxed()
            .collect(Collectors.toMap(i -> i, i -> "x".repeat(1_000) + i));
    map.blocking().update(_ -> content);

    Latest<Map<Integer, String>> seen = Latest.of(map);

    assertThat(Stages.join(seen.first())).isEqualTo(content);
    assertThat(map.blocking().get()).isEqualTo(content);
    assertThat(map.blocking().size()).isEqualTo(2_500);
    map.blocking().update(_ -> Map.of(7, "left"));
    seen.awaitValue(Map.of(7, "left"));
    map.blocking().delete();
    seen.awaitValue(Map.of());
  }

  @Test
  void moreSubscriptionsThanOpenCallsGetTheirValues() {
    client.flag("watched-flag").blocking().enable();
    Latest<Long> wrongKind = Latest.of(client.pnCounter("watched-flag"));
    List<Latest<Long>> seen =
        IntStream.range(0, 12_000)
            .mapToObj(i -> Latest.of(client.pnCounter("watched-" + i)))
            .toList();
    seen.forEach(each -> Stages.join(each.first()));

    client.pnCounter("watched-11999").blocking().increment();

    seen.getLast().awaitValue(1L);
    assertThatThrownBy(() -> Stages.join(wrongKind.end())).hasMessageContaining("of the kind");
    seen.forEach(each -> each.subscription().join().cancel());
  }

  @Test
  void updateThatBlocksOnAWorkerDelaysOnlyItsOwnBucket() {
    for (StateManager worker : workers) {
      var waiting = new ArrayList<CompletionStage<Long>>();
      worker
          .pnCounter("locked")
          .blocking()
          .update(count -> {
            waiting.add(client.pnCounter("locked").increment());
            assertThat(client.flag("unlocked").enable()).succeedsWithin(TIMEOUT);
            return count;
          });
      Stages.join(waiting.getFirst());
    }

    assertThat(client.pnCounter("locked").blocking().get()).isEqualTo(2);
  }

  @Test
  void expiredCounterBeginsAgainAtZero() {
    var counter =
        client
            .with(StateOptions.DEFAULT.withTimeToLive(Duration.ofSeconds(1)))
            .pnCounter("brief")
            .blocking();
    counter.increment(5);
    await().atMost(TIMEOUT).until(() -> counter.get() == 0);

    client.pnCounter("brief").blocking().increment();

    assertThat(counter.get()).isOne();
  }

  @Test
  void wrongCallsFailAsInvalidAndChangeNothing() {
    var counter = client.gCounter("full").blocking();
    counter.increment(Long.MAX_VALUE);

    assertThatThrownBy(counter::increment).isInstanceOf(RuntimeFailure.Invalid.class);
    assertThatThrownBy(() -> counter.increment(-1)).hasMessageContaining("can only grow");
    assertThatThrownBy(client.flag("full").blocking()::enable)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("of the kind");
    assertThatThrownBy(() -> ReplicatedState.start(clientNode))
        .isInstanceOf(RuntimeFailure.Invalid.class);
    assertThat(counter.get()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void closingFinishesOpenCallsEndsSubscriptionsAndRefusesLaterCalls() {
    PNCounter counter = client.pnCounter("closing");
    Latest<Long> seen = Latest.of(counter);
    var _ = counter.increment();
    var _ = counter.increment();

    client.close();
    client = ReplicatedState.start(clientNode);

    assertThatThrownBy(counter.blocking()::get).isInstanceOf(RuntimeFailure.Unavailable.class);
    assertThat(client.pnCounter("closing").at(ALL).blocking().get()).isEqualTo(2);
    assertThat(seen.end()).succeedsWithin(TIMEOUT);
  }

  @Test
  void callsAndSubscriptionsMoveToAnotherWorkerWhenOneStops() {
    PNCounter counter = client.pnCounter("moving");
    Latest<Long> seen = Latest.of(counter);
    for (int i = 0; i < 2; i++) {
      Cusinart node = cluster.nodes().get(i);
      workers.get(i).close();

      long count = counter.blocking().increment();

      assertThat(count).isEqualTo(i + 1);
      seen.awaitValue(count);
      workers.set(
          i,
          await()
              .atMost(TIMEOUT)
              .ignoreExceptions()
              .until(() -> ReplicatedState.start(node), _ -> true));
      Stages.join(workers.get(i).learned());
    }
  }

  private record Latest<V>(
      CompletableFuture<Flow.Subscription> subscription,
      CompletableFuture<V> first,
      AtomicReference<V> value,
      CompletableFuture<Void> end)
      implements Flow.Subscriber<V> {

    static <V> Latest<V> of(Replicated<V> handle) {
      var latest =
          new Latest<V>(
              new CompletableFuture<>(),
              new CompletableFuture<>(),
              new AtomicReference<>(),
              new CompletableFuture<>());
      handle.changes().subscribe(latest);
      return latest;
    }

    void awaitValue(V expected) {
      await().atMost(TIMEOUT).until(() -> expected.equals(value.get()));
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
      subscription.complete(started);
      started.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(V next) {
      first.complete(next);
      value.set(next);
    }

    @Override
    public void onError(Throwable failure) {
      first.completeExceptionally(failure);
      end.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      end.complete(null);
    }
  }
}
