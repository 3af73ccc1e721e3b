package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Priority;
import io.cusinart.core.TestSeed;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class TaskQueueTest {

  private static final long MILLI = 1_000_000;

  private static final class WaitingTask implements TaskQueue.Entry {
    private final Priority priority;
    private final long predictedNanos;

    WaitingTask(Priority priority, long predictedNanos) {
      this.priority = priority;
      this.predictedNanos = predictedNanos;
    }

    @Override
    public long program() {
      return 1;
    }

    @Override
    public Priority priority() {
      return priority;
    }

    @Override
    public long predictedNanos() {
      return predictedNanos;
    }
  }

  private static WaitingTask waiting(Priority priority, long predictedNanos) {
    return new WaitingTask(priority, predictedNanos);
  }

  private static void withRandomSeeds(Consumer<SplittableRandom> test) {
    for (int i = 0; i < 20; i++) {
      long seed = TestSeed.get() + i;
      try {
        test.accept(new SplittableRandom(seed));
      } catch (AssertionError failed) {
        throw new AssertionError("with seed " + seed, failed);
      }
    }
  }

  private static Priority any(SplittableRandom random) {
    Priority[] all = Priority.values();
    return all[random.nextInt(all.length)];
  }

  /** Turns red when the priorities take turns, or the highest always goes first. */
  @Test
  void prioritiesShareRunTimeByTheirWeights() {
    withRandomSeeds(random -> {
      var queue =
          new TaskQueue<WaitingTask>(
              1_000_000, Long.MAX_VALUE / 4, new ThreadShares(), new PriorityShares());
      for (Priority priority : Priority.values()) {
        long most = random.nextLong(200_000, 5 * MILLI);
        for (long left = 20_000 * MILLI; left > 0; ) {
          WaitingTask each = waiting(priority, random.nextLong(1_000, most));
          left -= each.predictedNanos();
          assertThat(queue.offer(each)).isTrue();
        }
      }
      Map<Priority, Long> served = new EnumMap<>(Priority.class);
      for (long all = 13_000 * MILLI; all > 0; ) {
        WaitingTask next = polled(queue);
        all -= next.predictedNanos();
        served.merge(next.priority(), next.predictedNanos(), Long::sum);
      }

      assertThat(served.get(Priority.HIGH)).isBetween(7_900 * MILLI, 8_100 * MILLI);
      assertThat(served.get(Priority.NORMAL)).isBetween(3_900 * MILLI, 4_100 * MILLI);
      assertThat(served.get(Priority.LOW)).isBetween(900 * MILLI, 1_100 * MILLI);
    });
  }

  private static WaitingTask polled(TaskQueue<WaitingTask> queue) {
    return Objects.requireNonNull(queue.poll(), "nothing waits");
  }

  /** Turns red when the highest priority always goes first. */
  @Test
  void floodOfUrgentTasksDoesNotStarveALowOne() {
    var queue =
        new TaskQueue<WaitingTask>(
            1_000, Long.MAX_VALUE / 4, new ThreadShares(), new PriorityShares());
    WaitingTask before = waiting(Priority.LOW, MILLI);
    WaitingTask low = waiting(Priority.LOW, MILLI);
    queue.offer(before);
    queue.offer(low);
    int urgent = 0;
    WaitingTask next = null;
    while (next != low && urgent < 1_000) {
      queue.offer(waiting(Priority.HIGH, MILLI));
      next = polled(queue);
      urgent += next.priority() == Priority.HIGH ? 1 : 0;
    }

    assertThat(urgent).isBetween(8, 10);
  }

  /** Turns red when an idle priority accumulates credit. */
  @Test
  void idlePriorityAccumulatesNoCredit() {
    var queue =
        new TaskQueue<WaitingTask>(
            1_000, Long.MAX_VALUE / 4, new ThreadShares(), new PriorityShares());
    for (int i = 0; i < 500; i++) {
      queue.offer(waiting(Priority.HIGH, MILLI));
      queue.poll();
    }
    int low = 0;
    for (int i = 0; i < 90; i++) {
      queue.offer(waiting(Priority.LOW, MILLI));
      queue.offer(waiting(Priority.HIGH, MILLI));
    }
    for (int i = 0; i < 90; i++) {
      low += polled(queue).priority() == Priority.LOW ? 1 : 0;
    }

    assertThat(low).isBetween(9, 11);
  }

  /**
   * Turns red when an absurd prediction counts in full: its priority would never be served again.
   */
  @Test
  void absurdPredictionDoesNotBlockItsPriority() {
    var queue =
        new TaskQueue<WaitingTask>(1_000, 10 * MILLI, new ThreadShares(), new PriorityShares());
    queue.offer(waiting(Priority.HIGH, Long.MAX_VALUE));
    queue.poll();
    for (int i = 0; i < 5; i++) {
      queue.offer(waiting(Priority.LOW, MILLI));
    }
    WaitingTask high = waiting(Priority.HIGH, MILLI);
    queue.offer(high);

    assertThat(List.of(polled(queue), polled(queue), polled(queue))).contains(high);
  }

  /** Turns red when the sum of predicted run times has no limit. */
  @Test
  void predictedRunTimeIsLimitedButAnEmptyQueueTakesAnyTask() {
    var queue =
        new TaskQueue<WaitingTask>(1_000, 10 * MILLI, new ThreadShares(), new PriorityShares());

    assertThat(queue.offer(waiting(Priority.NORMAL, 50 * MILLI))).isTrue();
    WaitingTask second = waiting(Priority.HIGH, MILLI);
    assertThat(queue.excessNanos(second)).isEqualTo(MILLI);
    assertThat(queue.offer(second)).isFalse();
    queue.poll();
    assertThat(queue.offer(second)).isTrue();
    assertThat(queue.offer(waiting(Priority.LOW, 9 * MILLI))).isTrue();
    assertThat(queue.offer(waiting(Priority.LOW, 0))).isFalse();
  }

  @Test
  void numberOfWaitingTasksIsLimited() {
    var queue = new TaskQueue<WaitingTask>(1, 10 * MILLI, new ThreadShares(), new PriorityShares());

    assertThat(queue.offer(waiting(Priority.NORMAL, 0))).isTrue();
    assertThat(queue.hasMaxTasks()).isTrue();
    assertThat(queue.offer(waiting(Priority.HIGH, 0))).isFalse();
  }

  /**
   * Compares random operations with a model: no task is lost, duplicated, or overtaken within its
   * priority.
   */
  @Test
  void eachPriorityIsFirstInFirstOutAndSumsStayCorrect() {
    withRandomSeeds(random -> {
      long most = 200 * MILLI;
      var queue = new TaskQueue<WaitingTask>(40, most, new ThreadShares(), new PriorityShares());
      List<WaitingTask> model = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        switch (random.nextInt(5)) {
          case 0, 1, 2 -> {
            WaitingTask each = waiting(any(random), random.nextLong(1_000, 20 * MILLI));
            boolean fits =
                model.size() < 40
                    && (model.isEmpty() || sum(model) + each.predictedNanos() <= most);
            assertThat(queue.offer(each)).isEqualTo(fits);
            if (fits) {
              model.add(each);
            }
          }
          case 3 -> assertPollsTheFirstOfItsPriority(queue, model);
          default -> {
            if (!model.isEmpty()) {
              WaitingTask each = model.remove(random.nextInt(model.size()));
              assertThat(queue.remove(each)).isTrue();
              assertThat(queue.remove(each)).isFalse();
            }
          }
        }
        assertThat(queue.size()).isEqualTo(model.size());
        assertThat(queue.waitingNanos()).isEqualTo(sum(model));
        for (Priority priority : Priority.values()) {
          assertThat(queue.aheadNanos(waiting(priority, 0))).isEqualTo(sum(of(priority, model)));
        }
      }
      assertThat(queue.drain()).containsExactlyInAnyOrderElementsOf(model);
      assertThat(queue.size()).isZero();
    });
  }

  private static void assertPollsTheFirstOfItsPriority(
      TaskQueue<WaitingTask> queue, List<WaitingTask> model) {
    if (model.isEmpty()) {
      assertThat(queue.poll()).isNull();
    } else {
      WaitingTask next = polled(queue);
      assertThat(of(next.priority(), model).getFirst()).isSameAs(next);
      model.remove(next);
    }
  }

  private static List<WaitingTask> of(Priority priority, List<WaitingTask> model) {
    return model.stream().filter(each -> each.priority() == priority).toList();
  }

  private static long sum(List<WaitingTask> waiting) {
    return waiting.stream().mapToLong(WaitingTask::predictedNanos).sum();
  }

  /**
   * Turns red when the cost of a waiting task is added under the old limit and subtracted under the
   * new one.
   */
  @Test
  void changedLimitsRecomputeTheBacklog() {
    var queue =
        new TaskQueue<WaitingTask>(10, 10 * MILLI, new ThreadShares(), new PriorityShares());
    queue.offer(waiting(Priority.NORMAL, 50 * MILLI));

    queue.setLimits(2, 100 * MILLI);

    assertThat(queue.waitingNanos()).isEqualTo(50 * MILLI);
    assertThat(queue.aheadNanos(waiting(Priority.NORMAL, 0))).isEqualTo(50 * MILLI);
    assertThat(queue.offer(waiting(Priority.LOW, 50 * MILLI))).isTrue();
    assertThat(queue.hasMaxTasks()).isTrue();
    queue.setLimits(10, 5 * MILLI);
    queue.poll();
    queue.poll();
    assertThat(queue.waitingNanos()).isZero();
  }
}
