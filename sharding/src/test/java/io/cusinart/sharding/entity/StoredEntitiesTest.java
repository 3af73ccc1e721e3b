package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.TextRegister.Append;
import io.cusinart.sharding.entity.TextRegister.Command;
import io.cusinart.sharding.entity.TextRegister.Read;
import io.cusinart.sharding.entity.TextRegister.SavingQuery;
import io.cusinart.sharding.entity.TextRegister.Throw;
import io.cusinart.sharding.entity.TextRegister.Transform;
import io.cusinart.sharding.entity.TextRegister.Write;
import io.cusinart.sharding.replication.ShardHistory;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests stored entities under faults and misuse, on a simulated cluster. */
@Tag("pure")
final class StoredEntitiesTest {

  private static final ShardSettings SETTINGS =
      ShardSettings.DEFAULT.withSpace(new HashSpace(2, 3));

  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  private final List<Entities> entities = open(cluster);
  private final EntityType<Command, String> registers = declare(entities).getFirst();

  private static List<Entities> open(SimulatedCluster cluster) {
    return cluster.nodes().stream().map(each -> Entities.open(each.services(), SETTINGS)).toList();
  }

  private static List<EntityType<Command, String>> declare(List<Entities> entities) {
    return entities.stream().map(each -> each.stored("register", TextRegister.EMPTY)).toList();
  }

  private String ask(Command command) {
    return cluster.await(registers.ask("a", command));
  }

  @Test
  @Tag("slow")
  void historyIsLinearizableUnderPausesPartitionsAndBrokenConnections() {
    for (long seed = 1; seed <= 6; seed++) {
      var faulty = new SimulatedCluster(3, seed);
      List<EntityType<Command, String>> callers = declare(open(faulty));
      var clock = new AtomicLong();
      var history = new ShardHistory(clock::incrementAndGet);
      faulty.advance(Duration.ofSeconds(5));
      for (int number = 0; number < 600; number++) {
        var _ =
            TextRegister.run(
                history, callers.get(faulty.random().nextInt(3)), "r" + number / 8, number);
        faulty.advance(Duration.ofNanos(faulty.random().nextInt(3_000_000)));
        if (number % 20 == 10) {
          injectFault(faulty);
        }
      }
      faulty.advance(Duration.ofSeconds(25));

      assertThat(history.violations()).as("seed %s: %s", seed, history).isEmpty();
      assertThat(history.completed()).as("seed %s: %s", seed, history).isGreaterThan(500);
    }
  }

  private static void injectFault(SimulatedCluster cluster) {
    int index = cluster.random().nextInt(3);
    SimulatedNode node = cluster.nodes().get(index);
    SimulatedNode next = cluster.nodes().get((index + 1) % 3);
    int kind = cluster.random().nextInt(4);
    switch (kind) {
      case 0 -> node.pause();
      case 1 -> cluster.isolate(node);
      case 2 -> cluster.cutOneWay(node, next);
      default -> cluster.disconnect(node, next);
    }
    cluster.advance(Duration.ofSeconds(3));
    cluster.joinAll();
    if (kind == 0) {
      node.resume();
    }
  }

  @Test
  void commandsOfOneNodeToOneEntityKeepTheirOrder() {
    List<CompletableFuture<String>> replies =
        Stream.of("1", "2", "3").map(each -> registers.ask("a", new Append(each))).toList();

    assertThat(replies).map(cluster::await).containsExactly("1", "12", "123");
  }

  @Test
  void failedCommandsLeaveTheEntityUnchanged() {
    ask(new Write("kept"));

    assertThatThrownBy(() -> ask(new Throw())).hasCauseInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> ask(new SavingQuery())).hasMessageContaining("SavingQuery is a Query");
    assertThatThrownBy(() -> ask(new Write("x".repeat(300_000)))).hasMessageContaining("divide it");
    assertThat(ask(new Read())).isEqualTo("kept");
  }

  @Test
  void commandThatCannotTravelRunsOnItsCaller() {
    ask(new Write("a"));
    ask(new Transform(text -> text + text));

    assertThat(ask(new Read())).isEqualTo("aa");
  }

  @Test
  void typeThatTheLeaderLacksOrDeclaresDifferentlyRunsOnItsCaller() {
    for (int i = 0; i < 3; i++) {
      var own = entities.get(i).stored("own", new TextRegister("from " + i));

      assertThat(cluster.await(own.ask("{a}" + i, new Append("!")))).isEqualTo("from " + i + "!");
      assertThat(cluster.await(own.ask("{a}" + i, new Read()))).isEqualTo("from " + i + "!");
    }
  }

  @Test
  void commandBeyondTheLimitIsRefusedAndClosingEndsTheOpenOnes() {
    List<CompletableFuture<String>> open =
        Stream.generate(() -> registers.ask("a", new Append("x")))
            .limit(EntityClient.MAX_OPEN)
            .toList();

    assertThatThrownBy(() -> ask(new Read())).hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
    entities.getFirst().close();

    assertThat(open).allMatch(each -> each.exceptionNow() instanceof RuntimeFailure.Indeterminate);
    assertThatThrownBy(() -> ask(new Read())).hasMessageContaining("are closed");
  }
}
