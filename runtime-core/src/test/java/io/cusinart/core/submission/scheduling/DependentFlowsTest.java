package io.cusinart.core.submission.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Priority;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DependentFlowsTest {

  private final HeldTasks<String> held = new HeldTasks<>();
  private long sequence;

  private void hold(String name, Priority priority, boolean dependent) {
    var flow = new HeldTasks.FlowKey("job", priority, "anywhere", dependent);
    held.add(new HeldTasks.Ticket<>(name, flow, 1, sequence++, 0), 0);
  }

  private List<String> dispatchAll() {
    var order = new ArrayList<String>();
    while (!held.isEmpty()) {
      HeldTasks.Ticket<String> next = held.startRound().next(0).orElseThrow().ticket();
      held.dispatched(next, 1_000_000, 0);
      order.add(next.task());
    }
    return order;
  }

  @Test
  void dependentsPassOlderSourcesButNotTasksOfAHigherPriority() {
    hold("urgent", Priority.HIGH, false);
    hold("source 1", Priority.NORMAL, false);
    hold("source 2", Priority.NORMAL, false);
    hold("dependent 1", Priority.NORMAL, true);
    hold("dependent 2", Priority.NORMAL, true);

    assertThat(dispatchAll())
        .containsExactly("urgent", "dependent 1", "dependent 2", "source 1", "source 2");
  }
}
