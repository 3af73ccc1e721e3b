package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.acme.WorkTable;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.SharedResult;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests jobs whose inputs wait for one of two copies for longer than their timeout. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
// The nodes are started before all tests, which NullAway does not recognize.
@SuppressWarnings("NullAway.Init")
final class ScarceCopiesTest {

  private static final List<Integer> INPUTS = IntStream.range(0, 100).boxed().toList();
  private static final Options SHORT = Options.DEFAULT.withTimeout(Duration.ofSeconds(4));
  private static final Queue<Integer> STARTED = new ConcurrentLinkedQueue<>();

  private static LocalCluster cluster;
  private static Cusinart client;

  @BeforeAll
  static void startNodes() {
    cluster =
        LocalCluster.start(
            1, NodeSettings.defaults().withCluster("scarce"), TestBuild.withCode("shipping = on"));
    client = Cusinart.connect(cluster.nodes().getFirst().self().address());
  }

  @AfterAll
  static void stopNodes() {
    client.close();
    cluster.close();
  }

  @BeforeEach
  void forgetStarts() {
    STARTED.clear();
  }

  @AfterEach
  void eachInputHasStartedOnce() {
    assertThat(STARTED).containsExactlyInAnyOrderElementsOf(INPUTS);
  }

  private static DistributedComputation<Integer, Integer> job() {
    var table = new WorkTable();
    return DistributedComputation.blocking((n, _) -> table.keepDuring(n, () -> work(n)));
  }

  /** Lets so much time pass that the inputs together outlast the timeout. */
  private static void work(int input) {
    STARTED.add(input);
    int millis = new SplittableRandom(TestSeed.get() + input).nextInt(80, 120);
    await().pollInSameThread().pollDelay(Duration.ofMillis(millis)).until(() -> true);
  }

  @Test
  void streamOfAThinClientCompletesEveryInput() {
    try (var outcomes = client.engine().stream(job(), INPUTS, SHORT)) {
      assertThat(outcomes.map(each -> each.outcome().orThrow()))
          .containsExactlyInAnyOrderElementsOf(INPUTS);
    }
  }

  @Test
  void waitUsesUpNoAttempt() {
    Options once = SHORT.withDelivery(Delivery.atMostOnce());

    assertThat(client.engine().mapAll(job(), INPUTS, once)).isEqualTo(INPUTS);
  }

  @Test
  void sharedResultsAreComputed() {
    List<SharedResult<Integer>> results =
        client.engine().mapShared(job(), INPUTS, JobOptions.DEFAULT.withTasks(SHORT));
    try {
      assertThat(results.stream().map(SharedResult::get)).isEqualTo(INPUTS);
    } finally {
      results.forEach(SharedResult::close);
    }
  }

  @Test
  void nestedJobCompletesWhileItsParentHasACopy() {
    var table = new WorkTable();
    DistributedComputation<Integer, Integer> parent =
        (n, task) ->
            table.keepDuring(
                n, () -> assertThat(task.engine().mapAll(job(), INPUTS, SHORT)).isEqualTo(INPUTS));

    assertThat(client.engine().mapAll(parent, List.of(7))).containsExactly(7);
  }
}
