package io.cusinart.chat.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.chat.room.RoomEvent;
import io.cusinart.chat.room.UserId;
import org.junit.jupiter.api.Test;

final class ReplayBufferTest {

  private final ReplayBuffer events = new ReplayBuffer();

  private void say(int times, String text) {
    for (int i = 0; i < times; i++) {
      var _ = events.add(new RoomEvent.Said(new UserId(1, 1), text));
    }
  }

  @Test
  void serverThatReconnectsGetsTheEventsAfterTheLastOneThatItHas() {
    say(10, "x");

    assertThat(events.after(8).orElseThrow())
        .extracting(Message.Numbered::number)
        .containsExactly(9L, 10L, 11L);
    assertThat(events.after(11)).hasValueSatisfying(none -> assertThat(none).isEmpty());
  }

  /** Fails if events that a server missed before its first list of users are lost. */
  @Test
  void serverThatHasReceivedNothingGetsTheWholeListAlsoBeforeTheFirstEvent() {
    assertThat(events.after(0)).isEmpty();
    assertThat(events.after(events.number())).isPresent();
  }

  @Test
  void eventsThatAreNoLongerKeptAreNotReplayed() {
    say(20_001, "x");

    assertThat(events.after(1)).isEmpty();
    assertThat(events.after(2)).isPresent();
    assertThat(events.after(20_003)).as("of another run").isEmpty();
  }

  @Test
  void keptEventsAreLimitedByTheirTextToo() {
    say(100, "x".repeat(1 << 20));

    assertThat(events.after(93)).isPresent();
    assertThat(events.after(92)).isEmpty();
  }

  @Test
  void writersAreKnownAfterTheirLinesWereEvicted() {
    var events = new ReplayBuffer();
    events.add(new RoomEvent.Said(new UserId(1, 1), "received"));
    long first = events.add(new RoomEvent.Said(new UserId(1, 2), "missed")).number();
    long last = events.add(new RoomEvent.Said(new UserId(1, 3), "x".repeat(8 << 20))).number();
    events.add(new RoomEvent.Said(new UserId(1, 4), ""));

    assertThat(events.writersOf(first, last))
        .containsExactlyInAnyOrder(new UserId(1, 2), new UserId(1, 3));
  }
}
