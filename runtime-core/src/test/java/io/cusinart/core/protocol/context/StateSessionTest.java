package io.cusinart.core.protocol.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import io.cusinart.core.services.ProtocolFailure;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tokens that a node keeps and sends. */
final class StateSessionTest {

  private static final StateToken FIRST = StateToken.of(-7, 3);
  private static final StateToken SECOND = StateToken.of(9, 1L << 60);

  private long seconds;
  private final StateSession session =
      new StateSession(() -> Duration.ofSeconds(seconds).toNanos());

  @Test
  void lateReplyDoesNotLowerTheToken() {
    session.observe(FIRST);
    session.observe(StateToken.of(-7, 2).merge(SECOND));

    assertThat(session.token().numbers()).isEqualTo(Map.of(-7L, 3L, 9L, 1L << 60));
  }

  @Test
  void writeIsKeptForAMinuteAndIsNotRenewedByAnEcho() {
    seconds = 59;
    session.observe(FIRST);
    seconds = 119;
    session.observe(SECOND);
    assertThat(session.token()).isEqualTo(FIRST.merge(SECOND));

    seconds = 120;
    session.observe(FIRST);
    assertThat(session.token()).isEqualTo(SECOND);
    seconds = 1_000;
    assertThat(session.token()).isEqualTo(StateToken.NONE);
  }

  @Test
  void headerKeepsInheritedWritesAndIsHiddenFromPropagators() {
    Map<String, String> own = Map.of("user", "ada");
    Map<String, String> headers = StateHeader.add(StateHeader.add(own, FIRST), SECOND);

    assertThat(StateHeader.read(headers)).isEqualTo(FIRST.merge(SECOND));
    assertThat(ContextHeaders.ofPropagators(headers)).isEqualTo(own);
  }

  @Test
  void malformedTokensAreRefused() throws InterruptedException {
    Fuzz.of(
            "state-token",
            Stream.of(FIRST.merge(SECOND).toBytes()),
            ProtocolFailure.class,
            StateToken::fromBytes)
        .repeatably(2_000);
    assertThat(StateToken.fromText("no token")).isEqualTo(StateToken.NONE);
  }

  @Test
  void taskOfAJobWaitsForAllWritesExceptThoseOfThatJob() {
    session.observe(FIRST, "earlier job");
    session.observe(SECOND, "job");

    assertThat(session.tokenFor("job")).isEqualTo(FIRST);
    assertThat(session.tokenFor("earlier job")).isEqualTo(FIRST.merge(SECOND));
    assertThat(session.tokenFor(null)).isEqualTo(FIRST.merge(SECOND));
  }

  @Test
  void writeOfTheProgramCountsAlthoughTheJobHasReportedItsNumber() {
    session.observe(FIRST, "job");
    session.observe(FIRST);
    session.observe(SECOND, "job");

    assertThat(session.tokenFor("job")).isEqualTo(FIRST);
  }
}
