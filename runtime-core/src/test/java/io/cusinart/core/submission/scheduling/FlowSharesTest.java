package io.cusinart.core.submission.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Priority;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs with endless inputs compete for simulated threads. */
final class FlowSharesTest {
  private static final long MILLI = 1_000_000;

  private record Job(Priority priority, long millis) {}

  private record Running(Job job, HeldTasks.Usage usage, long endMillis) {}

  private final HeldTasks<Job> held = new HeldTasks<>();
  private long sequence;

  private void hold(Job job) {
    var flow = new HeldTasks.FlowKey(job, job.priority(), "anywhere");
    held.add(new HeldTasks.Ticket<>(job, flow, 1, sequence++, job.millis() * MILLI), 0);
  }

  private Running dispatch(int threads, long nowMillis) {
    HeldTasks.Ticket<Job> next = held.startRound().next(0).orElseThrow().ticket();
    hold(next.task());
    HeldTasks.Usage usage = held.dispatched(next, next.predictedNanos(), 0);
    usage.setPoolThreads(threads);
    usage.add(1);
    return new Running(next.task(), usage, nowMillis + next.task().millis());
  }

  @ParameterizedTest
  @CsvSource({
    "2, NORMAL, NORMAL, 45, 55",
    "3, NORMAL, NORMAL, 30, 70",
    "48, NORMAL, NORMAL, 45, 55",
    "48, HIGH, LOW, 85, 92",
    "48, NORMAL, HIGH, 28, 38",
    "2, HIGH, LOW, 45, 92"
  })
  void shortTasksGetTheirPercentageOfTheThreadsBesideLongOnes(
      int threads, Priority ofShort, Priority ofLong, long least, long most) {
    var brief = new Job(ofShort, 400);
    hold(new Job(ofLong, 60_000));
    hold(brief);
    var running = new PriorityQueue<>(Comparator.comparingLong(Running::endMillis));
    long now = 0;
    long briefMillis = 0;
    while (now < 300_000) {
      while (running.size() < threads) {
        running.add(dispatch(threads, now));
      }
      Running ended = running.remove();
      now = ended.endMillis();
      ended.usage().add(-1);
      briefMillis += ended.job().equals(brief) ? brief.millis() : 0;
    }

    assertThat(100 * briefMillis / (now * threads)).isBetween(least, most);
  }

  @ParameterizedTest
  @CsvSource({"24, 0, 24", "33, 0, 16", "24, 60000, 16"})
  void aShareLapsesOnlyForOverdueTasksThatFitIntoThePools(
      int count, long predictedMillis, int started) {
    var endless = new Job(Priority.NORMAL, 400);
    var waiting = new Job(Priority.NORMAL, predictedMillis);
    hold(endless);
    IntStream.range(0, count).forEach(_ -> hold(waiting));
    var ending = new ArrayDeque<HeldTasks.Usage>();
    int waits = 0;

    for (long now = 0; now < 30_000 * MILLI; now += 20 * MILLI) {
      HeldTasks.Ticket<Job> next = held.startRound().next(now).orElseThrow().ticket();
      hold(endless);
      HeldTasks.Usage usage = held.dispatched(next, next.predictedNanos(), now);
      usage.setPoolThreads(32);
      usage.add(1);
      if (next.task().equals(waiting)) {
        waits++;
      } else {
        ending.add(usage);
      }
      if (waits + ending.size() == 32) {
        ending.remove().add(-1);
      }
    }

    assertThat(waits).isEqualTo(started);
  }

  @Test
  void tasksThatWaitForEachOtherKeepTheirTurnsBesideAJobThatHasItsShare() {
    var waiting = new Job(Priority.NORMAL, 11);
    hold(new Job(Priority.NORMAL, 10));
    var _ = dispatch(2, 0);
    hold(waiting);
    int parked = 0;
    for (int i = 0; i < 100; i++) {
      Running next = dispatch(2, 0);
      if (next.job().equals(waiting)) {
        parked++;
      } else {
        next.usage().add(-1);
      }
    }

    assertThat(parked).isGreaterThan(40);
  }
}
