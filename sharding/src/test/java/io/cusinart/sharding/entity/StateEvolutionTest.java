package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.testkit.services.SimulatedCluster;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests stored states that several versions of an application read and write. */
@SuppressWarnings("SameNameButDifferent") // A variant is stored by its simple name.
final class StateEvolutionTest {

  enum Level {
    GOLD
  }

  enum Tier {
    PREMIUM
  }

  record Old(long cents, double rate, Level level) implements Holder<Old> {}

  record Widened(BigDecimal cents) implements Holder<Widened> {}

  record Renamed(long balance) implements Holder<Renamed> {}

  record Rounded(long rate) implements Holder<Rounded> {}

  record Shortened(byte cents) implements Holder<Shortened> {}

  record Relabelled(Tier level) implements Holder<Relabelled> {}

  record Tagged(long cents, double rate, Level level, List<String> tags) implements Holder<Tagged> {
    Tagged {
      tags = List.copyOf(tags);
    }
  }

  @JsonPropertyOrder
  record CustomRemoved(long cents) implements Holder<CustomRemoved> {}

  @JsonPropertyOrder
  record CustomRenamed(long balance) implements Holder<CustomRenamed> {}

  record LineV1(int count) {}

  record LineV2(int count, boolean gift) {}

  record CartV1(Map<String, LineV1> named, List<LineV1> lines) implements Holder<CartV1> {}

  record CartV2(Map<String, LineV2> named, List<LineV2> lines, boolean frozen)
      implements Holder<CartV2> {}

  sealed interface Door extends Holder<Door> {}

  record Closed() implements Door {}

  record Locked() implements Door {}

  record Open(Object by) implements Door {}

  record Timed<T>(T at) {}

  record Started(List<Timed<Instant>> steps, long retries) implements Holder<Started> {}

  record Lasted(List<Timed<Duration>> steps, long retries) implements Holder<Lasted> {}

  record Untimed(long retries) implements Holder<Untimed> {}

  record Dated(Date cents) implements Holder<Dated> {}

  record Opened(Date since) implements Holder<Opened> {}

  interface Before {
    record Address(String street) {}

    sealed interface Payment {}

    record Pending(int id) implements Payment {}

    record Paid(int id) implements Payment {}

    record Receipt(int id) {}

    record Customer(
        Address home,
        Address work,
        List<Address> former,
        List<Payment> payments,
        List<Payment> done,
        List<Receipt> receipts)
        implements Holder<Customer> {

      Customer at(Address newHome, Address newWork, List<Address> newFormer) {
        return new Customer(newHome, newWork, newFormer, payments, done, receipts);
      }

      Customer settled(List<Payment> newDone, List<Receipt> newReceipts) {
        return new Customer(home, work, former, List.of(), newDone, newReceipts);
      }
    }
  }

  interface After {
    record Address(String street, String zip) {}

    sealed interface Payment {}

    record Pending(int id, String voucher) implements Payment {}

    record Customer(
        Address home,
        Address work,
        List<Address> former,
        List<Payment> payments,
        List<Payment> done,
        List<Object> receipts)
        implements Holder<Customer> {}
  }

  private static final Old OLD = new Old(200, 2.75, Level.GOLD);
  private static final CartV1 EMPTY = new CartV1(Map.of(), List.of());
  private static final CartV2 GIFTS =
      new CartV2(Map.of("tea", new LineV2(1, true)), List.of(new LineV2(2, true)), true);

  private final SimulatedCluster cluster = new SimulatedCluster(1, 1);
  private final Entities entities =
      Entities.open(
          cluster.node(1).services(), ShardSettings.DEFAULT.withSpace(new HashSpace(1, 1)));

  private <S extends Holder<S>> String ask(S initial, Object command) {
    return cluster.await(entities.stored("t", initial).ask("ada", command));
  }

  private <S extends Holder<S>> void change(S initial, UnaryOperator<S> change) {
    ask(initial, change);
  }

  private <S extends Holder<S>> void assertNeedsMigration(
      S expected, String report, Migration migration) {
    assertThatThrownBy(() -> ask(expected, expected))
        .hasCauseInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("[t/ada]", report);
    assertThat(cluster.await(entities.stored("t", expected, migration).ask("ada", Holder.SHOW)))
        .isEqualTo(expected.toString());
  }

  @Test
  void incompatibleChangesAreReportedUntilTheyAreMigrated() {
    ask(OLD, OLD);

    assertNeedsMigration(
        new Renamed(200), "[balance] is not stored", Migration.rename("cents", "balance"));
    assertNeedsMigration(
        new Rounded(3), "Rounded.rate: the value 2.75", state -> state.put("rate", 3));
    assertNeedsMigration(
        new Shortened((byte) 2), "Shortened.cents: the value 200", state -> state.put("cents", 2));
    assertNeedsMigration(
        new Relabelled(Tier.PREMIUM),
        "Relabelled.level: the value GOLD",
        state -> state.replace("level", "GOLD", Tier.PREMIUM));
    assertNeedsMigration(
        new Tagged(200, 2.75, Level.GOLD, List.of()),
        "[tags], and the constructor failed: java.lang.NullPointer",
        state -> state.putIfAbsent("tags", List.of()));
    assertThat(ask(OLD, Holder.SHOW)).isEqualTo(OLD.toString());
  }

  @Test
  @SuppressWarnings("JavaUtilDate") // States may contain dates.
  void typesThatAreStoredAlikeNeedAMigration() {
    ask(OLD, OLD);

    assertNeedsMigration(
        new Dated(new Date(200)),
        "Dated.cents: a stored number does not fit the type Date",
        state -> state.put("cents", new Date(200)));
    var renamed = entities.stored("t", new Opened(new Date(0)), Migration.rename("cents", "since"));
    assertThatThrownBy(() -> cluster.await(renamed.ask("ada", Holder.SHOW)))
        .hasMessageContaining("Opened.since: a stored number");
  }

  @Test
  void storedTypesSurviveAVersionThatLacksTheComponentAndAMigrationOfAnother() {
    var started = new Started(List.of(new Timed<>(Instant.ofEpochSecond(5))), 0);
    ask(started, started);
    ask(new Untimed(0), new Untimed(1));
    var lasted = entities.stored("t", new Lasted(List.of(), 0), state -> state.put("retries", 2));

    assertThatThrownBy(() -> cluster.await(lasted.ask("ada", Holder.SHOW)))
        .hasMessageContaining("Lasted.steps[0].at: a stored Instant does not fit");
    assertThat(ask(started, Holder.SHOW)).isEqualTo(new Started(started.steps(), 1).toString());
  }

  @Test
  void olderVersionNeitherErasesNorMisplacesTheComponentsOfAMovedRecord() {
    var stored =
        new After.Customer(
            new After.Address("Home", "1"),
            new After.Address("Work", "2"),
            List.of(),
            List.of(new After.Pending(7, "gift")),
            List.of(),
            List.of());
    var none = new Before.Address("");
    var older = new Before.Customer(none, none, List.of(), List.of(), List.of(), List.of());
    ask(stored, stored);

    for (UnaryOperator<Before.Customer> each :
        List.<UnaryOperator<Before.Customer>>of(
            c -> c.settled(List.of(new Before.Paid(8)), List.of()),
            c -> c.settled(List.of(), List.of(new Before.Receipt(7))),
            c -> c.at(new Before.Address("New"), c.work(), List.of(c.home())),
            c -> c.at(new Before.Address("New"), c.work(), List.of(new Before.Address("Home"))),
            c -> c.at(new Before.Address("Work"), new Before.Address("Home"), List.of()))) {
      assertThatThrownBy(() -> change(older, each)).hasMessageContaining("does not know");
    }
    change(older, c -> c.at(c.work(), c.home(), List.of()).settled(c.payments(), List.of()));
    assertThat(ask(stored, Holder.SHOW))
        .isEqualTo(
            new After.Customer(
                    stored.work(),
                    stored.home(),
                    List.of(),
                    List.of(),
                    stored.payments(),
                    List.of())
                .toString());
  }

  @Test
  void removedAndWidenedComponentsNeedNoMigration() {
    ask(OLD, OLD);
    change(new Widened(BigDecimal.ZERO), state -> new Widened(state.cents().add(BigDecimal.ONE)));

    assertThat(ask(OLD, Holder.SHOW)).isEqualTo(new Old(201, 2.75, Level.GOLD).toString());
  }

  @Test
  void olderVersionKeepsUnknownComponentsAtEveryLevel() {
    ask(GIFTS, GIFTS);
    change(
        EMPTY,
        cart ->
            new CartV1(
                Map.of("tea", new LineV1(5)), List.of(new LineV1(9), cart.lines().getFirst())));

    assertThat(ask(GIFTS, Holder.SHOW))
        .isEqualTo(
            new CartV2(
                    Map.of("tea", new LineV2(5, true)),
                    List.of(new LineV2(9, false), new LineV2(2, true)),
                    true)
                .toString());
  }

  @Test
  void olderVersionMayRemoveButNotReplaceAnElementWithUnknownComponents() {
    ask(GIFTS, GIFTS);

    assertThatThrownBy(
            () -> change(EMPTY, cart -> new CartV1(cart.named(), List.of(new LineV1(3)))))
        .hasMessageContainingAll("[t/ada]", "CartV1.lines[0]: the change would erase [gift]");
    ask(EMPTY, EMPTY);
    assertThat(ask(GIFTS, Holder.SHOW)).isEqualTo(new CartV2(Map.of(), List.of(), true).toString());
  }

  @Test
  void everyVariantOfASealedInterfaceIsAState() {
    for (Door each : List.of(new Open("ada"), new Locked(), new Closed())) {
      ask(new Closed(), each);

      assertThat(ask(new Closed(), Holder.SHOW)).isEqualTo(each.toString());
    }
  }

  @Test
  @SuppressWarnings("NullAway") // Saves null on purpose.
  void stateThatCannotBeStoredIsRefusedAndTheEntityIsUnchanged() {
    ask(new Closed(), new Locked());

    assertThatThrownBy(() -> ask(new Closed(), new Open(new Object())))
        .hasMessageContaining("[t/ada] was not saved: Door.by");
    assertThatThrownBy(() -> change(new Closed(), (Door _) -> null))
        .hasMessageContaining("Next.delete");
    assertThat(ask(new Closed(), Holder.SHOW)).isEqualTo("Locked[]");
  }

  @Test
  void classWithACustomMappingLosesNothingSilently() {
    ask(OLD, OLD);

    assertThatThrownBy(() -> ask(new CustomRemoved(0), new CustomRemoved(1)))
        .hasMessageContaining("would erase [rate, level]");
    assertNeedsMigration(
        new CustomRenamed(200), "[balance] is not stored", Migration.rename("cents", "balance"));
  }
}
