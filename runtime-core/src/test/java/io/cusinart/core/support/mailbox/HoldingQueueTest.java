package io.cusinart.core.support.mailbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each message is a number, which is also its weight. */
final class HoldingQueueTest {

  private static final int LIMIT = 1_000_000;

  private final HoldingQueue.SharedLimit limit = new HoldingQueue.SharedLimit(LIMIT);
  private final HoldingQueue<Integer> queue = new HoldingQueue<>(each -> each, limit);
  private final HoldingQueue<Integer> other = new HoldingQueue<>(each -> each, limit);
  private final List<Integer> sent = new ArrayList<>();

  @Test
  void laterMessageDoesNotOvertakeOneThatTheChannelHasRejected() {
    queue.useChannel(each -> each < 100 && sent.add(each));
    List.of(1, 500, 2).forEach(queue::send);

    assertThat(queue.trySend(3)).isFalse();
    assertThat(sent).containsExactly(1);

    queue.useChannel(sent::add);
    assertThat(sent).containsExactly(1, 500, 2);
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void queueThatUsesUpTheLimitLeavesOthersRoomForSmallMessagesUntilItIsClosed() {
    assertThat(queue.send(2 * LIMIT)).isTrue();
    assertThat(queue.send(1)).isFalse();
    assertThat(other.send(1_000)).isTrue();
    assertThat(other.send(LIMIT / 2)).isFalse();

    queue.close();
    queue.useChannel(sent::add);

    assertThat(other.send(LIMIT / 2)).isTrue();
    assertThat(sent).isEmpty();
  }
}
