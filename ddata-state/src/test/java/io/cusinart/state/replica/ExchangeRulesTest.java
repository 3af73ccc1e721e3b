package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.Registration;
import io.cusinart.state.internal.ChangeTracker;
import io.cusinart.state.internal.worker.SessionReplica;
import io.cusinart.state.internal.worker.SimulatedSessions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests each rule by which workers save messages and memory, and end their waits. */
final class ExchangeRulesTest extends LargeStateFixture {
  private final ChangeTracker writer = replicas.get(0).changes();
  private final ChangeLog log = replicas.get(0).log();

  ExchangeRulesTest(@TempDir Path folder) {
    super(folder);
  }

  /** Returns the list that collects these requests from now on. */
  private List<PeerRequest> record(Predicate<SimulatedReplicas.Arrival> which) {
    var requests = new ArrayList<PeerRequest>();
    replicas.intercept(each -> {
      if (which.test(each)) {
        requests.add(each.request());
      }
      return each.serve();
    });
    return requests;
  }

  private ChangeExchange exchange(int worker) {
    return replicas.lifecycle(worker).exchange().orElseThrow();
  }

  private CompletableFuture<Boolean> catchUp(int reader) {
    return replicas
        .get(reader)
        .changes()
        .catchUp(writer.writer(), writer.lastChange())
        .toCompletableFuture();
  }

  @Test
  void changeTakesOneMessageAndOneAnnouncementAndThenLeavesTheLog() {
    pass(2_200);
    List<PeerRequest> requests = record(each -> each.to() == 2);
    increment(0, IN_MEMORY);
    pass(100);
    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
    pass(1_000);
    assertThat(log.since(0).deltas()).isEmpty();

    replicas.node(1).suspect();
    pass(1_000);
    assertThat(requests).hasSize(2);
  }

  @Test
  void sentChangeLeavesTheLogAtTheNextSend() {
    increment(0, IN_MEMORY);
    pass(100);
    increment(0, IN_MEMORY);
    pass(100);
    assertThat(log.since(0).deltas()).hasSize(1);
  }

  @Test
  void changeBetweenTwoExchangesIsSentByTheSecond() {
    ChangeExchange first = exchange(0);
    first.close();
    var second =
        new ChangeExchange(
            replicas.get(0),
            writer.writer(),
            each -> first.link(each.incarnation()).orElseThrow().peer());
    second.onMembershipChanged(replicas.services(0).membership().now());
    pass(1_000);

    increment(0, IN_MEMORY);
    second.start();
    pass(100);

    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);
  }

  @Test
  void changeThatIsConfirmedLateIsStillAnnouncedAsStable() {
    incrementUnseenByWorker2();
    refuse(_ -> false);
    pass(3_000);
    assertThat(replicas.get(1).changes().stable(writer.writer())).isEqualTo(writer.lastChange());
  }

  @Test
  void newWorkerIsStartingUntilItHasConfirmedTheEarlierChanges() {
    assertThat(exchange(2).trusted()).noneMatch(exchange(2)::isStarting);
    pass(2_000);
    replicas.add();
    pass(1_000);

    assertThat(exchange(0).trusted()).hasSize(3).noneMatch(exchange(0)::isStarting);
    assertThat(writer.stable(writer.writer())).isEqualTo(writer.lastChange());
  }

  @Test
  void changeOfTheMembersRemovesThousandsOfFormerWriters() {
    ChangeNumbers numbers = replicas.get(0).numbers();
    LongStream.range(-2_001, 0).forEach(each -> numbers.from(each).record(0, 1));
    replicas.node(1).suspect();
    pass(100);
    assertThat(numbers.has(-1, 1)).isFalse();
  }

  @Test
  void gapIsNotHiddenByAnEarlierChangeInTheLog() {
    increment(0, ON_DISK);
    log.seal();
    increment(0, IN_MEMORY);
    log.addGap();
    pass(1_000);
    assertThat(counts(2, IN_MEMORY)).containsExactly(1L);

    increment(0, IN_MEMORY);
    pass(1_000);
    assertThat(counts(2, IN_MEMORY)).containsExactly(2L);
  }

  @Test
  void onlyWorkerKeepsNoChangesButSendsLaterOnesToANewWorker() {
    replicas.kill(1);
    replicas.kill(2);
    increment(0, IN_MEMORY);
    pass(5_000);
    increment(0, IN_MEMORY);
    pass(100);
    assertThat(log.since(0).deltas()).isEmpty();

    replicas.start(2);
    pass(1_000);
    increment(0, IN_MEMORY);
    pass(100);
    assertThat(counts(2, IN_MEMORY)).containsExactly(3L);
    assertThat(writer.stable(writer.writer())).isEqualTo(writer.lastChange());
  }

  @Test
  void closedExchangeSendsAndPromisesNothing() {
    incrementUnseenByWorker2();
    ChangeExchange closed = exchange(0);
    closed.close();
    List<PeerRequest> requests = record(each -> each.from() == 0);
    replicas.add();

    assertThat(closed.stable()).isZero();
    assertThat(closed.catchUp(-1, 1)).isCompletedWithValue(false);
    assertThat(cluster.await(closed.repairAll())).isFalse();
    closed.compareAtIntervals(Duration.ofSeconds(1));
    pass(2_000);
    assertThat(closed.trusted()).hasSize(2);
    assertThat(requests).isEmpty();
  }

  @Test
  void linkToARemovedWorkerStopsRetrying() {
    ReplicaLink link = exchange(2).link(writer.writer()).orElseThrow();
    replicas.kill(0);
    var _ = link.repair().loop().request();
    pass(10_000);
    assertThat(link.repair().loop().isIdle()).isTrue();
  }

  @Test
  void writerHasItsOwnChangesAndASuspectedOneIsNotAwaited() {
    incrementUnseenByWorker2();
    replicas.node(0).suspect();
    pass(100);

    assertThat(catchUp(0)).isCompletedWithValue(true);
    assertThat(catchUp(1)).isCompletedWithValue(true);
    assertThat(catchUp(2)).isCompletedWithValue(false);
    assertThat(cluster.await(exchange(2).repairAll())).as("all have replied").isFalse();
  }

  @Test
  void catchUpLastsWhileBucketsArriveButAtMostTenSeconds() {
    openSlowGap();
    CompletableFuture<Boolean> arrived = catchUp(2);
    pass(9_000);
    assertThat(arrived).isNotDone();
    pass(1_500);
    assertThat(arrived).isCompletedWithValue(false);
  }

  @Test
  void smallStateIsLeftToGossip() {
    put(new Replica.Location("ballast", false), 1, Consistency.local());
    pass(1_000);
    List<PeerRequest> requests = record(each -> each.request() instanceof ReplicaRequest);

    exchange(2).compareAtIntervals(Duration.ofSeconds(1));
    replicas.kill(1);
    pass(5_000);
    assertThat(requests).isEmpty();
  }

  @Test
  void comparisonsPauseWithoutATrustedWorkerAndThenRepeat() {
    replicas.node(0).suspect();
    replicas.node(1).suspect();
    pass(100);
    exchange(2).compareAtIntervals(Duration.ofSeconds(1));
    List<PeerRequest> requests = record(each -> each.from() == 2);

    replicas.node(1).trust();
    pass(3_500);
    assertThat(requests).hasSize(3);
  }

  @Test
  void failedComparisonIsRepeatedWithoutALongPause() {
    cluster.setLatency(Duration.ofMillis(200), Duration.ofMillis(200));
    refuse(_ -> true);
    exchange(2).compareAtIntervals(Duration.ofSeconds(2));
    pass(300);
    refuse(_ -> false);
    pass(1_700);

    List<PeerRequest> requests = record(each -> each.from() == 2);
    pass(1_000);
    assertThat(requests).hasSize(1);
  }

  @Test
  void slowComparisonIsFollowedByALongPause() {
    cluster.setLatency(Duration.ofMillis(100), Duration.ofMillis(100));
    List<PeerRequest> requests = record(each -> each.from() == 2);
    exchange(2).compareAtIntervals(Duration.ofSeconds(1));
    pass(3_500);
    assertThat(requests).hasSize(1);
  }

  @Test
  void taskGoesOnAsSoonAsTheWritesOfItsTokenArrive() {
    ignore(LargeStateFixture::isRead);
    increment(0, IN_MEMORY);
    CompletableFuture<Void> visible =
        SimulatedSessions.of(replicas, 2, _ -> {})
            .catchUp(SimulatedSessions.of(replicas, 0, _ -> {}).writes());
    assertThat(visible).isNotDone();
    pass(20);
    assertThat(visible).isCompleted();
  }

  @Test
  void closedExchangeWithoutLinksDoesNotClaimThatAllHaveReplied() {
    replicas.kill(1);
    replicas.kill(2);
    pass(5_000);
    assertThat(exchange(0).repairAll()).isCompletedWithValue(true);

    exchange(0).close();

    assertThat(exchange(0).repairAll()).isCompletedWithValue(false);
  }

  @Test
  void sessionUsesTheReplicaUntilItIsDetached() {
    var session = new StateSession();
    var heldCalls = new AtomicInteger();
    var _ = replicas.services(0).provide(StateSession.class, session);
    Registration attached =
        SessionReplica.attach(replicas.services(0), writer, heldCalls::incrementAndGet);
    CompletableFuture<Void> visible = session.catchUp(StateToken.of(-1, 1));
    session.awaitHeldCalls();
    assertThat(visible).isNotDone();

    attached.close();
    session.awaitHeldCalls();

    assertThat(visible).isCompleted();
    assertThat(heldCalls).hasValue(1);
  }
}
