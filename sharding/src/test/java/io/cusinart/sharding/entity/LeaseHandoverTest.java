package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the leases of two replicas, each of which has the due entities a and b. */
final class LeaseHandoverTest {

  private final LeaseHandover old = newReplica();
  private final LeaseHandover next = newReplica();

  private static LeaseHandover newReplica() {
    var table = new EntityTable();
    for (String key : List.of("t/a", "t/b")) {
      table.apply(new StoreCommand.Save(key, 0, DueLeasesTest.stateDueAt(Instant.EPOCH)), 0);
    }
    return new LeaseHandover(new DueLeases(table.dueIndex(), new DueTaskHealth()));
  }

  /** Renews leases, and returns the ids of at most one new one. */
  private static List<String> poll(
      LeaseHandover leader, long holder, long second, String... running) {
    var request = new LeaseDue("t", holder, List.of(), List.of(running), 1);
    return leader.handle(request, second * 1_000, second * 1_000).entities().stream()
        .map(DueEntity::id)
        .toList();
  }

  private static void handOver(LeaseHandover from, LeaseHandover to, long second) {
    for (LeaseDue each : from.handOver(second * 1_000, second * 1_000)) {
      from.onLogged(each, second * 1_000);
      to.onLogged(each, second * 1_000);
    }
  }

  @Test
  void successorGrantsOnlyTheOtherEntitiesUntilTheLeaseExpires() {
    assertThat(poll(old, 1, 0)).containsExactly("a");
    handOver(old, next, 1);

    assertThat(poll(next, 2, 1)).containsExactly("b");
    assertThat(poll(next, 2, 15, "b")).isEmpty();
    assertThat(poll(next, 2, 16, "b")).containsExactly("a");
  }

  @Test
  void leaderPausesItsGrantsAndGoesOnIfTheTransferFails() {
    poll(old, 1, 0);
    handOver(old, next, 1);

    assertThat(old.handOver(2_000, 2_000)).isEmpty();
    assertThat(poll(old, 2, 3)).isEmpty();
    assertThat(poll(old, 2, 4)).containsExactly("b");
    assertThat(poll(old, 2, 4, "b")).isEmpty();
  }

  @Test
  void leaseThatHasEndedDuringTheHandoverHoldsUpNothing() {
    poll(old, 1, 0);
    poll(old, 1, 0, "a");
    handOver(old, next, 1);

    assertThat(poll(next, 2, 1)).isEmpty();
    assertThat(poll(next, 1, 2, "a")).isEmpty();
    assertThat(poll(next, 2, 3)).containsExactly("b");
    assertThat(poll(next, 2, 3, "b")).isEmpty();
  }

  @Test
  void leasesPassThroughALeaderThatHasServedNoRequest() {
    LeaseHandover last = newReplica();
    poll(old, 1, 0);
    handOver(old, next, 1);
    handOver(next, last, 2);

    assertThat(poll(last, 2, 2)).containsExactly("b");
  }

  @Test
  void returningLeaderReplacesItsOutdatedLeases() {
    poll(old, 1, 0);
    assertThat(poll(next, 2, 5)).containsExactly("a");
    handOver(next, old, 6);

    assertThat(poll(old, 2, 14, "a")).containsExactly("b");
    assertThat(poll(old, 1, 25)).isEmpty();
  }

  @Test
  void oldHandoverInTheLogHoldsUpNothing() {
    poll(old, 1, 0);
    handOver(old, next, 1);

    assertThat(poll(next, 2, 60)).containsExactly("a");
  }
}
