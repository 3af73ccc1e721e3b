package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.Options;
import io.cusinart.api.Receipt;
import io.cusinart.api.TaskContext;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Small inputs with retries travel in batches, and still behave as separate tasks. */
@Tag("cluster")
@Timeout(120)
final class RetriedInputsTest {

  private static final Options RETRIED = Options.DEFAULT.withRetryOfFailures();
  private static final int COUNT = 10_000;
  private static final List<Integer> INPUTS = IntStream.range(0, COUNT).boxed().toList();
  private static final Map<Integer, Integer> RUNS = new ConcurrentHashMap<>();
  private static final Semaphore GATE = new Semaphore(0);
  private static final AtomicBoolean BLOCKED = new AtomicBoolean();

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @BeforeAll
  static void startCluster() {
    cluster = LocalCluster.start(2, NodeSettings.defaults());
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static ExecutionEngine engine() {
    return cluster.nodes().getFirst().engine();
  }

  private static boolean isBatched(TaskContext task) {
    return task.getClass().getSimpleName().equals("ElementContext");
  }

  /** Repeats a job until it has had batches, which need a measured and short run time. */
  private static void repeatUntilBatched(Callable<Boolean> job) {
    await().atMost(Duration.ofSeconds(100)).pollInSameThread().until(job);
  }

  /** The inputs that end in 01, 02 and 03 fail once, twice and three times. */
  record Flaky() implements DistributedComputation<Integer, Boolean> {

    static int failuresOf(int input) {
      return input % 100 <= 3 ? input % 100 : 0;
    }

    @Override
    public Boolean execute(Integer input, TaskContext task) {
      if (RUNS.merge(input, 1, Integer::sum) <= failuresOf(input)) {
        throw new IllegalStateException("input " + input + " fails");
      }
      return isBatched(task);
    }
  }

  @Test
  void eachInputHasItsOwnAttemptsAndFailure() {
    repeatUntilBatched(() -> {
      RUNS.clear();
      try (var stream = engine().stream(new Flaky(), INPUTS, RETRIED)) {
        List<InputOutcome<Integer, Boolean>> all = stream.toList();
        assertThat(all).hasSize(COUNT).allSatisfy(RetriedInputsTest::checkAttempts);
        return all.stream().anyMatch(each -> each.input() % 100 == 2 && each.orThrow());
      }
    });
  }

  private static void checkAttempts(InputOutcome<Integer, Boolean> result) {
    int failures = Flaky.failuresOf(result.input());
    var ends = new ArrayList<>(Collections.nCopies(failures, Receipt.End.FAILED));
    if (failures < 3) {
      ends.add(Receipt.End.COMPLETED);
    } else {
      assertThatThrownBy(result::orThrow)
          .hasMessageContaining("input " + result.input() + " fails");
    }
    assertThat(result.outcome().receipt().attempts()).map(Receipt.Attempt::end).isEqualTo(ends);
    assertThat(RUNS.get(result.input())).isEqualTo(ends.size());
  }

  @Test
  void noInputSeesWhatAnotherHasChangedInTheComputationOrTheThread() {
    var seen = new ArrayList<Integer>();
    DistributedComputation<Integer, String> careless =
        (input, task) -> {
          boolean fresh = seen.isEmpty() && !Thread.currentThread().getName().equals("renamed");
          seen.add(input);
          Thread.currentThread().setName("renamed");
          return !fresh ? "changed" : isBatched(task) ? "batched" : "single";
        };

    repeatUntilBatched(() -> {
      Set<String> results = Set.copyOf(engine().mapAll(careless, INPUTS, RETRIED));
      assertThat(results).doesNotContain("changed");
      return results.contains("batched");
    });
  }

  @Test
  void anInputThatBlocksDelaysNoOtherOfItsBatch() {
    DistributedComputation<Integer, Integer> blocksOnce =
        (input, task) -> {
          if (input > COUNT / 2 && isBatched(task) && !BLOCKED.getAndSet(true)) {
            GATE.acquire();
          }
          return input;
        };

    repeatUntilBatched(() -> {
      try (var stream = engine().stream(blocksOnce, INPUTS, RETRIED)) {
        assertThat(stream.limit(COUNT - 1)).hasSize(COUNT - 1).allMatch(InputOutcome::isCompleted);
      }
      return BLOCKED.get();
    });
  }
}
