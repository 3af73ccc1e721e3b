package io.cusinart.core.submission.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.Outcome;
import io.cusinart.core.submission.task.AttemptResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UnusableRepliesTest {
  private static final NodeId WORKER = new NodeId("old");
  private static final Duration RETRY = Duration.ofSeconds(1);

  @Test
  void aWorkerThatLacksAClassOfTheApiHasRefusedTheTask() {
    String ofTheRelease =
        "cannot decode 212 bytes at Trial: java.lang.NoClassDefFoundError:"
            + " io/cusinart/api/SharedResult";

    assertThat(UnusableReplies.toResult(WORKER, ofTheRelease, RETRY))
        .isEqualTo(
            new AttemptResult.Refused(
                Outcome.Reason.NO_ELIGIBLE_NODE,
                "node old: its version of Cusinart lacks the class io.cusinart.api.SharedResult;"
                    + " upgrade the node",
                RETRY));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cannot decode 9 bytes at Order: java.lang.NoClassDefFoundError: com/example/Price",
        "cannot decode 9 bytes at Order: java.lang.IllegalArgumentException: no price",
        // This task has run, so it must not count as refused.
        "the result cannot be sent: java.lang.NoClassDefFoundError: io/cusinart/api/Parts"
      })
  void everyOtherReplyFailsTheTask(String message) {
    assertThat(UnusableReplies.toResult(WORKER, message, RETRY))
        .isInstanceOfSatisfying(
            AttemptResult.Failed.class,
            failed -> assertThat(failed.cause()).hasMessage("on node old: " + message));
  }
}
