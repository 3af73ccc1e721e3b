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
  private static final RuntimeFailure UNKNOWN = new RuntimeFailure.Invalid("no such value");
  private static final RuntimeFailure SILENT =
      new RuntimeFailure.Unavailable("no answer", Duration.ZERO);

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
    assertThat(ask(UNKNOWN, "value")).isEqualTo("value");
    assertThat(ask(SILENT, "value")).isEqualTo("value");
  }

  @Test
  void valueCountsAsClosedOnlyIfAllOfThemSaySo() {
    assertThatThrownBy(() -> ask(UNKNOWN, UNKNOWN)).isSameAs(UNKNOWN);
    assertThatThrownBy(() -> ask(UNKNOWN, SILENT)).isSameAs(SILENT);
    assertThatThrownBy(() -> ask(SILENT, UNKNOWN)).isSameAs(SILENT);
  }
}
