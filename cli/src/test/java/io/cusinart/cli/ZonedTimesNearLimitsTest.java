package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Values that fit their limits with 19 bytes for a time, as in release 8, but not with 29. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ZonedTimesNearLimitsTest {

  private static final ZonedDateTime FIRST =
      ZonedDateTime.parse("2027-01-04T09:00+01:00[Europe/Berlin]");

  private final LocalCluster cluster = Cusinart.local(1);

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private static List<ZonedDateTime> slots(int count) {
    return IntStream.range(0, count).mapToObj(FIRST::plusHours).toList();
  }

  @Test
  void valueOfReplicatedStateIsStoredAndUpdated() {
    var free =
        cluster.service(StateManager.class).<List<ZonedDateTime>>lwwRegister("free").blocking();

    free.set(slots(800));
    var _ = free.update(all -> all.map(list -> slots(list.size() - 1)));

    assertThat(free.get()).contains(slots(799));
    assertThatThrownBy(() -> free.set(slots(1_000)))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("more than 16384");
  }

  record Calendar(int requests) implements Entity<Calendar, Integer, List<ZonedDateTime>> {
    @Override
    public Next<Calendar, List<ZonedDateTime>> on(Integer count) {
      return save(new Calendar(requests + 1), slots(count));
    }
  }

  @Test
  void replyOfAnEntityIsKeptForItsIdempotencyKey() {
    var calendars = cluster.service(Entities.class).stored("calendar", new Calendar(0));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> calendars.count().join() == 0);

    assertThat(calendars.ask("a", 12_000, "key").join()).isEqualTo(slots(12_000));
    assertThat(calendars.ask("a", 1, "key").join()).isEqualTo(slots(12_000));
  }

  @Test
  void resultIsStoredUnderItsKey() {
    DistributedComputation<Integer, List<ZonedDateTime>> plan = (count, _) -> slots(count);
    Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("plan"));

    assertThat(cluster.engine().submit(plan, 50_000, once).join()).isEqualTo(slots(50_000));
    assertThat(cluster.engine().submit(plan, 1, once).join()).isEqualTo(slots(50_000));
  }
}
