package io.cusinart.sharding.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.ContextualEntity;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityContext;
import io.cusinart.sharding.entity.EntityType;
import io.cusinart.sharding.entity.Migration;
import io.cusinart.testkit.services.SimulatedCluster;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The code of the guide to entities; its regions stand there word for word. */
@Tag("cluster")
final class EntityGuideTest {

  /** A bank account: its state, and what it does with a command. */
  record Account(long cents) implements Entity<Account, Account.Command, Account.Reply> {

    sealed interface Command {}

    record Deposit(long cents) implements Command {}

    record Withdraw(long cents) implements Command {}

    sealed interface Reply {}

    record Balance(long cents) implements Reply {}

    record InsufficientFunds(long missing) implements Reply {}

    @Override
    public Next<Account, Reply> on(Command command) {
      return switch (command) {
        case Deposit(long more) -> save(new Account(cents + more), new Balance(cents + more));
        case Withdraw(long less) when less > cents -> reply(new InsufficientFunds(less - cents));
        case Withdraw(long less) -> save(new Account(cents - less), new Balance(cents - less));
      };
    }
  }

  private static EntityType<Account.Command, Account.Reply> open(KernelServices node) {
    Entities entities = Entities.open(node);
    var accounts = entities.stored("account", new Account(0));
    return accounts;
  }

  @Test
  void accountIsTheSameFromAllNodes() {
    var cluster = new SimulatedCluster(3, 1);
    var accounts = cluster.nodes().stream().map(each -> open(each.services())).toList();
    var _ = cluster.await(accounts.get(0).ask("alice", new Account.Deposit(700)));
    EntityType<Account.Command, Account.Reply> other = accounts.get(1);

    CompletionStage<Account.Reply> reply = other.ask("alice", new Account.Withdraw(500));

    assertThat(cluster.await(reply)).isEqualTo(new Account.Balance(200));
  }

  // tag::context
  /** A seat that is held for ten minutes. */
  sealed interface Seat extends ContextualEntity<Seat, Seat.Action, String> {

    enum Action {
      HOLD,
      RELEASE
    }

    record Free() implements Seat {}

    record Held(Instant until) implements Seat {}

    @Override
    default Next<Seat, String> on(Action action, EntityContext context) {
      if (action == Action.RELEASE) {
        return Next.delete("released");
      }
      return this instanceof Held(Instant until) && until.isAfter(context.time())
          ? reply(context.id() + " is taken")
          : save(new Held(context.time().plus(Duration.ofMinutes(10))), "held");
    }
  }

  // end::context

  @Test
  void seatIsTakenUntilItIsReleased() {
    var cluster = new SimulatedCluster(1, 1);
    var seats = Entities.open(cluster.node(1).services()).stored("seat", new Seat.Free());

    assertThat(Stream.of(Seat.Action.HOLD, Seat.Action.HOLD, Seat.Action.RELEASE, Seat.Action.HOLD))
        .map(each -> cluster.await(seats.ask("7A", each)))
        .containsExactly("held", "7A is taken", "released", "held");
  }

  record FormerAccount(long balance, String currency) implements Entity<FormerAccount, Long, Long> {

    @Override
    public Next<FormerAccount, Long> on(Long amount) {
      return save(new FormerAccount(amount, currency), amount);
    }
  }

  @Test
  void migratedAccountTakesARepeatedDepositOnce() {
    var cluster = new SimulatedCluster(1, 1);
    var entities = Entities.open(cluster.node(1).services());
    cluster.await(entities.stored("account", new FormerAccount(0, "EUR")).ask("alice", 7L));
    // tag::migration
    var migration = Migration.rename("balance", "cents").andThen(state -> state.remove("currency"));
    var accounts = entities.stored("account", new Account(0), migration);
    // end::migration

    for (int i = 0; i < 2; i++) {
      // tag::key
      var reply = accounts.ask("alice", new Account.Deposit(500), "payment-4711");
      // end::key
      assertThat(cluster.await(reply)).isEqualTo(new Account.Balance(507));
    }
  }

  record Contract(Instant opened) implements Entity<Contract, Instant, Instant> {

    @Override
    public Next<Contract, Instant> on(Instant ignored) {
      return save(this, opened);
    }
  }

  record FormerContract(Date opened) implements Entity<FormerContract, Date, Date> {

    @Override
    public Next<FormerContract, Date> on(Date date) {
      return save(new FormerContract(date), date);
    }
  }

  @Test
  void migratedDateKeepsItsTime() {
    var cluster = new SimulatedCluster(1, 1);
    var entities = Entities.open(cluster.node(1).services());
    Instant opened = Instant.parse("2027-01-01T00:00:00Z");
    var former = entities.stored("contract", new FormerContract(Date.from(Instant.EPOCH)));
    cluster.await(former.ask("alice", Date.from(opened)));
    // tag::retype
    Migration dateToInstant =
        state -> {
          if (state.get("opened") instanceof Number millis && !(millis instanceof BigDecimal)) {
            state.put("opened", Instant.ofEpochMilli(millis.longValue()));
          }
        };
    // end::retype
    var contracts = entities.stored("contract", new Contract(Instant.EPOCH), dateToInstant);

    for (int i = 0; i < 2; i++) {
      assertThat(cluster.await(contracts.ask("alice", Instant.EPOCH))).isEqualTo(opened);
    }
  }

  // tag::memory
  /** The requests of one user since a minute of silence. */
  record Burst(int requests) implements Entity<Burst, Integer, Boolean> {

    @Override
    public Next<Burst, Boolean> on(Integer more) {
      return requests + more > 100 ? reply(false) : save(new Burst(requests + more), true);
    }
  }

  // end::memory

  // tag::plugin
  /** Declares the entities of the application on each worker. */
  public static final class Bank implements NodePlugin {

    @Override
    public void start(KernelServices node) {
      Entities.open(node).stored("account", new Account(0));
    }
  }

  // end::plugin

  @Test
  void clientUsesTheEntitiesThatAPluginHasDeclared() {
    var cluster = new SimulatedCluster(3, 1);
    cluster.nodes().forEach(each -> new Bank().start(each.services()));
    var accounts = open(cluster.addClient().services());

    assertThat(cluster.await(accounts.ask("bob", new Account.Deposit(7))))
        .isEqualTo(new Account.Balance(7));
  }

  @Test
  void burstBeyondTheLimitIsRefused() {
    try (var cluster = Cusinart.local(1);
        var entities =
            Entities.open(
                cluster.nodes().getFirst().services(),
                ShardSettings.DEFAULT.withTimeout(Duration.ofMinutes(1)))) {
      // tag::idle
      var bursts = entities.inMemory("burst", new Burst(0), Duration.ofMinutes(1));
      boolean allowed = bursts.ask("alice", 60).join();
      // end::idle

      assertThat(allowed).isTrue();
      assertThat(bursts.ask("alice", 60).join()).isFalse();
    }
  }
}
