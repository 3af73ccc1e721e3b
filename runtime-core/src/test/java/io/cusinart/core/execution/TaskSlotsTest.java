package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Priority;
import org.junit.jupiter.api.Test;

final class TaskSlotsTest {

  private record Task(String name, int depth) implements NestedQueue.Entry {
    @Override
    public long program() {
      return 1;
    }

    @Override
    public Priority priority() {
      return Priority.NORMAL;
    }

    @Override
    public long predictedNanos() {
      return 1;
    }
  }

  private final NestedQueue<Task> queue = new NestedQueue<>(2, Long.MAX_VALUE);
  private final TaskSlots<Task> slots = new TaskSlots<>(1, 8, queue);

  private void offer(String name, int depth) {
    assertThat(queue.offer(new Task(name, depth))).isTrue();
  }

  @Test
  void nestedTaskStartsWhileItsParentWaits() {
    offer("parent", 0);
    assertThat(slots.startNext()).isEqualTo(new Task("parent", 0));
    offer("child", 1);
    assertThat(slots.startNext()).isNull();
    assertThat(slots.isStarved()).isTrue();

    slots.release(new Task("parent", 0));

    assertThat(slots.startNext()).isEqualTo(new Task("child", 1));
  }

  @Test
  void fullQueueOfParentTasksHasRoomForNestedTasks() {
    offer("one", 0);
    offer("two", 0);

    assertThat(queue.offer(new Task("three", 0))).isFalse();
    assertThat(queue.offer(new Task("child", 1))).isTrue();
  }

  @Test
  void endlessNestedTasksDoNotStarveOtherTasks() {
    offer("other", 0);
    int turns = 0;
    for (Task next = null; next == null || next.depth() > 0; turns++) {
      offer("child", 1);
      next = slots.startNext();
      slots.endTask();
    }

    assertThat(turns).isLessThanOrEqualTo(4);
  }

  /** Bodies may wait for a lock that a parent holds while it waits for its task. */
  @Test
  void spareSlotOpensForNestedTasksWhenAllBodiesAreParked() {
    offer("parked", 0);
    slots.startNext();
    offer("child", 1);
    offer("other", 0);

    for (int i = 0; i < 20; i++) {
      assertThat(slots.openSpareIfBlocked(false)).as("bodies compute").isFalse();
    }
    while (!slots.openSpareIfBlocked(true)) {
      assertThat(slots.startNext()).isNull();
    }

    assertThat(slots.startNext()).isEqualTo(new Task("child", 1));
    assertThat(slots.startNext()).as("not for tasks of programs").isNull();
  }
}
