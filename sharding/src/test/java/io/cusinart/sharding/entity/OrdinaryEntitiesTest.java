package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.sharding.entity.TextRegister.Append;
import io.cusinart.sharding.entity.TextRegister.Transform;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests stored entities that compare by identity, change objects in place, or do not return. */
@Tag("pure")
final class OrdinaryEntitiesTest {

  private final SimulatedCluster cluster = new SimulatedCluster(1, 1);
  private final Entities entities = Entities.open(cluster.node(1).services());

  @RegisterExtension final LogRecorder log = new LogRecorder(SlowCommands.class.getName());

  record Cart(List<String> items) implements Entity<Cart, String, Boolean> {
    static final Cart EMPTY = new Cart(List.of());

    @Override
    @SuppressWarnings("ReferenceEquality") // The subject of the test.
    public Next<Cart, Boolean> on(String item) {
      return save(new Cart(List.of(item)), this == EMPTY);
    }
  }

  @Test
  void immutableInitialStateIsNotCopied() {
    assertThat(cluster.await(entities.stored("cart", Cart.EMPTY).ask("a", "tea"))).isTrue();
  }

  static final class Stock {
    final AtomicInteger count = new AtomicInteger();
  }

  record Shelf(Stock stock) implements Entity<Shelf, Integer, Integer> {
    @Override
    public Next<Shelf, Integer> on(Integer more) {
      return save(this, stock.count.addAndGet(more));
    }
  }

  @Test
  void threadSafePartOfAStoredStateIsCopiedWithoutTheMigration() {
    var shelves = entities.stored("shelf", new Shelf(new Stock()), state -> state.remove("stock"));

    assertThat(List.of("a", "b")).map(id -> cluster.await(shelves.ask(id, 1))).containsOnly(1);
  }

  @Test
  void commandThatDoesNotReturnIsReportedAndTheWaitingOnesFail() {
    var registers = entities.stored("register", TextRegister.EMPTY);
    var slow =
        new Transform(text -> {
          CompletableFuture<String> waiting = registers.ask("a", new Append("late"));
          cluster.advance(Duration.ofSeconds(11));
          assertThat(waiting).isCompletedExceptionally();
          assertThat(cluster.node(1).healthIssues())
              .map(HealthIssue::text)
              .singleElement()
              .asString()
              .contains("[register/a]", "TextRegister.java:");
          return text + "slow";
        });

    cluster.await(registers.ask("a", slow));

    assertThat(log.lines()).singleElement().asString().contains("[register/a]");
    assertThat(cluster.node(1).healthIssues()).isEmpty();
    assertThat(cluster.await(registers.ask("a", new Append("!")))).isEqualTo("slow!");
  }

  @Test
  void commandsWaitForASlowStartInTheirOrder() {
    var started = new CompletableFuture<Void>();
    var client =
        new EntityClient(
            "t", cluster.node(1).services().scheduler(), Duration.ofSeconds(10), () -> started);
    var sent = new AtomicInteger();
    List<CompletableFuture<Integer>> replies =
        Stream.generate(() ->
                client.ask(
                    "a",
                    EntityRequest.of(
                        () -> CompletableFuture.completedStage(sent.incrementAndGet()))))
            .limit(3)
            .toList();

    cluster.advance(Duration.ofSeconds(30));
    assertThat(sent).hasValue(0);
    started.complete(null);

    assertThat(replies).map(cluster::await).containsExactly(1, 2, 3);
  }

  @Test
  void failureOfAShardNamesTheEntity() {
    var registers =
        Entities.open(cluster.addClient().services()).stored("register", TextRegister.EMPTY);
    cluster.await(registers.ask("a", new Append("1")));
    cluster.node(1).pause();
    var keyed = registers.ask("{a}b", new Append("2"), "key");

    assertThatThrownBy(() -> cluster.await(registers.ask("a", new Append("2"))))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("[register/a]");
    assertThatThrownBy(() -> cluster.await(keyed))
        .hasCauseInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContaining("[register/{a}b]");
  }
}
