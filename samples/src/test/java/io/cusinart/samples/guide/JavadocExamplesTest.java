package io.cusinart.samples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples in the Javadoc of the main types. */
@Tag("cluster")
@Timeout(60)
final class JavadocExamplesTest {

  private static final LocalCluster CLUSTER = Cusinart.local(1);

  private final ExecutionEngine engine = CLUSTER.engine();

  @AfterAll
  static void stopCluster() {
    CLUSTER.close();
  }

  @Test
  void aClientConnectsAndRunsATask() {
    assertThat(lengthOn(CLUSTER.nodes().getFirst().self().address())).isEqualTo(5);
  }

  private static int lengthOn(String address) {
    // tag::connect
    try (Cusinart client = Cusinart.connect(address)) { // such as "127.0.0.1:7000"
      return client.engine().submit((text, task) -> text.length(), "hello").join();
    }
    // end::connect
  }

  @Test
  void aLambdaCapturesAValue() {
    // tag::computation
    String greeting = "Hello, ";
    DistributedComputation<String, String> greet = (name, task) -> greeting + name;
    String result = engine.submit(greet, "Ada").join();
    // end::computation

    assertThat(result).isEqualTo("Hello, Ada");
  }

  @Test
  void theEngineRunsOneInputOrMany() {
    // tag::engine
    DistributedComputation<Integer, Integer> square = (n, task) -> n * n;
    CompletionStage<Integer> one = engine.execute(square, 7);
    List<Integer> many = engine.mapAll(square, List.of(1, 2, 3));
    // end::engine

    assertThat(one.toCompletableFuture().join()).isEqualTo(49);
    assertThat(many).containsExactly(1, 4, 9);
  }

  @Test
  void aHandleHasTheResultAndTheOutcome() {
    // tag::handle
    TaskHandle<Integer> handle = engine.submit((text, task) -> text.length(), "hello");
    int length = handle.join(); // waits, and throws unless the task has completed
    CompletionStage<Outcome<Integer>> outcome = handle.outcome(); // never fails
    // end::handle

    assertThat(length).isEqualTo(5);
    assertThat(outcome.toCompletableFuture().join()).isInstanceOf(Outcome.Completed.class);
  }

  @Test
  void aTaskTakesOptions() {
    // tag::options
    Options once =
        Options.DEFAULT.withDelivery(Delivery.atMostOnce()).withTimeout(Duration.ofMinutes(1));
    int length = engine.submit((text, task) -> text.length(), "hello", once).join();
    // end::options

    assertThat(length).isEqualTo(5);
  }

  @Test
  void aJobTakesOptions() {
    // tag::job
    Options retried = Options.DEFAULT.withRetryOfFailures();
    JobOptions job = JobOptions.named("squares").withProgressBar().withTasks(retried);
    List<Integer> squares = engine.mapAll((n, task) -> n * n, List.of(1, 2, 3), job);
    // end::job

    assertThat(squares).containsExactly(1, 4, 9);
  }

  @Test
  void aLambdaDeclaresItsCost() {
    // tag::cost
    ComputationCost cost = ComputationCost.cpu(Duration.ofMillis(20)).withMemoryBytes(1 << 20);
    DistributedComputation<String, Long> countLines =
        DistributedComputation.withCost(cost, (text, task) -> text.lines().count());
    // end::cost
    TaskHandle<Long> handle = engine.submit(countLines, "a\nb");

    assertThat(handle.join()).isEqualTo(2);
    assertThat(handle.explain().declaredCpu()).isEqualTo(cost.cpuTime());
  }

  @Test
  void aProgramReadsTheStateThatItsTaskHasWritten() {
    Cusinart cluster = CLUSTER.nodes().getFirst();
    // tag::state
    DistributedComputation<String, Integer> visit =
        (page, task) -> {
          task.state().orSet("pages").blocking().add(page); // safe if the task runs twice
          return page.length();
        };
    cluster.engine().mapAll(visit, List.of("home", "about", "home"));
    StateManager state = cluster.services().service(StateManager.class);
    int visited = state.orSet("pages").blocking().size(); // 2
    // end::state

    assertThat(visited).isEqualTo(2);
  }

  @Test
  void anActorKeepsItsStateBetweenCalls() {
    Cusinart cluster = CLUSTER.nodes().getFirst();
    // tag::actor
    var seen = cluster.engine().spawn(task -> new HashSet<String>());
    boolean isNew = seen.call(pages -> pages.add("home")); // true
    seen.tell(pages -> pages.add("about")); // does not wait
    int count = seen.call(pages -> pages.size()); // 2, because calls run in order
    seen.close();
    // end::actor

    assertThat(isNew).isTrue();
    assertThat(count).isEqualTo(2);
  }
}
