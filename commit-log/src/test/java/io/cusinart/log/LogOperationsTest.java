package io.cusinart.log;

import static io.cusinart.log.SimulatedLogs.LOG;
import static io.cusinart.log.SimulatedLogs.assertFails;
import static io.cusinart.log.SimulatedLogs.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import io.cusinart.log.internal.proto.StateProto.GroupStatus;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Routine operations and faults of disks, on simulated nodes. */
final class LogOperationsTest {

  @Test
  void logGrowsFromOneNodeToThreeAndBack() {
    var logs = new SimulatedLogs(1, 1);
    logs.fill(1, 200);
    logs.open(logs.cluster.addWorker());
    logs.open(logs.cluster.addWorker());
    logs.fill(1, 50);
    logs.awaitEqualFiles(1, 2, 3);
    logs.advanceSeconds(10);

    logs.cluster.node(1).drain();
    logs.fill(2, 20);
    logs.cluster.node(2).drain();
    logs.fill(3, 20);

    assertThat(logs.describe(3).getNext()).isEqualTo(290);
    logs.assertComplete(3);
  }

  @Test
  void emptyDiskIsFilledAgain() {
    var logs = new SimulatedLogs(3, 2);
    logs.fill(1, 200);
    logs.cluster.node(2).kill();
    logs.cluster.node(2).files().wipe();
    logs.start(2);

    logs.awaitEqualFiles(1, 2, 3);
    logs.assertComplete(2);
  }

  @Test
  void copyContinuesAfterARestartAndDropsWhatThePowerCutHasSpoilt() {
    var logs = new SimulatedLogs(3, 3);
    logs.cluster.node(3).kill();
    logs.fill(1, 400);
    logs.advanceSeconds(2);
    logs.cluster.setLatency(Duration.ofMillis(20), Duration.ofMillis(40));
    logs.start(3);
    logs.advanceUntil(() -> logs.filesOf(3).size() > 30);

    logs.restart(3);

    assertThat(logs.filesOf(3).size()).isGreaterThan(28);
    logs.awaitEqualFiles(1, 2, 3);
  }

  @Test
  void damageOfTheOnlyCopyDoesNotKeepTheLogFromGrowing() throws IOException {
    var logs = new SimulatedLogs(1, 4);
    logs.fill(1, 100);
    logs.advanceSeconds(40);
    logs.flipBit(1, "0.store", 50);

    logs.open(logs.cluster.addWorker());

    logs.awaitEqualFiles(1, 2);
    logs.advanceUntil(() -> logs.issuesOf(2).contains("damaged"));
    assertFails(Code.DATA_LOSS, "checksum", () -> logs.read(2, OptionalLong.of(0)));
    assertThat(logs.read(2, OptionalLong.of(1))).hasSize(99);
  }

  @Test
  void scrubFindsDamageThatNobodyReads() throws IOException {
    var logs = new SimulatedLogs(3, 5);
    logs.fill(1, 5);
    logs.awaitEqualFiles(1, 2, 3);
    Map<String, String> intact = logs.filesOf(3);
    logs.flipBit(3, "0.store", 50);

    logs.cluster.advance(Duration.ofMinutes(21));

    assertThat(logs.filesOf(3)).isEqualTo(intact);
  }

  @Test
  void fullDiskRefusesAppendsAndLosesNothing() {
    var logs = new SimulatedLogs(1, 6);
    logs.fill(1, 20);
    logs.cluster.node(1).files().fill();
    logs.advanceSeconds(5);

    assertFails(Code.UNAVAILABLE, "full", () -> logs.append(1, request("", 0, "refused")));

    logs.cluster.node(1).files().repair();
    logs.advanceSeconds(5);
    logs.fill(1, 1);
    assertThat(logs.describe(1).getNext()).isEqualTo(21);
    logs.assertComplete(1);
  }

  @Test
  void followerPushesARecordWithoutWaitingForAHeartbeat() {
    var logs = new SimulatedLogs(3, 7);
    logs.advanceSeconds(10);
    int leader = logs.leaderSeenBy(1);
    LogCursor cursor = logs.on(leader % 3 + 1).cursor(LOG, OptionalLong.of(0));
    for (int i = 0; i < 10; i++) {
      var page = cursor.next(10, 1_000, Duration.ofSeconds(30)).toCompletableFuture();
      logs.cluster.advance(Duration.ofMillis(1_130));
      assertThat(page).isNotDone();

      logs.fill(leader, 1);
      logs.cluster.advance(Duration.ofMillis(10)); // Simulated: a few messages.

      assertThat(page).isCompletedWithValueMatching(each -> each.count() == 1);
    }
  }

  @Test
  void readerOfADeletedLogGetsNoRecordsOfItsSuccessor() {
    var logs = new SimulatedLogs(3, 8);
    logs.fill(1, 1);
    LogCursor cursor = logs.on(2).cursor(LOG, OptionalLong.of(0));
    logs.cluster.await(cursor.next(10, 1_000, Duration.ZERO));

    logs.cluster.await(logs.on(1).delete(LOG));
    logs.configure(Configure.newBuilder());
    logs.fill(1, 3);

    assertFails(
        Code.NOT_FOUND,
        "deleted",
        () -> logs.cluster.await(cursor.next(10, 1_000, Duration.ofSeconds(1))));
    logs.advanceUntil(
        () -> logs.filesOf(2).keySet().stream().noneMatch(each -> each.startsWith(logs.folder)));
  }

  @Test
  void nothingOfAChainIsAppendedAfterItsFirstFailure() {
    var logs = new SimulatedLogs(1, 9);
    List<Operation> chain =
        Stream.of(request("p", 0, "a"), request("p", 5, "b"), request("", 0, "c"))
            .map(each -> each.toBuilder().setChained(true).build())
            .toList();

    assertThat(logs.cluster.await(logs.on(1).execute(chain)))
        .extracting(Result::getCode)
        .containsExactly(0, Code.FAILED_PRECONDITION.grpc, Code.FAILED_PRECONDITION.grpc);
    assertThat(logs.read(1, OptionalLong.empty())).containsExactly("a");
  }

  @Test
  void leaseFencesTheCommitsOfItsFormerHolder() {
    var logs = new SimulatedLogs(1, 10);
    logs.fill(1, 5);
    Function<GroupChange.Builder, GroupStatus> send =
        change -> logs.cluster.await(logs.on(1).changeGroup(LOG, "g", change));
    long first = send.apply(by("a", 0).setLease(true)).getEpoch();

    assertFails(Code.FAILED_PRECONDITION, "holds", () -> send.apply(by("b", 0).setLease(true)));
    assertFails(Code.FAILED_PRECONDITION, "holds", () -> send.apply(by("", 0).setCommit(1)));
    logs.advanceSeconds(11);
    long second = send.apply(by("b", 0).setLease(true)).getEpoch();

    assertFails(Code.FAILED_PRECONDITION, "passed", () -> send.apply(by("a", first).setCommit(1)));
    assertThat(send.apply(by("b", second).setCommit(3)).getLag()).isEqualTo(2);
  }

  private static GroupChange.Builder by(String holder, long epoch) {
    return GroupChange.newBuilder().setHolder(holder).setEpoch(epoch);
  }
}
