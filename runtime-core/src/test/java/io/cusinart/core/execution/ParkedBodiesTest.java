package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.serialization.StatelessComputations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A body waits for a child process, on a system that may not report the child's CPU time. */
@Tag("cluster")
final class ParkedBodiesTest {
  private static final NodeId NODE = new NodeId("a");

  private final PoolThreads pool = new PoolThreads(NODE);

  private static TaskAttempt createAttempt() {
    var context =
        new AttemptContext(
            NODE,
            Orders.CODEC,
            new StatelessComputations(Orders.CODEC),
            TaskServices.onlyEngine(() -> {
              throw new IllegalStateException("this task submits nothing");
            }),
            new LoadSampler(() -> new LoadReport(7, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, null), () -> 0),
            () -> 0,
            () -> -1,
            new HeapWatch(900, () -> new HeapWatch.Reading(0, 0), _ -> 0));
    return new TaskAttempt(
        Orders.order(1).computing(new Orders.Size()), _ -> {}, context, (_, _) -> {});
  }

  private ParkedBodies.Result inspect(RunningBody body, Optional<Duration> cpuTime) {
    return new ParkedBodies(pool, _ -> cpuTime).inspect(List.of(body), 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void childWithAnUnknownCpuTimeIsPresumedToCompute(boolean shipped) throws Exception {
    TaskAttempt attempt = createAttempt();
    Process child = new ProcessBuilder("cat").start();
    Thread thread = pool.newCpuThread(new FutureTask<Integer>(child::waitFor));
    try {
      if (shipped) {
        attempt.addProcess(child);
      }
      thread.start();
      var body = new RunningBody(attempt, thread, Optional.empty());
      await().until(() -> inspect(body, Optional.of(Duration.ZERO)).idle().contains(attempt));

      assertThat(inspect(body, Optional.empty())).isEqualTo(new ParkedBodies.Result(Set.of(), 1));
    } finally {
      child.destroyForcibly().waitFor();
      thread.join();
    }
  }
}
