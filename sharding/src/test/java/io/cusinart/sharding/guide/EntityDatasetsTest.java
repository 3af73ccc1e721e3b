package io.cusinart.sharding.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityDatasets;
import io.cusinart.sharding.entity.EntityType;
import io.cusinart.sharding.entity.Migration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Datasets of entities on two real nodes, with the code of the guide. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EntityDatasetsTest {

  record Parcel(Instant deadline) implements Entity<Parcel, Instant, Boolean> {
    @Override
    public Next<Parcel, Boolean> on(Instant changed) {
      return save(new Parcel(changed), true);
    }
  }

  record FormerAccount(long balance) implements Entity<FormerAccount, Long, Long> {
    @Override
    public Next<FormerAccount, Long> on(Long amount) {
      return save(new FormerAccount(amount), amount);
    }
  }

  record Account(long cents) implements Entity<Account, Long, Long> {
    @Override
    public Next<Account, Long> on(Long amount) {
      return save(new Account(amount), amount);
    }
  }

  private final LocalCluster cluster = Cusinart.local(2);
  private final ExecutionEngine engine = cluster.engine();
  private final Entities entities = cluster.service(Entities.class);

  @BeforeAll
  void awaitShards() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(() -> entities.admin().count().isEmpty());
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @Test
  void guideFindsAllOverdueParcels() {
    Instant now = Instant.parse("2027-01-01T00:00:00Z");
    var parcels = entities.stored("parcel", new Parcel(Instant.MAX));
    IntStream.range(0, 200)
        .mapToObj(i -> parcels.ask("p" + i, now.plusSeconds(i - 100), "key-" + i))
        .toList()
        .forEach(CompletableFuture::join);
    parcels.delete("p0").join();

    // tag::overdue
    var states = EntityDatasets.states(engine, parcels, Parcel.class);
    var late = states.filter(each -> each.getValue().deadline().isBefore(now));
    List<String> overdue = late.map(Map.Entry::getKey).toList();
    // end::overdue

    assertThat(overdue)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(1, 100).mapToObj(i -> "p" + i).toList());
    assertThat(states.count()).isEqualTo(199);
  }

  @Test
  void workersApplyTheMigrationOfTheDeclaration() {
    entities.stored("account", new FormerAccount(0)).ask("ada", 7L).join();
    var migration =
        Migration.rename("balance", "amount")
            .andThen(state -> state.put("cents", state.remove("amount")));

    var accounts = entities.stored("account", new Account(0), migration);

    assertThat(EntityDatasets.states(engine, accounts, Account.class).toList())
        .containsExactly(Map.entry("ada", new Account(7)));
  }

  @Test
  void unreadableStateFailsTheReadingWithItsId() {
    entities.stored("mixed", new Account(0)).ask("bob", 7L).join();

    var broken = entities.stored("mixed", new Account(0), state -> state.put("cents", List.of()));

    assertThatThrownBy(() -> EntityDatasets.states(engine, broken, Account.class).count())
        .hasMessageContaining("the state of [mixed/bob] cannot be read");
  }

  @Test
  void otherClassAndEntitiesThatAreNotStoredAreRefused() {
    var accounts = entities.stored("unused", new Account(0));
    EntityType<Long, Long> inMemory = entities.inMemory("volatile", new Account(0));

    assertThat(EntityDatasets.states(engine, accounts, Account.class).count()).isZero();
    assertThatThrownBy(() -> EntityDatasets.states(engine, accounts, FormerAccount.class))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("which is no");
    assertThatThrownBy(() -> EntityDatasets.states(engine, inMemory, Account.class))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("needs stored entities");
  }
}
