package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Priority;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs with endless tasks compete for the simulated threads of one pool. */
final class ProgramSharesTest {
  private static final long MILLI = 1_000_000;

  private record Program(long id, Priority priority, int depth, long millis, long predictedMillis) {
    Program(long id, long millis) {
      this(id, Priority.NORMAL, 0, millis, millis);
    }
  }

  private record Task(Program of, long sequence) implements NestedQueue.Entry {
    @Override
    public long program() {
      return of.id();
    }

    @Override
    public Priority priority() {
      return of.priority();
    }

    @Override
    public int depth() {
      return of.depth();
    }

    @Override
    public long predictedNanos() {
      return of.predictedMillis() * MILLI;
    }
  }

  private record Running(Task task, ThreadShares.Member thread, long endMillis) {}

  /** Returns the percentage of the run time that the last program gets. */
  private static long shareOfLast(int threads, Program... programs) {
    var queue = new NestedQueue<Task>(1_000, Long.MAX_VALUE / 4);
    queue.threadShares().setPoolThreads(threads);
    long sequence = 0;
    for (Program each : programs) {
      for (int i = 0; i < 2 * threads; i++) {
        queue.offer(new Task(each, sequence++));
      }
    }
    var running = new PriorityQueue<>(Comparator.comparingLong(Running::endMillis));
    long now = 0;
    long ofLast = 0;
    while (now < 600_000) {
      while (running.size() < threads) {
        Task next = Objects.requireNonNull(queue.poll(_ -> true));
        ThreadShares.Member thread = queue.threadShares().newMember();
        thread.occupy(next.program());
        running.add(new Running(next, thread, now + next.of().millis()));
      }
      Running ended = running.remove();
      Program of = ended.task().of();
      now = ended.endMillis();
      ended.thread().leave();
      queue.recordRun(
          of.depth(), of.priority(), ended.task().predictedNanos(), of.millis() * MILLI);
      queue.offer(new Task(of, sequence++));
      ofLast += of.equals(programs[programs.length - 1]) ? of.millis() : 0;
    }
    return 100 * ofLast / (now * threads);
  }

  @Test
  void programsShareTheThreadsWhateverTheirPredictions() {
    var unmeasured = new Program(1, Priority.NORMAL, 0, 6_000, 10);
    assertThat(shareOfLast(2, unmeasured, new Program(2, 400))).isBetween(45L, 55L);
    assertThat(shareOfLast(16, unmeasured, new Program(2, 400))).isBetween(45L, 55L);
  }

  @Test
  void nestedTasksCountTowardsTheShareOfTheirProgram() {
    var nested = new Program(1, Priority.NORMAL, 1, 6_000, 6_000);
    assertThat(shareOfLast(16, nested, new Program(2, 400))).isBetween(45L, 55L);
  }

  @Test
  void noneOfMoreProgramsThanThreadsStarves() {
    assertThat(shareOfLast(2, new Program(1, 400), new Program(2, 400), new Program(3, 6_000)))
        .isBetween(20L, 45L);
    assertThat(shareOfLast(2, new Program(1, 6_000), new Program(2, 7_000), new Program(3, 400)))
        .isBetween(20L, 45L);
  }

  @Test
  void threadWaitsForTheNextTinyTaskOfAProgramThatWouldFallBelowItsShare() {
    var queue = new NestedQueue<Task>(1_000, Long.MAX_VALUE / 4);
    var ended = new Task(new Program(2, 0), 0);
    queue.threadShares().newMember().occupy(2);
    assertThat(Anticipation.waitNanos(queue, ended)).as("nothing waits").isZero();

    queue.offer(new Task(new Program(1, 500), 1));
    assertThat(Anticipation.waitNanos(queue, ended)).as("the other has no thread").isZero();

    queue.threadShares().newMember().occupy(1);
    assertThat(Anticipation.waitNanos(queue, ended)).isEqualTo(50 * MILLI);

    queue.offer(new Task(ended.of(), 2));
    assertThat(Anticipation.waitNanos(queue, ended)).as("the task is here").isZero();
  }

  @Test
  void programsTakeTurnsOnASingleThread() {
    assertThat(shareOfLast(1, new Program(1, 900), new Program(2, 100))).isBetween(9L, 11L);
  }

  @Test
  void priorityIsChargedTheTimeThatItsTasksHaveRun() {
    var understated = new Program(1, Priority.LOW, 0, 6_000, 10);
    assertThat(shareOfLast(2, understated, new Program(2, Priority.HIGH, 0, 400, 400)))
        .isBetween(75L, 92L);
    assertThat(shareOfLast(16, understated, new Program(2, Priority.HIGH, 0, 400, 400)))
        .isBetween(75L, 92L);
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 400", "0, 1, 400", "1, 0, 4000", "0, 1, 40", "3, 1, 40", "1, 2, 4000"})
  void prioritiesShareRunTimeAtAnyDepths(int lowDepth, int highDepth, long lowMillis) {
    var low = new Program(1, Priority.LOW, lowDepth, lowMillis, lowMillis);
    for (long program = 1; program <= 2; program++) {
      assertThat(shareOfLast(8, low, new Program(program, Priority.HIGH, highDepth, 400, 400)))
          .isBetween(86L, 90L);
    }
  }

  @Test
  void noDepthOfAPriorityStarvesThatGetsEveryFourthTurn() {
    var high = new Program(1, Priority.HIGH, 0, 800, 800);
    var shallow = new Program(1, Priority.LOW, 0, 300, 300);
    var deep = new Program(1, Priority.LOW, 1, 300, 300);

    assertThat(shareOfLast(8, high, deep, shallow)).isBetween(2L, 3L);
    assertThat(shareOfLast(8, high, shallow, deep)).isBetween(7L, 9L);
  }

  @Test
  void urgentParentsDoNotAllStartBeforeTheirChildren() {
    var queue = new NestedQueue<Task>(1_000, Long.MAX_VALUE / 4);
    var slots = new TaskSlots<>(1, 256, queue);
    var parent = new Program(1, Priority.HIGH, 0, 0, 0);
    var child = new Program(1, Priority.NORMAL, 1, 1_000, 1_000);
    Stream.iterate(0L, i -> i + 1).limit(100).forEach(i -> queue.offer(new Task(parent, i)));

    for (Task next = slots.startNext(); next != null; next = slots.startNext()) {
      if (next.depth() == 0) {
        slots.release(next);
        queue.offer(new Task(child, next.sequence()));
      } else {
        slots.endTask();
        slots.reclaim(new Task(parent, next.sequence()));
        slots.endTask();
      }
      assertThat(slots.waitingAt(0)).isLessThanOrEqualTo(2);
    }
    assertThat(queue.size()).isZero();
  }

  @Test
  void threadWaitsForTheNextUrgentTaskBesideLongNestedOnes() {
    var queue = new NestedQueue<Task>(1_000, Long.MAX_VALUE / 4);
    queue.threadShares().newMember().occupy(1);
    queue.offer(new Task(new Program(1, Priority.LOW, 1, 500, 500), 1));

    assertThat(Anticipation.waitNanos(queue, new Task(new Program(1, Priority.HIGH, 0, 0, 0), 0)))
        .isEqualTo(50 * MILLI);
  }
}
