package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import org.junit.jupiter.api.Test;

/** Tests how often a worker repeats a call to a client whose reply is lost. */
final class BuildNegotiationTest {

  private int calls;

  private String replyAtCall(int number) {
    if (++calls < number) {
      throw new RuntimeFailure.Indeterminate("the channel closed");
    }
    return "reply";
  }

  @Test
  void lostReplyOfAMemberIsRequestedAgain() {
    assertThat(BuildNegotiation.callWithRetries(() -> replyAtCall(3), () -> true))
        .isEqualTo("reply");
  }

  @Test
  void attemptsAreLimited() {
    assertThatThrownBy(() -> BuildNegotiation.callWithRetries(() -> replyAtCall(99), () -> true))
        .hasMessage("the channel closed");
    assertThat(calls).isEqualTo(BuildNegotiation.MAX_ATTEMPTS);
  }

  @Test
  void formerMemberIsNotCalledAgain() {
    assertThatThrownBy(() -> BuildNegotiation.callWithRetries(() -> replyAtCall(2), () -> false))
        .hasMessage("the channel closed");
  }
}
