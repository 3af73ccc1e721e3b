package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.state.LwwRegister;
import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.dataflow.Dataset;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityType;
import io.cusinart.sharding.replication.RaftShards;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Changes a list, an array and a plain class in place, wherever the runtime takes or hands out an
 * object. There is one worker, so that no network copies anything for it.
 */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ChangesInPlaceTest {

  private static final String FAILURE = "fails after its change";
  private static final ShardSettings SHARDS =
      ShardSettings.DEFAULT.withSpace(new HashSpace(1, 1)).withTimeout(Duration.ofMinutes(1));

  /** A mutable sum. As an entity, it adds another tally to itself and empties that one. */
  sealed interface Tally extends Entity<Tally, Tally, Integer> {

    void change(int amount);

    int total();

    /** Throws after the change if the amount is negative. */
    default Tally add(int amount) {
      change(amount);
      if (amount < 0) {
        throw new IllegalArgumentException(FAILURE);
      }
      return this;
    }

    @Override
    default Next<Tally, Integer> on(Tally other) {
      int amount = other.total();
      other.change(-amount);
      return amount == 0 ? Next.delete(total()) : save(add(amount), total());
    }
  }

  record InList(List<Integer> amounts) implements Tally {
    @Override
    public void change(int amount) {
      amounts.add(amount);
    }

    @Override
    public int total() {
      return amounts.stream().mapToInt(each -> each).sum();
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // The subject of the test.
  record InArray(int[] sum) implements Tally {
    @Override
    public void change(int amount) {
      sum[0] += amount;
    }

    @Override
    public int total() {
      return sum[0];
    }
  }

  static final class InField implements Tally {
    int sum;

    @Override
    public void change(int amount) {
      sum += amount;
    }

    @Override
    public int total() {
      return sum;
    }
  }

  enum Kind {
    LIST,
    ARRAY,
    CLASS;

    Tally of(int amount) {
      Tally tally =
          switch (this) {
            case LIST -> new InList(new ArrayList<>());
            case ARRAY -> new InArray(new int[1]);
            case CLASS -> new InField();
          };
      tally.change(amount);
      return tally;
    }
  }

  enum Place {
    ENTITY_ON_LEADER,
    ENTITY_ON_CALLER,
    ENTITY_IN_MEMORY,
    STATE_MACHINE,
    REGISTER_ON_WORKER,
    REGISTER_ON_CLIENT,
    MAP_ON_WORKER,
    MAP_ON_CLIENT,
    AGGREGATIONS,
    TASK_ON_SUBMITTER,
    JOB_ON_SUBMITTER
  }

  private final LocalCluster cluster = LocalCluster.start(1, settings());
  private final Cusinart worker = cluster.nodes().getFirst();
  private final Cusinart client =
      Cusinart.connect(settings().withSeeds(List.of(worker.self().address())));

  private static NodeSettings settings() {
    var allow = Map.of("cusinart.serialization.allow", List.of(InField.class.getName()));
    return NodeSettings.from(ConfigFactory.parseMap(allow).withFallback(ConfigFactory.load()))
        .withPort(0);
  }

  @AfterAll
  void stopNodes() {
    client.close();
    cluster.close();
  }

  static Stream<Arguments> cases() {
    return Arrays.stream(Place.values())
        .flatMap(place -> Arrays.stream(Kind.values()).map(kind -> Arguments.of(place, kind)));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void changeReachesNoOtherHolderOfTheValue(Place place, Kind kind) {
    String name = (place + "-" + kind).toLowerCase(Locale.ROOT).replace('_', '-');
    Entities entities = Entities.open(worker.services(), SHARDS);
    Tally initial = kind.of(100);
    switch (place) {
      case ENTITY_ON_LEADER -> checkEntities(entities.stored(name, initial), initial, kind);
      case ENTITY_ON_CALLER ->
          checkEntities(
              Entities.open(client.services(), SHARDS).stored(name, initial), initial, kind);
      case ENTITY_IN_MEMORY -> checkEntities(entities.inMemory(name, initial), initial, kind);
      case STATE_MACHINE -> checkStateMachine(name, kind);
      case REGISTER_ON_WORKER -> checkRegister(stateOf(worker).lwwRegister(name), initial);
      case REGISTER_ON_CLIENT -> checkRegister(stateOf(client).lwwRegister(name), initial);
      case MAP_ON_WORKER -> checkMap(stateOf(worker).orMap(name), initial);
      case MAP_ON_CLIENT -> checkMap(stateOf(client).orMap(name), initial);
      case AGGREGATIONS -> checkAggregations(worker.engine(), kind.of(0), kind.of(1));
      case TASK_ON_SUBMITTER -> checkTasks(worker.engine(), initial);
      case JOB_ON_SUBMITTER -> checkJobs(worker.engine(), initial);
    }
  }

  private static StateManager stateOf(Cusinart node) {
    return node.services().service(StateManager.class);
  }

  private static void assertFails(CompletionStage<?> call) {
    assertThatThrownBy(() -> Stages.join(call)).hasMessageContaining(FAILURE);
  }

  private static void checkEntities(EntityType<Tally, Integer> tallies, Tally initial, Kind kind) {
    assertThat(tallies.ask("a", kind.of(1)).join()).isEqualTo(101);
    assertFails(tallies.ask("a", kind.of(-10)));
    assertFails(tallies.ask("b", kind.of(-20)));
    assertThat(initial.add(1_000).total()).isEqualTo(1_100);
    assertThat(tallies.ask("b", kind.of(2)).join()).isEqualTo(102);
    assertThat(tallies.ask("a", kind.of(0)).join()).as("the deleted total").isEqualTo(101);

    Tally reused = kind.of(0);
    var replies = Stream.generate(() -> tallies.ask("a", reused.add(1))).limit(4).toList();
    assertThat(replies).map(CompletableFuture::join).containsExactly(101, 103, 106, 110);
    assertThat(reused.total()).isEqualTo(4);
  }

  /** Adds the only byte of each command to a tally, and replies with one array of its own. */
  private static final class Adder implements ReplicatedStateMachine {
    private final byte[] total = new byte[1];
    private final Tally tally;

    Adder(Tally tally) {
      this.tally = tally;
    }

    @Override
    public byte[] apply(byte[] command, long timeMillis) {
      total[0] = (byte) tally.add(command[0]).total();
      return total;
    }

    @Override
    public byte[] query(byte[] query, long timeMillis) {
      if (query[0]++ < 0) {
        throw new IllegalArgumentException(FAILURE);
      }
      return total;
    }

    @Override
    public Snapshot snapshot() {
      byte[] copy = total.clone();
      return target -> target.write(copy);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      total[0] = (byte) snapshot.read();
      tally.change(total[0] - tally.total());
    }
  }

  private void checkStateMachine(String name, Kind kind) {
    try (var shards =
        RaftShards.open(worker.services(), name, SHARDS, () -> new Adder(kind.of(0)))) {
      byte[] buffer = {1};
      CompletionStage<byte[]> sent = shards.execute(0, buffer);
      buffer[0] = 2;
      byte[] first = Stages.join(sent);
      Stages.join(shards.execute(0, buffer))[0] = 50;
      Stages.join(shards.query(0, buffer))[0] = 60;
      buffer[0] = -1;
      assertFails(shards.query(0, buffer));

      assertThat(buffer).containsExactly(-1);
      assertThat(first).containsExactly(1);
      assertThat(Stages.join(shards.query(0, new byte[1]))).containsExactly(3);
    }
  }

  private static void checkRegister(LwwRegister<Tally> register, Tally value) {
    CompletionStage<Void> written = register.set(value);
    value.change(1_000);
    Stages.join(written);
    register.blocking().get().orElseThrow().change(2_000);
    assertThatThrownBy(() -> register.blocking().update(old -> old.map(each -> each.add(-10))))
        .hasMessageContaining(FAILURE);
    register.blocking().update(old -> old.map(each -> each.add(1))).orElseThrow().change(4_000);

    assertThat(register.blocking().get().map(Tally::total)).contains(101);
  }

  private static void checkMap(ORMap<String, Tally> map, Tally value) {
    CompletionStage<Void> written = map.put("a", value);
    value.change(1_000);
    Stages.join(written);
    map.blocking().get("a").orElseThrow().change(2_000);
    addToAll(map.blocking().get(), 4_000);
    assertThatThrownBy(() -> map.blocking().update(old -> addToAll(old, -10)))
        .hasMessageContaining(FAILURE);
    addToAll(map.blocking().update(old -> addToAll(old, 1)), 8_000);

    assertThat(map.blocking().get("a").map(Tally::total)).contains(101);
  }

  private static Map<String, Tally> addToAll(Map<String, Tally> tallies, int amount) {
    tallies.values().forEach(each -> each.add(amount));
    return tallies;
  }

  private static Tally merge(Tally into, Tally other) {
    return into.add(other.total());
  }

  private static void checkAggregations(ExecutionEngine engine, Tally zero, Tally one) {
    try (Dataset<Tally> ones = Dataset.of(engine, Collections.nCopies(24, one), 8).cache()) {
      assertThatThrownBy(() -> ones.reduce((sum, _) -> sum.add(-10))).hasMessageContaining(FAILURE);
      assertThat(ones.reduce(ChangesInPlaceTest::merge).map(Tally::total)).contains(24);
      Tally sum =
          ones.aggregate(
              part -> part.reduce(zero, ChangesInPlaceTest::merge), ChangesInPlaceTest::merge);
      assertThat(sum.total()).isEqualTo(24);
    }
    var byKey =
        Dataset.of(engine, IntStream.range(0, 24).boxed().toList(), 2)
            .reduceByKey(each -> each % 3, _ -> one, ChangesInPlaceTest::merge);

    assertThat(byKey.toList()).map(each -> each.getValue().total()).containsExactly(8, 8, 8);
    assertThat(List.of(zero, one)).map(Tally::total).containsExactly(0, 1);
  }

  private static void checkTasks(ExecutionEngine engine, Tally value) {
    DistributedComputation<Integer, Tally> captures = (amount, _) -> value.add(amount);
    assertFails(engine.execute(captures, -10));
    assertFails(engine.execute((Tally input, TaskContext _) -> input.add(-20), value));
    engine.submit(captures, 1).join().change(2_000);
    TaskHandle<Tally> second = engine.submit(captures, 2);
    TaskHandle<Tally> parent =
        engine.submit(
            (Tally input, TaskContext task) -> {
              task.engine().submit((Tally own, TaskContext _) -> own.add(4_000), input).join();
              return input.add(3);
            },
            value);
    value.change(1_000);

    assertThat(List.of(value, second.join(), parent.join()))
        .map(Tally::total)
        .containsExactly(1_100, 102, 103);
  }

  private static void checkJobs(ExecutionEngine engine, Tally value) {
    List<Tally> same = Collections.nCopies(200, value);
    assertThatThrownBy(() -> engine.mapAll((Tally input, TaskContext _) -> input.add(-10), same))
        .hasMessageContaining(FAILURE);
    assertThat(engine.mapAll((Tally input, TaskContext _) -> input.add(1), same))
        .map(each -> each.add(1).total())
        .containsOnly(102);

    Iterable<Tally> reused = () -> same.stream().map(each -> each.add(1)).iterator();
    assertThat(engine.mapAll((Tally input, TaskContext _) -> input.total(), reused))
        .isEqualTo(IntStream.rangeClosed(101, 300).boxed().toList());
  }
}
