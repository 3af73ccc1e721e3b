package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Priority;
import io.cusinart.core.TestSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Simulates random trees of tasks that wait for their own tasks, on one to three nodes with one or
 * two slots each. One body takes one step at a time, and some are cancelled.
 */
final class TaskSlotsSimulationTest {

  private static final int SEEDS = TestSeed.count(150);
  private static final int MOST_ROOTS = 400;
  private static final int MOST_DEPTH = 12;

  private enum State {
    QUEUED,
    RUNNING,
    WAITING,
    /** All its tasks have ended, but too many other bodies run. */
    RETURNING,
    ENDED
  }

  private static final class Task implements NestedQueue.Entry {
    final int depth;
    final Node node;
    final @Nullable Task parent;
    final boolean oneByOne;
    final List<Task> submitted = new ArrayList<>();
    State state = State.QUEUED;
    int childrenToCome;
    int open;

    Task(@Nullable Task parent, Node node, int children, boolean oneByOne) {
      this.parent = parent;
      this.depth = parent == null ? 0 : parent.depth + 1;
      this.node = node;
      this.childrenToCome = children;
      this.oneByOne = oneByOne;
    }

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

    @Override
    public int depth() {
      return depth;
    }
  }

  private static final class Node {
    final NestedQueue<Task> queue = new NestedQueue<>(1_000_000, Long.MAX_VALUE);
    final TaskSlots<Task> slots;

    Node(int count) {
      slots = new TaskSlots<>(count, 16, queue);
    }
  }

  private static final class Cluster {
    final Random random;
    final List<Node> nodes = new ArrayList<>();

    /** The tasks that run or return, and can therefore take a step. */
    final List<Task> active = new ArrayList<>();

    int ended;
    int submitted;

    Cluster(long seed) {
      random = new Random(seed);
      for (int i = random.nextInt(1, 4); i > 0; i--) {
        nodes.add(new Node(random.nextInt(1, 3)));
      }
      int roots = random.nextInt(1, MOST_ROOTS);
      for (int i = 0; i < roots; i++) {
        submit(null);
      }
    }

    void submit(@Nullable Task parent) {
      int depth = parent == null ? 0 : parent.depth + 1;
      int children = depth >= MOST_DEPTH ? 0 : random.nextInt(depth == 0 ? 4 : 3);
      Node node = nodes.get(random.nextInt(nodes.size()));
      var task = new Task(parent, node, children, random.nextBoolean());
      submitted++;
      if (parent != null) {
        parent.open++;
        parent.submitted.add(task);
      }
      assertThat(node.queue.offer(task)).isTrue();
    }

    /** Starts all tasks that may start. */
    void fillSlots() {
      for (Node node : nodes) {
        for (Task next = node.slots.startNext(); next != null; next = node.slots.startNext()) {
          next.state = State.RUNNING;
          active.add(next);
        }
      }
    }

    void step() {
      int last = active.size() - 1;
      Collections.swap(active, random.nextInt(active.size()), last);
      Task task = active.get(last);
      if (random.nextInt(200) == 0) {
        cancel(task);
      } else if (task.state == State.RETURNING) {
        resume(task);
      } else if (task.state == State.RUNNING) {
        run(task);
      }
    }

    private void run(Task task) {
      boolean waits = task.open > 0 && (task.oneByOne || task.childrenToCome == 0);
      if (waits) {
        task.state = State.WAITING;
        active.removeLast();
        task.node.slots.release(task);
      } else if (task.childrenToCome > 0) {
        task.childrenToCome--;
        submit(task);
      } else {
        end(task);
      }
    }

    private void resume(Task task) {
      if (task.node.slots.mayReclaim()) {
        task.node.slots.reclaim(task);
        task.state = State.RUNNING;
      }
    }

    private void end(Task task) {
      task.state = State.ENDED;
      task.node.slots.endTask();
      active.removeLast();
      notifyParent(task);
    }

    private void notifyParent(Task task) {
      ended++;
      Task parent = task.parent;
      if (parent != null && --parent.open == 0 && parent.state == State.WAITING) {
        parent.state = State.RETURNING;
        active.add(parent);
      }
    }

    /**
     * Cancels a task and all tasks below it, as the end of a parent does. Running ones soon end by
     * themselves.
     */
    private void cancel(Task task) {
      task.childrenToCome = 0;
      List.copyOf(task.submitted).forEach(this::cancel);
      if (task.state == State.QUEUED && task.node.queue.remove(task)) {
        task.state = State.ENDED;
        notifyParent(task);
      }
    }

    void check() {
      if (active.isEmpty() && ended < submitted) {
        throw new AssertionError("%d of %d ended and nothing runs".formatted(ended, submitted));
      }
      for (Node node : nodes) {
        for (int depth = 0; depth <= MOST_DEPTH; depth++) {
          int waiting = node.slots.waitingAt(depth);
          if (waiting >= node.slots.maxWaiting(depth) + node.slots.count()) {
            throw new AssertionError("%d bodies wait at depth %d".formatted(waiting, depth));
          }
        }
      }
    }
  }

  @Test
  void tasksThatWaitForTheirOwnTasksNeverDeadlock() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + SEEDS; seed++) {
      try {
        var cluster = new Cluster(seed);
        cluster.fillSlots();
        while (!cluster.active.isEmpty()) {
          cluster.step();
          cluster.fillSlots();
          cluster.check();
        }
        assertThat(cluster.ended).isEqualTo(cluster.submitted);
      } catch (AssertionError failed) {
        throw new AssertionError("seed " + seed, failed);
      }
    }
  }
}
