package io.cusinart.log;

import static io.cusinart.log.SimulatedLogs.LOG;
import static io.cusinart.log.SimulatedLogs.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Golden;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.machine.LogStateMachine;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Operations;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.internal.proto.StateProto.Results;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The numbers of logs, which clients see as {@code logId}. */
final class LogIdentityTest {

  private static final Configure NO_CHANGE = Configure.getDefaultInstance();
  private static final Operation APPEND_TO_DEFAULT =
      request("", 0, "a").toBuilder().setLog("default").build();

  private static Operation create(String log) {
    return LogClient.on(log).setConfigure(NO_CHANGE).build();
  }

  private static List<Long> numbersOf(List<Result> results) {
    return results.stream().map(each -> each.getLogs(0).getNumber()).toList();
  }

  private static List<Result> apply(StoredShard shard, byte[] command) {
    return LogStateMachine.parse(Results.parser(), shard.machine.apply(command, 0))
        .getResultsList();
  }

  private static long numberOf(SimulatedLogs logs, String log) {
    return logs.cluster.await(logs.on(1).describe(log)).getNumber();
  }

  @Test
  void numbersFollowTheClockNeverRepeatAndFitIntoADouble() throws IOException {
    var shard = new StoredShard(StoredShard.emptyDisk());
    Operations.Builder command =
        Operations.newBuilder().setVersion(2).addOperations(create("a")).setWallMillis(500);
    assertThat(numbersOf(apply(shard, command.build().toByteArray()))).containsExactly(500L);

    shard = new StoredShard(shard);
    command.addOperations(create("b")).setWallMillis(7);
    assertThat(numbersOf(apply(shard, command.build().toByteArray()))).containsExactly(500L, 501L);
    command.clearOperations().addOperations(create("c")).setWallMillis(Long.MAX_VALUE);
    assertThat(numbersOf(apply(shard, command.build().toByteArray()))).containsExactly(1L << 52);
  }

  @Test
  void senderEnablesVersionTwoBeforeTheLeaderKnowsIt() {
    var shard = new StoredShard(StoredShard.emptyDisk());
    Operations sent =
        Operations.newBuilder()
            .setNumbersFromClock(true)
            .addOperations(create("default"))
            .addOperations(create(LOG))
            .build();

    Golden.of("commit-log-commands-2.txt")
        .check(
            "command",
            shard.machine.prepare(sent.toByteArray()),
            bytes ->
                assertThat(numbersOf(apply(new StoredShard(StoredShard.emptyDisk()), bytes)))
                    .containsExactly(StoredShard.WALL_MILLIS, StoredShard.WALL_MILLIS + 1));
  }

  @Test
  void defaultLogOfANewStoreHasItsNumberBeforeItsFirstRecordAndStays() {
    var logs = new SimulatedLogs(3, 1);
    long number = numberOf(logs, "default");
    logs.append(2, APPEND_TO_DEFAULT);

    assertThat(numberOf(logs, "default")).isEqualTo(number).isGreaterThan(2);
    SimulatedLogs.assertFails(
        Code.FAILED_PRECONDITION,
        "always exists",
        () -> logs.cluster.await(logs.on(1).delete("default")));
  }

  @Test
  void oldLogsKeepTheirNumbersAndNewOnesFollowTheClock() {
    var logs = new SimulatedLogs(3, 2, 1);
    logs.append(1, APPEND_TO_DEFAULT);
    logs.advanceSeconds(30);
    logs.upgradeWithoutTheThirdNode();
    LogStatus after = logs.cluster.await(logs.on(1).configure("after", NO_CHANGE));

    assertThat(List.of("default", LOG)).map(each -> numberOf(logs, each)).containsExactly(0L, 1L);
    assertThat(after.getNumber()).isGreaterThan(30_000);
  }

  @Test
  void unusedDefaultLogOfAnOldStoreIsNumberedBeforeAFollowerSeesIt() {
    var logs = new SimulatedLogs(3, 3, 1);
    logs.upgradeWithoutTheThirdNode();
    var follower = logs.on(1).cursor("default", OptionalLong.of(0));
    assertThat(logs.cluster.await(follower.next(1, 100, Duration.ZERO)).count()).isZero();
    logs.append(2, APPEND_TO_DEFAULT);

    assertThat(follower.number()).hasValue(numberOf(logs, "default"));
    assertThat(logs.cluster.await(follower.next(1, 100, Duration.ZERO)).count()).isOne();
  }
}
