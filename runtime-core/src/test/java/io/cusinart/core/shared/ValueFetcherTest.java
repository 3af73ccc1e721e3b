package io.cusinart.core.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValueFetcherTest {
  private static final PeerId FIRST = new PeerId(new NodeId("c"), 1);
  private static final PeerId SECOND = new PeerId(new NodeId("c"), 2);
  private final RuntimeFailure unknown = new RuntimeFailure.Invalid("no such value");
  private final RuntimeFailure silent = new RuntimeFailure.Unavailable("no answer", Duration.ZERO);

  private static String ask(Object first, Object second) {
    return ValueFetcher.askEach(
        List.of(FIRST, SECOND),
        peer -> {
          Object reply = peer.equals(FIRST) ? first : second;
          if (reply instanceof RuntimeFailure failure) {
            throw failure;
          }
          return (String) reply;
        });
  }

  @Test
  void valueIsFoundAtAnyNodeWithTheNameOfItsOwner() {
    assertThat(ask(unknown, "value")).isEqualTo("value");
    assertThat(ask(silent, "value")).isEqualTo("value");
  }

  @Test
  void valueCountsAsClosedOnlyIfAllOfThemSaySo() {
    assertThatThrownBy(() -> ask(unknown, unknown)).isSameAs(unknown);
    assertThatThrownBy(() -> ask(unknown, silent)).isSameAs(silent);
    assertThatThrownBy(() -> ask(silent, unknown)).isSameAs(silent);
  }
}
