package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Options;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.StateHeader;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.serialization.Payload;
import org.junit.jupiter.api.Test;

/** The writes to replicated state for which the next input of a job waits. */
final class SiblingWritesTest extends SubmitterFixture {
  private static final StateToken WRITES = StateToken.of(A, 5);

  private StateToken tokenOfSecondInput(TaskGroup.Kind kind, boolean firstSucceeds) {
    workers(A);
    group = new TaskGroup(kind);
    submit(2, Options.DEFAULT);
    AttemptKey first = sent().getFirst();
    tasks.observeWrites(
        firstSucceeds
            ? new Reply.Completed(first, Payload.EMPTY, new Reply.Timing(0, 1), null)
            : new Reply.GivenUp(first, true),
        WRITES);
    completeLast();
    return StateHeader.read(requests(Request.RunTask.class).get(1).originOrNone().headers());
  }

  @Test
  void onlyTheCallerOfMapAllWaitsForASuccessfulInput() {
    assertThat(tokenOfSecondInput(TaskGroup.Kind.MAP_ALL, true)).isEqualTo(StateToken.NONE);
    assertThat(tasks.session().token()).isEqualTo(WRITES);
  }

  @Test
  void writesOfAnAttemptThatMayBeRetriedAreAwaited() {
    assertThat(tokenOfSecondInput(TaskGroup.Kind.MAP_ALL, false)).isEqualTo(WRITES);
  }

  @Test
  void inputOfAStreamWaitsBecauseItMayDependOnAnEarlierResult() {
    assertThat(tokenOfSecondInput(TaskGroup.Kind.STREAM, true)).isEqualTo(WRITES);
  }
}
