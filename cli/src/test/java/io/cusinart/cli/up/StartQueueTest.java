package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StartQueueTest {
  private final List<Integer> started = new ArrayList<>();

  @Test
  void nextNodeStartsWhenAnEarlierOneHasFinished() {
    var queue = new StartQueue<Integer>(2, started::add);
    List.of(1, 2, 3, 4, 5, 6).forEach(queue::add);
    assertThat(started).containsExactly(1, 2, 3);

    queue.finish(2);
    queue.finish(2);
    assertThat(started).containsExactly(1, 2, 3, 4);

    queue.finish(5);
    queue.finish(1);
    assertThat(started).containsExactly(1, 2, 3, 4, 6);
  }

  @Test
  void moreProcessorsStartMoreNodesAtOnce() {
    var queue = new StartQueue<Integer>(4, started::add);

    List.of(1, 2, 3, 4, 5).forEach(queue::add);

    assertThat(started).containsExactly(1, 2, 3, 4);
  }
}
