package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Values that would fit their limits only without the offsets of their times are refused. */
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
  void valueOfReplicatedStateIsRefused() {
    var free =
        cluster.service(StateManager.class).<List<ZonedDateTime>>lwwRegister("free").blocking();
    free.set(slots(500));

    assertRefused(() -> free.set(slots(800)), "more than 16384");
    assertRefused(() -> free.update(all -> all.map(_ -> slots(800))), "more than 16384");
    assertThat(free.get()).contains(slots(500));
  }

  private static void assertRefused(ThrowingCallable call, String reason) {
    assertThatThrownBy(call).hasMessageContaining(reason);
  }

  @Test
  void newElementOrKeyIsRefusedButMayBeLookedUp() {
    StateManager state = cluster.service(StateManager.class);
    var plans = state.<List<ZonedDateTime>>orSet("plans").blocking();
    var owners = state.<List<ZonedDateTime>, String>orMap("owners").blocking();
    plans.add(slots(500));

    assertRefused(() -> plans.add(slots(800)), "more than 16384");
    assertRefused(() -> plans.update(_ -> Set.of(slots(800))), "more than 16384");
    assertRefused(() -> owners.put(slots(800), "ada"), "more than 16384");
    assertThat(plans.contains(slots(800))).isFalse();
    plans.remove(slots(800));
    assertThat(plans.get()).containsExactly(slots(500));
  }

  record Calendar(int requests) implements Entity<Calendar, Integer, List<ZonedDateTime>> {
    @Override
    public Next<Calendar, List<ZonedDateTime>> on(Integer count) {
      return save(new Calendar(requests + 1), slots(count));
    }
  }

  @Test
  void replyOfAnEntityWithAnIdempotencyKeyIsRefused() {
    var calendars = cluster.service(Entities.class).stored("calendar", new Calendar(0));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> calendars.count().join() == 0);

    assertRefused(calendars.ask("a", 12_000, "key")::join, "the limit with an idempotency key");
    assertThat(calendars.ask("a", 8_000, "key").join()).isEqualTo(slots(8_000));
    assertThat(calendars.ask("a", 1, "key").join()).isEqualTo(slots(8_000));
  }

  @Test
  void resultWithAKeyIsRefused() {
    DistributedComputation<Integer, List<ZonedDateTime>> plan = (count, _) -> slots(count);
    Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("plan"));

    assertRefused(cluster.engine().submit(plan, 50_000, once)::join, "bytes");
    assertThat(cluster.engine().submit(plan, 30_000, once).join()).isEqualTo(slots(30_000));
    assertThat(cluster.engine().submit(plan, 1, once).join()).isEqualTo(slots(30_000));
  }
}
