package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.process.JavaProcess;
import io.cusinart.testkit.nodes.WorkerMain;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * One node is repeatedly paused and finally terminated, while the others are under load. It may be
 * removed from the cluster, but the others never are.
 *
 * <p>{@code -Dcusinart.test.sick=20} sets the number of rounds. Fails, because all five nodes are
 * removed, with the split brain resolver's {@code active-strategy = down-all} and {@code
 * stable-after = 300ms}.
 */
@Tag("long")
@Timeout(2_400)
final class SickNodeIT {

  private static final int TIMES = Integer.getInteger("cusinart.test.sick", 2);
  private static final int NODES = 5;
  private static final int WINDOW = 20;
  private static final int PAUSES = 4;

  /** Times of the pauses: long enough for the node to be suspected, and shorter, alternately. */
  private static final List<Duration> PAUSE_TIMES =
      List.of(Duration.ofMillis(3_500), Duration.ofSeconds(2));

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(40);

  @RegisterExtension
  final FaultTrace trace = new FaultTrace(Boolean.getBoolean("cusinart.test.trace"));

  @Test
  void healthyNodesAreNotRemovedBecauseOfAFailingOne() throws Exception {
    try (Workers workers = Workers.start(NODES, trace)) {
      for (int time = 0; time < TIMES; time++) {
        String sick = workers.names().get(time % NODES);
        int before = removals(workers, workers.names());
        int own = removals(workers, List.of(sick));
        try (ChannelScenario scenario =
            new ChannelScenario(
                trace, workers, List.of(), new RetryBudget(System.nanoTime()), WINDOW)) {
          pauseRepeatedly(workers, sick, PAUSE_TIMES.get(time % PAUSE_TIMES.size()));
          terminate(workers, sick);
          scenario.awaitMore(500);
          scenario.finish();
        }
        int after = removals(workers, workers.names()) - removals(workers, List.of(sick)) + own;
        assertThat(after).as("removals of the healthy in time %d", time).isEqualTo(before);
        workers.startAgain(sick);
        workers.awaitUp(sick);
      }
      System.out.printf("A sick node of %d, %d times: no other was removed%n", NODES, TIMES);
    }
  }

  private static int removals(Workers workers, List<String> names) {
    return names.stream().mapToInt(name -> workers.printed(WorkerMain.removedLine(name))).sum();
  }

  private void pauseRepeatedly(Workers workers, String sick, Duration time) {
    for (int i = 0; i < PAUSES; i++) {
      workers.pause(sick);
      pass(time);
      workers.resume(sick);
      pass(time);
    }
  }

  /**
   * Terminates the node while it is paused, so that it shuts down with an outdated view of the
   * cluster.
   */
  private void terminate(Workers workers, String sick) {
    JavaProcess process = workers.process(sick);
    workers.pause(sick);
    process.terminate();
    pass(PAUSE_TIMES.getFirst());
    workers.resume(sick);
    trace.event("%s has ended with %d".formatted(sick, process.awaitExit(EXIT_TIMEOUT)));
  }

  private static void pass(Duration time) {
    long endsNanos = System.nanoTime() + time.toNanos();
    Awaitility.await("time to pass")
        .pollDelay(time)
        .atMost(time.plusSeconds(10))
        .until(() -> System.nanoTime() - endsNanos >= 0);
  }
}
