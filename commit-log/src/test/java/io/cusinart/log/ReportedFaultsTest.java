package io.cusinart.log;

import static io.cusinart.log.SimulatedLogs.LOG;
import static io.cusinart.log.SimulatedLogs.assertFails;
import static io.cusinart.log.SimulatedLogs.contentOf;
import static io.cusinart.log.SimulatedLogs.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.storage.Disk;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import io.cusinart.log.internal.proto.StateProto.GroupStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Situations from public reports about other logs, on simulated nodes. */
@Tag("pure")
final class ReportedFaultsTest {

  /** nats-server#2068 */
  @Test
  void offsetsGoOnAfterAnEmptiedLogIsKilled() {
    var logs = new SimulatedLogs(1, 1);
    logs.fill(1, 30);
    logs.configure(Configure.newBuilder().setRetainMillis(1_000));
    logs.advanceUntil(() -> logs.filesOf(1).isEmpty() && logs.describe(1).getFirst() == 30);

    logs.restart(1);

    assertThat(logs.append(1, request("", 0, "next"))).isEqualTo(30);
  }

  /** nats-server#7549 */
  @ParameterizedTest
  @ValueSource(strings = {"0.store", "0.index", "27.store"})
  void flippedBitOnTheLeaderIsNeverServedAndIsRepaired(String file) throws IOException {
    var logs = new SimulatedLogs(3, 2);
    logs.fill(1, 30);
    logs.awaitEqualFiles(1, 2, 3);
    Map<String, String> intact = logs.filesOf(1);
    int leader = logs.leaderSeenBy(1);

    logs.flipBit(leader, file, file.endsWith("store") ? 100 : 11);

    logs.assertComplete(leader);
    logs.advanceUntil(() -> logs.filesOf(leader).equals(intact));
    logs.advanceSeconds(1);
    assertThat(logs.issuesOf(leader)).doesNotContain("damaged");
  }

  /** nats-server#3567 */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void replicaThatRetentionPassesWhileItCopiesKeepsTheRest(long seed) {
    var logs = new SimulatedLogs(3, seed);
    logs.cluster.node(3).kill();
    logs.fill(1, 600);
    logs.advanceSeconds(2);
    for (int other = 1; other <= 2; other++) {
      logs.cluster.setLatency(
          logs.cluster.node(other),
          logs.cluster.node(3),
          Duration.ofMillis(50),
          Duration.ofMillis(90));
    }
    logs.start(3);
    logs.advanceUntil(() -> logs.filesOf(3).size() > 4);
    assertThat(logs.filesOf(3).size()).isLessThan(logs.filesOf(1).size() / 2);

    logs.configure(Configure.newBuilder().setRetainBytes(20_000));

    logs.awaitEqualFiles(1, 2, 3);
    assertThat(logs.describe(3).getFirst()).isBetween(400L, 550L);
    logs.assertComplete(3);
  }

  /** nats-server#2083; {@code LogProcessorTest} has the processor's part. */
  @Test
  void groupReportsRecordsThatHaveExpiredUnprocessed() {
    var logs = new SimulatedLogs(1, 4);
    logs.fill(1, 10);
    logs.cluster.await(logs.on(1).changeGroup(LOG, "g", GroupChange.newBuilder().setCommit(4)));
    logs.configure(Configure.newBuilder().setRetainMillis(1_000));
    logs.advanceSeconds(3);
    logs.fill(1, 2);

    GroupStatus group = logs.cluster.await(logs.on(1).describeGroup(LOG, "g"));

    assertThat(List.of(group.getOffset(), group.getExpired(), group.getLag()))
        .containsExactly(4L, 6L, 2L);
    assertFails(Code.OUT_OF_RANGE, "offsets 10 to 11", () -> logs.read(1, OptionalLong.of(4)));
  }

  /** redpanda#2101 */
  @Test
  void nodeThatReturnsUnderLoadCatchesUpBeforeTheLoadEnds() {
    var logs = new SimulatedLogs(3, 5);
    logs.cluster.node(3).kill();
    logs.fill(1, 500);
    logs.advanceSeconds(2);
    logs.start(3);

    for (int round = 0; !logs.issuesOf(3).equals("[]"); round++) {
      assertThat(round).as(logs.issuesOf(3)).isLessThan(100);
      logs.fill(1, 50);
    }

    logs.cluster.node(2).kill();
    logs.fill(3, 5);
    logs.awaitEqualFiles(1, 3);
    logs.assertComplete(3);
  }

  /** redpanda#3039 */
  @Test
  void requestThatIsRepeatedAfterTheLeadersDeathIsStoredOnce() {
    var logs = new SimulatedLogs(3, 6);
    for (int i = 0; i < 6; i++) {
      logs.append(1, request("p", 2L * i, "a" + i, "b" + i));
    }
    int leader = logs.leaderSeenBy(1);
    logs.cluster.node(leader).kill();
    int other = leader % 3 + 1;

    assertThat(logs.append(other, request("p", 2, "a1", "b1"))).isEqualTo(2);
    assertFails(
        Code.FAILED_PRECONDITION,
        "the next one is 12",
        () -> logs.append(other, request("p", 0, "a0", "b0")));
    assertFails(
        Code.FAILED_PRECONDITION, "sequence 13", () -> logs.append(other, request("p", 13, "c")));
    assertThat(logs.describe(other).getNext()).isEqualTo(12);
  }

  /** redpanda#22670 */
  @Test
  void producerThatWasForgottenIsAcceptedAtAnySequence() {
    var logs = new SimulatedLogs(1, 7);
    logs.append(1, request("old", 0, "a"));
    logs.cluster.await(
        logs.on(1)
            .execute(IntStream.range(0, 1_000).mapToObj(i -> request("p" + i, 0, "b")).toList()));
    logs.advanceSeconds(2);
    logs.restart(1);

    assertThat(logs.append(1, request("p0", 0, "b"))).isEqualTo(1);
    assertThat(logs.append(1, request("old", 77, "c"))).isEqualTo(1_001);
  }

  /** redpanda#9820 */
  @Test
  void recordsExpireByTheirAppendTimeEvenInTheActiveSegment() {
    var logs = new SimulatedLogs(3, 8);
    logs.configure(Configure.newBuilder().setRetainMillis(5_000));
    var future = new CommitLogRecord(0, null, new byte[1], List.of(), Long.MAX_VALUE);
    logs.append(1, new AppendRequest().add(RecordConversion.toMessage(future)).build(LOG, "", 0));

    logs.advanceSeconds(4);
    assertThat(logs.describe(1).getFirst()).isZero();
    logs.advanceSeconds(4);

    assertThat(logs.describe(1).getFirst()).isOne();
    assertThat(List.of(1, 2, 3)).allMatch(node -> logs.filesOf(node).isEmpty());
  }

  /** KAFKA-2515 */
  @Test
  void recordThatIsLargerThanAPageIsDelivered() {
    var logs = new SimulatedLogs(3, 9);
    String large = "x".repeat(AppendRequest.MAX_VALUE_BYTES);
    logs.append(1, request("", 0, "a", large, "b"));

    assertThat(logs.read(2, OptionalLong.of(0)).equals(List.of("a", large, "b"))).isTrue();
  }

  /** dragonboat#156 */
  @Test
  void filesThatAreOlderThanTheSnapshotAreNoticedAndCompleted() throws IOException {
    var logs = new SimulatedLogs(3, 10);
    logs.fill(1, 60);
    logs.advanceSeconds(40);
    Disk disk = logs.diskOf(2);
    logs.cluster.node(2).kill();
    byte[] older = Arrays.copyOf(disk.read(logs.folder + "54.store"), 300);
    disk.delete(logs.folder + "54.store");
    disk.write(logs.folder + "54.store", 0, ByteBuffer.wrap(older));
    disk.delete(logs.folder + "9.store");

    logs.start(2);

    logs.awaitEqualFiles(1, 2, 3);
    logs.assertComplete(2);
  }

  @Test
  void soleReplicaNamesItsDamageAndServesTheRest() throws IOException {
    var logs = new SimulatedLogs(1, 11);
    logs.fill(1, 20);
    logs.advanceSeconds(1);
    Map<String, String> intact = logs.filesOf(1);
    logs.flipBit(1, "0.store", 300);
    logs.flipBit(1, "9.index", 11);

    assertFails(Code.DATA_LOSS, "continue at offset 2", () -> logs.read(1, OptionalLong.of(0)));
    assertThat(logs.read(1, OptionalLong.of(2))).hasSize(18).startsWith(contentOf(2));
    logs.advanceSeconds(2);
    assertThat(logs.issuesOf(1)).contains("1 files are damaged", "0.store");
    assertThat(logs.filesOf(1).get(logs.folder + "9.index"))
        .isEqualTo(intact.get(logs.folder + "9.index"));
  }
}
