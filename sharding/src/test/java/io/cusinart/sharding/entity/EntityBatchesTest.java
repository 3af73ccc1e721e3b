package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.Basket.Action;
import io.cusinart.sharding.entity.Basket.Change;
import io.cusinart.sharding.entity.Basket.Command;
import io.cusinart.sharding.entity.Basket.Read;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests bursts of commands to one stored entity, on a simulated cluster. */
@Tag("pure")
final class EntityBatchesTest {

  private static final EntitySettings SETTINGS =
      EntitySettings.DEFAULT.withShards(ShardSettings.DEFAULT.withSpace(new HashSpace(1, 3)));
  private static final int LARGE = 2_000;

  private final SimulatedCluster cluster = new SimulatedCluster(3, TestSeed.get());
  private final List<Entities> workers = new ArrayList<>();

  /** A counter whose commands cannot travel, and may take simulated time. */
  record Slow(int count) implements Entity<Slow, Runnable, Integer> {
    @Override
    public Next<Slow, Integer> on(Runnable work) {
      work.run();
      return save(new Slow(count + 1), count + 1);
    }
  }

  private void startWorkers(EntitySettings settings, boolean onLeader, Basket initial) {
    cluster.nodes().forEach(each -> workers.add(Entities.open(each.services(), settings)));
    if (onLeader) {
      workers.forEach(each -> each.stored("basket", initial));
    }
  }

  private Entities addClient(EntitySettings settings) {
    Entities client = Entities.open(cluster.addClient().services(), settings);
    cluster.advance(Duration.ofSeconds(5));
    return client;
  }

  private EntityType<Command, List<Integer>> start(boolean onLeader, Basket initial) {
    startWorkers(SETTINGS, onLeader, initial);
    return addClient(SETTINGS).stored("basket", initial);
  }

  private static Change add(int item) {
    return new Change(Action.ADD, item);
  }

  private static <T> List<T> times(int count, IntFunction<T> action) {
    return IntStream.range(0, count).mapToObj(action).toList();
  }

  private long countSaves(EntityType<?, ?> baskets) {
    return cluster.await(baskets.due(null, 1)).getFirst().version();
  }

  /** Returns the reply itself, which a later command must not change, or the failure's text. */
  private Object outcomeOf(CompletableFuture<?> reply) {
    return cluster.await(
        reply.handle((value, failure) -> failure == null ? value : failure.getMessage()));
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void burstIsSavedAndDecodedOnce(boolean onLeader, boolean withKeys) {
    var baskets = start(onLeader, Basket.ofSize(LARGE));
    cluster.await(baskets.ask("a", add(0)));
    int createdBefore = Basket.CREATED.get();

    var replies =
        times(100, i -> withKeys ? baskets.ask("a", add(i), "k" + i) : baskets.ask("a", add(i)));

    assertThat(replies).map(each -> cluster.await(each).size()).isEqualTo(times(100, i -> i + 2));
    assertThat(countSaves(baskets)).isEqualTo(2);
    assertThat(Basket.CREATED.get() - createdBefore).as("a read and a check").isEqualTo(2);
  }

  @Test
  void equalDeclarationsOfSeveralTasksShareABatchAndOthersDoNot() {
    startWorkers(SETTINGS, false, new Basket());
    Entities client = addClient(SETTINGS);

    times(20, i -> client.stored("basket", Basket.ofSize(i / 10)).ask("a", add(i)))
        .forEach(cluster::await);

    assertThat(countSaves(client.stored("basket", new Basket()))).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"true,0", "false,0", "true,2000", "false,2000"})
  void burstHasTheOutcomesOfSingleCommands(boolean onLeader, int bytes) {
    compareWithSingleCommands(start(onLeader, Basket.ofSize(bytes)));
  }

  @Test
  void fieldThatIsNotStoredReachesNoLaterCommand() {
    compareWithSingleCommands(start(false, Basket.ofSize(LARGE).withTransientField()));
  }

  private void compareWithSingleCommands(EntityType<Command, List<Integer>> baskets) {
    var random = new Random(TestSeed.get());
    List<Function<String, CompletableFuture<?>>> requests =
        times(300, i -> drawRequest(baskets, i, random));

    List<Object> single = requests.stream().map(each -> outcomeOf(each.apply("a"))).toList();
    var burst = requests.stream().map(each -> each.apply("b")).toList();

    assertThat(burst).map(this::outcomeOf).isEqualTo(single);
  }

  private static Function<String, CompletableFuture<?>> drawRequest(
      EntityType<Command, List<Integer>> baskets, int item, Random random) {
    List<Action> actions = List.copyOf(EnumSet.complementOf(EnumSet.of(Action.OUTGROW)));
    Action action = actions.get(random.nextInt(actions.size()));
    var change = random.nextBoolean() ? add(item) : new Change(action, item);
    String key = "k" + random.nextInt(40);
    int kind = random.nextInt(50);
    if (kind < 2) {
      return kind == 0 ? baskets::delete : baskets::exists;
    } else if (kind < 20) {
      return id -> baskets.ask(id, kind < 10 ? new Read() : change, key);
    }
    return id -> baskets.ask(id, change);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void commandWhoseStateCannotBeSavedFailsAloneAndKeepsNoKey(boolean onLeader) {
    var baskets = start(onLeader, Basket.ofSize(LARGE));

    var replies =
        times(5, i -> baskets.ask("a", i == 2 ? new Change(Action.OUTGROW, i) : add(i), "k" + i));

    assertThatThrownBy(() -> cluster.await(replies.get(2))).hasMessageContaining("divide it");
    assertThat(cluster.await(replies.getLast())).containsExactly(0, 1, 3, 4);
    assertThat(cluster.await(baskets.ask("a", add(9), "k2"))).containsExactly(0, 1, 3, 4, 9);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void fullShardRefusesOnlyTheCommandsThatNeedMemory(boolean onLeader) {
    EntitySettings small = SETTINGS.withMaxMemoryBytes(LARGE + 1_500);
    startWorkers(small, onLeader, Basket.ofSize(LARGE));
    var baskets = addClient(small).stored("basket", Basket.ofSize(LARGE));

    var replies = times(20, i -> baskets.ask("a", add(i), "k" + i));
    var read = baskets.ask("a", new Read());

    assertThat(cluster.await(replies.getFirst())).containsExactly(0);
    assertThatThrownBy(() -> cluster.await(replies.getLast()))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("idempotency keys take");
    assertThat(cluster.await(read)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void burstsOfSeveralClientsTakeEffectOnceAndInOrderUnderFaults(boolean onLeader) {
    startWorkers(SETTINGS, onLeader, new Basket());
    var clients = times(2, _ -> addClient(SETTINGS).stored("basket", new Basket()));
    var replies = new ArrayList<CompletableFuture<List<Integer>>>();

    for (int round = 0; round < 12; round++) {
      for (int item = 30 * round; item < 30 * (round + 1); item++) {
        if (item % 3 == 2) {
          int shared = item;
          clients.forEach(each -> replies.add(each.ask("a", add(shared), "k" + shared)));
        } else {
          replies.add(clients.get(item % 3).ask("a", add(item)));
        }
      }
      cluster.advance(Duration.ofNanos(cluster.random().nextInt(5_000_000)));
      cluster.isolate(cluster.nodes().get(round % 3));
      cluster.advance(Duration.ofSeconds(3));
      cluster.joinAll();
      replies.forEach(cluster::await);
    }

    List<Integer> items = cluster.await(clients.getFirst().ask("a", add(360)));
    assertThat(items).containsExactlyInAnyOrderElementsOf(times(361, i -> i));
    for (int sender : List.of(0, 1, 2)) {
      assertThat(items.stream().filter(each -> each % 3 == sender).toList()).isSorted();
    }
    assertThat(replies).allMatch(each -> isPrefix(each.resultNow(), items));
  }

  private static boolean isPrefix(List<Integer> part, List<Integer> whole) {
    return whole.subList(0, part.size()).equals(part);
  }

  @Test
  void slowCommandsSucceedUntilTheTimeoutAndTheOthersHaveNoEffect() {
    startWorkers(SETTINGS, false, new Basket());
    var counters = addClient(SETTINGS).stored("slow", new Slow(0));
    Runnable second = () -> cluster.advance(Duration.ofSeconds(1));

    var replies = times(20, _ -> counters.ask("a", second));
    cluster.advance(Duration.ofSeconds(30));

    assertThat(replies.subList(0, 9)).map(cluster::await).isEqualTo(times(9, i -> i + 1));
    assertThat(replies.subList(10, 20))
        .allMatch(each -> each.exceptionNow() instanceof RuntimeFailure.Unavailable);
    assertThat(cluster.await(counters.ask("a", () -> {}))).isEqualTo(11);
  }

  @Test
  void burstIsNotStarvedByAnotherClientsSingleCommands() {
    startWorkers(SETTINGS, false, new Basket());
    var clients = times(2, _ -> addClient(SETTINGS).stored("slow", new Slow(0)));
    Runnable work = () -> cluster.advance(Duration.ofNanos(200_000));

    var replies = times(200, _ -> clients.getFirst().ask("a", work));
    sendUntil(replies.getLast(), clients.getLast());

    assertThat(replies).map(cluster::await).isSorted();
  }

  private static void sendUntil(CompletableFuture<?> end, EntityType<Runnable, Integer> counters) {
    if (!end.isDone()) {
      var _ = counters.ask("a", () -> {}).thenRun(() -> sendUntil(end, counters));
    }
  }

  @Test
  void commandThatBlocksEndsItsBatchAtTheTimeoutWithoutAnEffect() {
    startWorkers(SETTINGS, false, new Basket());
    var counters = addClient(SETTINGS).stored("slow", new Slow(0));
    Runnable minute = () -> cluster.advance(Duration.ofMinutes(1));

    var replies = times(3, i -> counters.ask("a", i == 1 ? minute : () -> {}));
    cluster.advance(Duration.ofSeconds(1));

    assertThat(replies).allMatch(each -> each.exceptionNow() instanceof RuntimeFailure.Unavailable);
    assertThat(cluster.await(counters.ask("a", () -> {}))).isEqualTo(1);
  }
}
