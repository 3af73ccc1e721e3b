package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Closes nodes: repeatedly, from several threads, from their own tasks, and observed by other
 * nodes.
 */
@Tag("cluster")
@Timeout(90)
@Tag("slow")
final class NodeCloseTest {

  private static final String CLOSING = "closing";

  private static Cusinart first;

  /** The node under test, for tasks that close it. */
  private static final AtomicReference<Cusinart> NODE = new AtomicReference<>();

  private final TaskGate gate = TaskGate.create();

  @RegisterExtension final LogRecorder log = new LogRecorder("io.cusinart.core.node.NodeShutdown");

  record Node() implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer input, TaskContext context) {
      return context.node().value();
    }
  }

  /** Closes the node that it runs on. */
  record ClosesItsNode() implements DistributedComputation<Boolean, String> {
    @Override
    public String execute(Boolean blocking, TaskContext context) {
      NODE.get().close();
      NODE.get().close();
      return "closed";
    }

    @Override
    public ComputationCost estimateCost(Boolean blocking) {
      return blocking ? ComputationCost.LIGHT.asBlocking() : ComputationCost.LIGHT;
    }
  }

  /** Closes the engine that submitted it. */
  record ClosesItsEngine() implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer input, TaskContext context) {
      context.engine().close();
      return "closed";
    }
  }

  @BeforeAll
  static void startFirst() {
    first = Cusinart.start(NodeSettings.defaults().withName("first"));
  }

  @AfterAll
  static void stopFirst() {
    first.close();
  }

  @BeforeEach
  void startNode() {
    NODE.set(
        Cusinart.start(
            NodeSettings.defaults()
                .withName(CLOSING)
                .withSeeds(java.util.List.of(first.self().address()))));
    assertThat(first.running().awaitWorkers(2, Duration.ofSeconds(20))).isTrue();
  }

  private static <I, O> TaskHandle<O> there(DistributedComputation<I, O> computation, I input) {
    Options target = Options.DEFAULT.withTarget(Target.node(CLOSING));
    return first.engine().submit(computation, input, target);
  }

  private static <O> Outcome<O> outcome(TaskHandle<O> handle) throws Exception {
    return handle.outcome().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static void assertEnds() throws Exception {
    assertThat(NODE.get().whenEnded().toCompletableFuture().get(30, TimeUnit.SECONDS)).isTrue();
  }

  /** Turns red (the second call returns immediately) when only the first call waits. */
  @Test
  void secondCloseWaitsForTheFirst() throws Exception {
    TaskHandle<Integer> held = there(gate.heldTask(), 1);
    gate.awaitStarted(1);
    Thread one = Thread.ofPlatform().start(NODE.get()::close);
    await("the first close to start").until(() -> NODE.get().running().closed());
    Thread two = Thread.ofPlatform().start(NODE.get()::close);

    assertThat(two.join(Duration.ofMillis(300))).as("returned while a task runs").isFalse();

    gate.open();
    assertThat(one.join(Duration.ofSeconds(30))).isTrue();
    assertThat(two.join(Duration.ofSeconds(5))).isTrue();
    assertThat(outcome(held)).isInstanceOf(Outcome.Completed.class);
    NODE.get().close();
  }

  /** Turns red (the task is abandoned after 10 s) when close waits on a thread that runs a task. */
  @Test
  void taskThatClosesItsNodeCompletes() throws Exception {
    assertThat(outcome(there(new ClosesItsNode(), false)))
        .isInstanceOfSatisfying(
            Outcome.Completed.class, done -> assertThat(done.value()).isEqualTo("closed"));
    assertEnds();
  }

  @Test
  void blockingTaskThatClosesItsNodeCompletes() throws Exception {
    assertThat(outcome(there(new ClosesItsNode(), true))).isInstanceOf(Outcome.Completed.class);
    assertEnds();
  }

  /** Turns red (cancelled after 30 s) when the engine waits for the task that closes it. */
  @Test
  void taskThatClosesItsEngineCompletes() throws Exception {
    try (Cusinart node = NODE.get()) {
      Options here = Options.DEFAULT.withTarget(Target.node(CLOSING));

      assertThat(outcome(node.engine().submit(new ClosesItsEngine(), 1, here)))
          .isInstanceOf(Outcome.Completed.class);
      assertThat(outcome(node.engine().submit(new Node(), 1, here)))
          .isInstanceOf(Outcome.Rejected.class);
    }
  }

  /**
   * Turns red (down on a healthy node) when a node keeps reporting its state from before it joined.
   */
  @Test
  void nodeReportsItsOwnStateFromStartToShutdown() throws Exception {
    Cusinart node = NODE.get();
    assertThat(node.self().state()).isEqualTo(NodeState.UP);
    TaskHandle<Integer> held = there(gate.heldTask(), 1);
    gate.awaitStarted(1);

    Thread closing = Thread.ofPlatform().start(node::close);
    await("the node to drain").until(() -> node.self().state() == NodeState.DRAINING);

    gate.open();
    assertThat(outcome(held)).isInstanceOf(Outcome.Completed.class);
    closing.join();
    assertThat(node.self().state()).isEqualTo(NodeState.DOWN);
  }

  /** Turns red (close never returns) when dependents of whenEnded run on the closing thread. */
  @Test
  void dependentOfWhenEndedMayCloseTheNodeAgain() throws Exception {
    Cusinart node = NODE.get();
    var again = node.whenEnded().thenRun(node::close);

    node.close();

    again.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  /** Turns red (never closed) when only the program itself closes the services on a node. */
  @Test
  void closeActionsRunInReverseOrderAfterTheTasksHaveEnded() throws Exception {
    List<String> closed = new CopyOnWriteArrayList<>();
    Cusinart node = NODE.get();
    node.services().beforeLeaving(() -> closed.add("state, " + node.self().state()));
    node.services().beforeLeaving(() -> closed.add("chat"));
    node.services().beforeLeaving(() -> closed.add("removed")).close();

    node.close();

    assertThat(closed).containsExactly("chat", "state, DRAINING");
  }

  @Test
  void interruptedCloseReportsTheInterruptInsteadOfATimeout() throws Exception {
    var serviceClosed = new CompletableFuture<Boolean>();
    Cusinart node = NODE.get();
    node.services().beforeLeaving(serviceClosed::join);

    Thread.currentThread().interrupt();
    node.close();
    boolean stillInterrupted = Thread.interrupted();
    serviceClosed.complete(true);
    node.whenEnded().toCompletableFuture().get(30, TimeUnit.SECONDS);

    assertThat(stillInterrupted).isTrue();
    assertThat(log.lines()).singleElement().asString().contains("was interrupted");
  }

  /**
   * Turns red (other nodes see it as up until it leaves) when a node does not announce that it
   * drains.
   */
  @Test
  void drainingNodeIsVisibleAsSuchAndGetsNoNewTasks() throws Exception {
    TaskHandle<Integer> held = there(gate.heldTask(), 1);
    gate.awaitStarted(1);
    Thread closing = Thread.ofPlatform().start(NODE.get()::close);

    await("the first node to see that it drains")
        .atMost(Duration.ofSeconds(5))
        .until(() ->
            first.nodes().get(new NodeId(CLOSING)).state() == NodeState.DRAINING
                && !first.running().awaitWorkers(2, Duration.ZERO));
    for (int i = 0; i < 50; i++) {
      Outcome<String> outcome = outcome(first.engine().submit(new Node(), i, Options.DEFAULT));
      assertThat(outcome.orThrow()).isEqualTo("first");
      assertThat(outcome.receipt().attempts())
          .extracting(Receipt.Attempt::number)
          .containsExactly(1);
    }

    gate.open();
    assertThat(outcome(held)).isInstanceOf(Outcome.Completed.class);
    closing.join();
  }
}
