package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the short forms of the engine's calls on real nodes. */
@Tag("cluster")
@Timeout(60)
final class MapAllTest {

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  record Parse() implements DistributedComputation<String, Integer> {
    @Override
    public Integer execute(String text, TaskContext context) {
      return Integer.parseInt(text);
    }
  }

  @BeforeAll
  static void startCluster() {
    cluster = Cusinart.local(2);
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @Test
  void resultsOfMoreInputsThanFitInFlightHaveTheOrderOfTheInputs() {
    List<Integer> numbers = IntStream.range(0, 40_000).boxed().toList();

    assertThat(cluster.engine().mapAll(new Parse(), numbers.stream().map(String::valueOf).toList()))
        .isEqualTo(numbers);
  }

  @Test
  void noInputsHaveNoResults() {
    assertThat(cluster.engine().mapAll(new Parse(), List.of())).isEmpty();
  }

  @Test
  void firstFailureIsThrownAndEndsEndlessInputs() {
    Iterable<String> endless = () -> Stream.iterate("x", _ -> "1").iterator();

    assertThatThrownBy(() -> cluster.engine().mapAll(new Parse(), endless))
        .isInstanceOf(RuntimeFailure.ComputationFailed.class)
        .hasMessageContaining("NumberFormatException");
  }

  @Test
  void interruptEndsTheWaitForResults() {
    TaskGate gate = TaskGate.create();
    var thrown = new CompletableFuture<Throwable>();
    Thread caller =
        Thread.ofVirtual()
            .uncaughtExceptionHandler((_, failure) -> thrown.complete(failure))
            .start(() -> cluster.engine().mapAll(gate.heldTask(), List.of(1)));
    gate.awaitStarted(1);

    caller.interrupt();

    assertThat(thrown.join()).isInstanceOf(CancellationException.class);
    gate.open();
  }

  @Test
  void bodyOfATaskCollectsTheResultsOfNestedTasks() {
    DistributedComputation<String, List<Integer>> parseWords =
        (line, task) -> task.engine().mapAll(new Parse(), List.of(line.split(" ", -1)));

    assertThat(cluster.engine().submit(parseWords, "3 1 2").join()).containsExactly(3, 1, 2);
  }

  @Test
  void taskRunsOnTheNodeWithTheGivenId() {
    DistributedComputation<String, String> where = (_, task) -> task.node().value();

    for (NodeInfo node : cluster.engine().nodes()) {
      Options there = Options.DEFAULT.withTarget(Target.node(node.id()));
      assertThat(cluster.engine().submit(where, "", there).join()).isEqualTo(node.id().value());
    }
  }
}
