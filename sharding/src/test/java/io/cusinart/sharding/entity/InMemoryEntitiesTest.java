package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.EntityActor.Ask;
import io.cusinart.sharding.entity.TextRegister.Append;
import io.cusinart.sharding.entity.TextRegister.Command;
import io.cusinart.sharding.entity.TextRegister.Read;
import io.cusinart.sharding.entity.TextRegister.SavingQuery;
import io.cusinart.sharding.entity.TextRegister.Throw;
import io.cusinart.sharding.entity.TextRegister.Transform;
import io.cusinart.sharding.entity.TextRegister.Write;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Props;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests in-memory entities on two real nodes. */
@Tag("cluster")
@Timeout(120)
final class InMemoryEntitiesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  private static List<Entities> entities = List.of();

  @RegisterExtension final LogRecorder log = new LogRecorder(InMemoryTypes.class.getName());

  @BeforeAll
  static void startCluster() {
    cluster = Cusinart.local(2);
    ShardSettings settings = ShardSettings.DEFAULT.withTimeout(TIMEOUT);
    entities =
        cluster.nodes().stream().map(each -> Entities.open(each.services(), settings)).toList();
    // Waits for the table, so that no shard begins elsewhere and moves during a test.
    entities.forEach(each -> each.stored("stored", TextRegister.EMPTY).ask("a", new Read()).join());
    entities.forEach(each -> each.inMemory("text régister", TextRegister.EMPTY));
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static String ask(int node, String id, Command command) {
    return Stages.join(
        entities.get(node).inMemory("text régister", TextRegister.EMPTY).ask(id, command));
  }

  @Test
  void entityIsTheSameFromAllNodesWhateverItsId() {
    for (String id : List.of("", "a", "$a/b-c d", "日本")) {
      assertThat(ask(0, id, new Append("1"))).isEqualTo("1");
      assertThat(ask(1, id, new Append("2"))).isEqualTo("12");
    }
  }

  @Test
  void thinClientReachesTheSameEntitiesThroughAWorker() {
    try (Cusinart client = Cusinart.connect(cluster.nodes().getFirst().self().address());
        Entities opened =
            Entities.open(client.services(), ShardSettings.DEFAULT.withTimeout(TIMEOUT))) {
      var registers = opened.inMemory("text régister", TextRegister.EMPTY);
      assertThat(ActorAccess.of(client.services()).hasActors()).isFalse();

      for (String id : List.of("thin-1", "thin-2", "thin-3", "日本 thin")) {
        ask(0, id, new Append("w"));
        var _ = registers.ask(id, new Append("1"));
        assertThat(registers.ask(id, new Append("2")).join()).isEqualTo("w12");
        assertThat(ask(1, id, new Read())).isEqualTo("w12");
      }
      assertThatThrownBy(() -> Stages.join(registers.ask("thin-1", new Throw())))
          .isInstanceOf(RuntimeFailure.ComputationFailed.class)
          .hasMessageContaining("made to throw");
    }
  }

  @Test
  void burstKeepsItsOrderAndFailsOnlyTheCommandsThatThrow() {
    try (Cusinart client = Cusinart.connect(cluster.nodes().getFirst().self().address());
        Entities thin =
            Entities.open(client.services(), ShardSettings.DEFAULT.withTimeout(TIMEOUT))) {
      // Together, the commands and the replies are far larger than a frame.
      String large = "x".repeat(40_000);
      for (Entities each : List.of(entities.getFirst(), entities.getLast(), thin)) {
        var registers = each.inMemory("text régister", TextRegister.EMPTY);
        var replies = new ArrayList<CompletableFuture<String>>();
        var expected = new ArrayList<String>();
        for (int i = 0; i < 30; i++) {
          String text = (i < 10 ? large : "") + i;
          var _ = registers.ask("burst", new Write(text));
          replies.add(registers.ask("burst", new Throw()).exceptionally(_ -> "thrown"));
          replies.add(registers.ask("burst", new Append("!")));
          expected.addAll(List.of("thrown", text + "!"));
        }

        assertThat(replies).map(Stages::join).isEqualTo(expected);
      }
    }
  }

  @Test
  void failedCommandsLeaveTheEntityUnchanged() {
    String text = "x".repeat(100_000);
    ask(0, "failing", new Write(text));

    for (int node : List.of(0, 1)) {
      assertThatThrownBy(() -> ask(node, "failing", new Throw()))
          .isInstanceOf(RuntimeFailure.ComputationFailed.class)
          .hasMessageContaining("made to throw");
      assertThatThrownBy(() -> ask(node, "failing", new Transform(_ -> "")))
          .isInstanceOf(RuntimeFailure.Invalid.class);
      assertThatThrownBy(() -> ask(node, "failing", new SavingQuery()))
          .isInstanceOf(RuntimeFailure.Invalid.class);
      assertThatThrownBy(() -> ask(node, "failing", new Append(text)))
          .hasMessageContaining("a reply of");
      assertThatThrownBy(() -> ask(node, "failing", new Write(text + text)))
          .hasMessageContaining("a command of");
      assertThat(ask(node, "failing", new Read())).isEqualTo(text);
    }
  }

  record Cart(List<String> items) implements Entity<Cart, String, List<String>> {
    static final Cart EMPTY = new Cart(new ArrayList<>());

    @Override
    public Next<Cart, List<String>> on(String item) {
      items.add(item);
      return item.equals("pay") ? save(EMPTY, items) : reply(items);
    }
  }

  @Test
  void entityThatSavesTheDeclaredStateGetsACopyAndKeepsChangesWithoutASave() {
    var carts =
        entities.stream().map(each -> each.inMemory("cart", Cart.EMPTY)).toList().getFirst();

    List.of("pay", "tea").forEach(item -> carts.ask("a", item).join());

    assertThat(carts.ask("a", "rice").join()).containsExactly("tea", "rice");
    assertThat(Cart.EMPTY.items()).isEmpty();
  }

  @Test
  void idleEntityBeginsAgainWithTheInitialState() {
    var sessions =
        entities.stream()
            .map(each -> each.inMemory("session", TextRegister.EMPTY, Duration.ofMillis(100)))
            .toList()
            .getFirst();

    assertThat(sessions.ask("a", new Append("1")).join()).isEqualTo("1");
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> sessions.ask("a", new Read()).join().isEmpty());
  }

  @Test
  void repeatedAndLateCopiesOfACommandAreNotApplied() {
    KernelServices node = cluster.nodes().getFirst().services();
    var system = ActorAccess.of(node).actors();
    var definition =
        new EntityDefinition<>(
            "copies", TextRegister.EMPTY, Migration.NONE, node, new SlowCommands(node.scheduler()));
    var entity =
        new EntityRegion(
            system,
            system.systemActorOf(
                EntityActor.create(definition, new NodeId("a")), "copies", Props.empty()));

    var answers =
        Stream.of(1, 1, 2, 1, 3)
            .map(number ->
                entity.ask(
                    replyTo ->
                        new Ask(
                            0,
                            "a",
                            7,
                            number,
                            node.objects().encode(new Append("" + number)),
                            List.of(),
                            replyTo),
                    TIMEOUT))
            .toList();

    assertThat(node.objects().decode(Stages.join(answers.get(1)).reply())).isEqualTo("1");
    assertThat(node.objects().decode(Stages.join(answers.get(4)).reply())).isEqualTo("123");
  }

  @Test
  void batchRunsOnceAndReportsTheCommandsThatHaveRun() {
    KernelServices node = cluster.nodes().getFirst().services();
    var system = ActorAccess.of(node).actors();
    var definition =
        new EntityDefinition<>(
            "batch",
            TextRegister.EMPTY,
            Migration.NONE,
            new SimulatedCluster(1, 1).node(1).services(),
            new SlowCommands(node.scheduler()));
    var entity =
        new EntityRegion(
            system,
            system.systemActorOf(
                EntityActor.create(definition, new NodeId("a")), "batch", Props.empty()));
    byte[] append = definition.objects().encode(new Append("x"));
    var batch = new InMemoryCommand(0, "a", 7, 1, append, List.of(append, append));

    for (int copy = 0; copy < 2; copy++) {
      assertThat(Stages.join(entity.send(batch, copy, TIMEOUT)).outcomes())
          .map(each -> definition.objects().decode(each.reply()))
          .isEqualTo(List.of("x", "xx", "xxx"));
    }
  }

  @Test
  void nodeWithOtherCodeForATypeWarns() {
    entities.getFirst().inMemory("edited", TextRegister.EMPTY);
    entities.getLast().inMemory("edited", new EntityLifecycleTest.Note(""));

    await().atMost(TIMEOUT).until(() -> !log.lines().isEmpty());
    assertThat(log.lines()).allMatch(line -> line.contains("[edited] run other code on worker"));
  }

  @Test
  void wrongDeclarationsAndIdsAreRefused() {
    Entities first = entities.getFirst();

    assertThatThrownBy(() -> first.inMemory("a/b", TextRegister.EMPTY))
        .hasMessageContaining("without /");
    assertThatThrownBy(() -> first.inMemory("a", TextRegister.EMPTY, Duration.ZERO))
        .hasMessageContaining("100 ms");
    assertThatThrownBy(() -> first.inMemory("text régister", new TextRegister("other")))
        .hasMessageContaining("another initial state");
    assertThatThrownBy(() -> ask(0, "x".repeat(1_025), new Read())).hasMessageContaining("shorter");
  }

  @Test
  void typeThatOnlyTheYoungestWorkerDeclaresRunsThere() {
    var notes = entities.getLast().inMemory("note", new EntityLifecycleTest.Note(""));

    for (String id : List.of("a", "b", "c", "d", "e", "f")) {
      assertThat(notes.ask(id, "x").join()).isEqualTo("x");
      assertThat(notes.ask(id, "context").join()).startsWith(id);
      notes.ask(id, "delete").join();
      assertThat(notes.ask(id, "").join()).isEmpty();
    }
  }

  record Shop(List<String> articles) implements Entity<Shop, String, Integer> {
    @Override
    public Next<Shop, Integer> on(String visitor) {
      return save(new Shop(articles), articles.size());
    }
  }

  @Test
  void onlyALargeInitialStateThatIsCopiedCausesAWarning() {
    List<String> articles = Collections.nCopies(5_000, "tea");

    entities.getFirst().inMemory("small", new Shop(new ArrayList<>(articles.subList(0, 900))));
    entities.getFirst().inMemory("immutable", new Shop(List.copyOf(articles)));
    entities.getFirst().inMemory("copied", new Shop(new ArrayList<>(articles)));

    assertThat(log.lines())
        .filteredOn(line -> line.contains("initial state"))
        .singleElement()
        .asString()
        .contains("[copied]", "5001 values", "Map.copyOf");
  }

  @Test
  void immutablePartIsReadOnceForAllCommandsAndEntities() {
    var reads = new AtomicInteger();
    var articles =
        new AbstractList<String>() {
          @Override
          public String get(int index) {
            reads.incrementAndGet();
            return "tea";
          }

          @Override
          public int size() {
            return 500;
          }
        };
    var shops =
        entities.getFirst().inMemory("shop", new Shop(Collections.unmodifiableList(articles)));
    shops.ask("a", "ada").join();
    reads.set(0);

    assertThat(List.of("a", "a", "b")).map(id -> shops.ask(id, "bo").join()).containsOnly(500);

    assertThat(reads).hasValue(0);
  }
}
