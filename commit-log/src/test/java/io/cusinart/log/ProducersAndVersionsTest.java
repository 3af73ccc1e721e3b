package io.cusinart.log;

import static io.cusinart.log.SimulatedLogs.LOG;
import static io.cusinart.log.SimulatedLogs.assertFails;
import static io.cusinart.log.SimulatedLogs.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Golden;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.machine.LogStateMachine;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Operations;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.internal.proto.StateProto.SavedLog;
import io.cusinart.log.internal.proto.StateProto.SavedShard;
import io.cusinart.log.internal.proto.StateProto.Split;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of version 1 of the commands, and their use on data of version 0. */
final class ProducersAndVersionsTest {

  private static final Operation CREATE =
      LogClient.on(LOG).setConfigure(Configure.getDefaultInstance()).build();

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void sequenceWithOtherRecordsIsAConflict(int version) {
    var logs = new SimulatedLogs(3, 1, version);
    String large = "x".repeat(70_000);
    logs.append(1, request("p", 0, "a", large, "b"));
    logs.append(1, request("p", 3, "c"));
    var withHeader = RecordConversion.toMessage(CommitLogRecord.of("c").withHeader("h", ""));

    for (Operation each :
        List.of(
            request("p", 0, "z", large, "b"),
            request("p", 0, "a", large, "z"),
            new AppendRequest().add(withHeader).build(LOG, "p", 3))) {
      assertFails(Code.FAILED_PRECONDITION, "other records", () -> logs.append(2, each));
    }
    assertThat(logs.append(2, request("p", 0, "a", large, "b"))).isZero();
    assertThat(logs.describe(1).getNext()).isEqualTo(4);
  }

  @Test
  void requestWithoutDigestIsAConflictOnceItsRecordsHaveExpired() {
    var logs = new SimulatedLogs(1, 4, 0);
    logs.append(1, request("p", 0, "a"));
    logs.configure(Configure.newBuilder().setRetainMillis(1));
    logs.advanceSeconds(3);

    assertFails(Code.FAILED_PRECONDITION, "retention", () -> logs.append(1, request("p", 0, "z")));
  }

  @Test
  void digestSurvivesASnapshotAndStopsAChain() throws IOException {
    var shard = new StoredShard(StoredShard.emptyDisk());
    shard.version = 1;
    shard.apply(CREATE, request("p", 0, "a"));

    assertThat(new StoredShard(shard).apply(chain(request("p", 0, "z"), request("p", 1, "b"))))
        .extracting(Result::getCode)
        .containsOnly(Code.FAILED_PRECONDITION.grpc);
  }

  @Test
  void commandsAndSnapshotsOfVersionOneKeepTheirBytes() throws IOException {
    var shard = new StoredShard(StoredShard.emptyDisk());
    shard.version = 1;
    Operation second = request("p", 1, "b");
    Split.Builder split =
        Split.newBuilder().setBase(5).setNext(7).setNewestMillis(StoredShard.WALL_MILLIS);
    split.addBatches(
        second.getAppend().getChunks(0).toBuilder().setAppendMillis(StoredShard.WALL_MILLIS));
    Operations operations =
        Operations.newBuilder()
            .addOperations(CREATE)
            .addOperations(LogClient.on(LOG).setStartAt(5))
            .addOperations(request("p", 0, "a"))
            .addOperations(second)
            .addOperations(LogClient.on(LOG).setNumber(1).setSplit(split))
            .build();
    byte[] command = shard.machine.prepare(operations.toByteArray());
    shard.machine.apply(command, 0);
    var snapshot = new ByteArrayOutputStream();
    shard.machine.snapshot().writeTo(snapshot);

    Golden golden = Golden.of("commit-log-commands-1.txt");
    golden.check(
        "command",
        command,
        bytes -> {
          var replayed = new StoredShard(StoredShard.emptyDisk());
          replayed.machine.apply(bytes, 0);
          assertThat(replayed.read(5)).extracting(CommitLogRecord::text).containsExactly("a");
          assertThat(replayed.read(6)).extracting(CommitLogRecord::text).containsExactly("b");
        });
    golden.check(
        "snapshot",
        snapshot.toByteArray(),
        bytes -> {
          SavedLog log = LogStateMachine.parse(SavedShard.parser(), bytes).getLogs(0);
          assertThat(log.getSegments(0).getUsedBytes()).isEqualTo(38);
          assertThat(log.getProducers(0).getRequests(0).hasDigest()).isTrue();
        });
  }

  private static Operation[] chain(Operation... operations) {
    return Stream.of(operations)
        .map(each -> each.toBuilder().setChained(true).build())
        .toArray(Operation[]::new);
  }

  @Test
  void chainThatContinuesAfterAConflictWithoutDigestEndsWithUnknown() {
    var logs = new SimulatedLogs(1, 2, 0);
    logs.append(1, request("p", 0, "a"));

    assertThat(
            logs.cluster.await(
                logs.on(1).execute(List.of(chain(request("p", 0, "z"), request("p", 1, "b"))))))
        .extracting(Result::getCode)
        .containsExactly(Code.UNKNOWN.grpc, 0);
  }

  @Test
  void commandsOfVersionZeroIgnoreWhatItsReplicasDoNotKnow() {
    var shard = new StoredShard(StoredShard.emptyDisk());
    Operation numbered = request("", 0, "a").toBuilder().setNumber(9).build();
    Operation start = LogClient.on(LOG).setStartAt(5).build();

    assertThat(shard.apply(CREATE, start, numbered))
        .extracting(Result::getCode)
        .containsExactly(0, Code.UNIMPLEMENTED.grpc, 0);
    shard.version = 1;
    assertThat(shard.apply(start, numbered))
        .extracting(Result::getCode)
        .containsExactly(Code.FAILED_PRECONDITION.grpc, Code.NOT_FOUND.grpc);
  }

  @Test
  void storeAtVersionZeroHasAllRulesAlthoughANodeNeverReturns() {
    var logs = new SimulatedLogs(3, 3, 0);
    logs.fill(1, 100);
    logs.append(1, request("p", 0, "a"));
    logs.upgradeWithoutTheThirdNode();

    var commit = GroupChange.newBuilder().setCommit(1);
    assertFails(
        Code.NOT_FOUND,
        "created again",
        () -> logs.cluster.await(logs.on(1).changeGroup(LOG, OptionalLong.of(9), "g", commit)));
    assertThat(
            logs.cluster
                .await(logs.on(1).startAt("new", 7, Configure.getDefaultInstance()))
                .getFirst())
        .isEqualTo(7);
    assertThat(logs.append(2, request("p", 0, "a"))).isEqualTo(100);
    assertFails(
        Code.FAILED_PRECONDITION, "other records", () -> logs.append(2, request("p", 0, "z")));
    logs.start(3);
    logs.awaitEqualFiles(1, 2, 3);
  }
}
