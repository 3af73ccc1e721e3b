package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A producer on a simulated node, while the other two are away. */
@Tag("pure")
final class IdempotentSenderTest {

  private final SimulatedLogs logs = new SimulatedLogs(3, TestSeed.get());
  private final int own = logs.leaderSeenBy(1);
  private final List<Integer> others = List.of(own % 3 + 1, (own + 1) % 3 + 1);
  private final List<CompletionStage<Result>> appends = new ArrayList<>();

  private void appendPair(IdempotentSender sender) {
    long offset = 2L * appends.size();
    appends.add(
        sender.send(
            SimulatedLogs.request(
                "", 0, SimulatedLogs.contentOf(offset), SimulatedLogs.contentOf(offset + 1))));
  }

  /** The leader stores the second append without a quorum, so its outcome is unknown. */
  private void appendThroughAnOutageOf40Seconds(Duration retryFor) {
    var sender = new IdempotentSender(logs.on(own), retryFor);
    appendPair(sender);
    logs.advanceSeconds(1);
    others.forEach(each -> logs.cluster.node(each).kill());
    for (int i = 0; i < 40; i++) {
      appendPair(sender);
      logs.advanceSeconds(1);
    }
    for (int each : others) {
      logs.start(each);
      logs.advanceSeconds(10);
      appendPair(sender);
    }
  }

  @Test
  void everyRecordIsAppendedOnceAndInOrder() {
    appendThroughAnOutageOf40Seconds(Duration.ofMinutes(2));

    for (int i = 0; i < appends.size(); i++) {
      assertThat(logs.cluster.await(appends.get(i)).getOffset()).isEqualTo(2L * i);
    }
    assertThat(logs.describe(own).getNext()).isEqualTo(2L * appends.size());
    logs.assertComplete(own);
  }

  @Test
  void nothingFollowsAnAppendThatWasGivenUp() {
    appendThroughAnOutageOf40Seconds(Duration.ofSeconds(15));

    SimulatedLogs.assertFails(
        Code.UNKNOWN, "did not reply", () -> logs.cluster.await(appends.get(1)));
    for (CompletionStage<Result> each : appends.subList(2, appends.size())) {
      SimulatedLogs.assertFails(Code.UNAVAILABLE, "has stopped", () -> logs.cluster.await(each));
    }
    assertThat(logs.describe(own).getNext()).isIn(2L, 4L);
    logs.assertComplete(own);
  }
}
