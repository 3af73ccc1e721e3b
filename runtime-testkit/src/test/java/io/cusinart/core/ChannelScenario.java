package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.core.engine.ClusterExecutionEngine;
import io.cusinart.core.node.RunningNode;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.testkit.nodes.Big;
import io.cusinart.testkit.nodes.Work;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/**
 * A client in this JVM that keeps tasks open on {@link Workers}. It is thin, unless its settings
 * give it a fixed port. Not thread-safe.
 */
final class ChannelScenario implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(40);
  private static final Duration POLL = Duration.ofMillis(10);
  private static final Options AT_LEAST_ONCE =
      Options.DEFAULT.withDelivery(Delivery.atLeastOnce(90)).withTimeout(Duration.ofMinutes(3));

  private final FaultTrace trace;
  private final Workers workers;
  private final Cusinart client;
  private final MapLoad load;
  private final Map<Long, NodeState> states = new HashMap<>();

  /**
   * Starts a client with these settings and this retry budget, which keeps {@code window} jobs
   * open. Blocks.
   */
  ChannelScenario(
      FaultTrace trace, Workers workers, List<String> settings, RetryBudget budget, int window) {
    this("client", trace, workers, settings, budget, window);
  }

  /** Starts a client with the given name. Blocks. */
  ChannelScenario(
      String name,
      FaultTrace trace,
      Workers workers,
      List<String> settings,
      RetryBudget budget,
      int window) {
    this.trace = trace;
    this.workers = workers;
    String config = "cusinart { %s }".formatted(String.join("\n", settings));
    NodeSettings own =
        NodeSettings.from(ConfigFactory.parseString(config).withFallback(ConfigFactory.load()))
            .withName(name)
            .withSeeds(workers.addresses())
            .asClient();
    this.client = new Cusinart(RunningNode.start(own, budget));
    client.nodes().onChange(this::traceStates);
    this.load = MapLoad.oneByOne(window);
    awaitAllUp();
    engine().map(new Work(), load, AT_LEAST_ONCE).subscribe(load);
    awaitMore(100);
  }

  private void traceStates(List<NodeInfo> nodes) {
    for (NodeInfo node : nodes) {
      if (states.put(node.incarnation(), node.state()) != node.state()) {
        trace.event("client sees %s %x %s".formatted(node.id(), node.incarnation(), node.state()));
      }
    }
  }

  ClusterExecutionEngine engine() {
    return client.running().engine().current();
  }

  MapLoad load() {
    return load;
  }

  /** Returns the current incarnation of the node with this name. */
  long incarnation(String name) {
    return client.nodes().get(new NodeId(name)).incarnation();
  }

  /**
   * Returns the state of an incarnation as the client sees it; DOWN if it is no longer a member.
   */
  NodeState stateOf(long incarnation) {
    return client.nodes().nodes().stream()
        .filter(node -> node.incarnation() == incarnation)
        .findFirst()
        .map(NodeInfo::state)
        .orElse(NodeState.DOWN);
  }

  /**
   * Waits until all workers are up. Restarts those that were removed, as a supervisor would.
   * Blocks.
   */
  void awaitAllUp() {
    await(
        "all workers are up",
        () -> {
          workers.restartTheRemoved();
          return client.nodes().available().size() == workers.names().size();
        });
  }

  void awaitMore(int count) {
    int before = load.received();
    await(count + " more completions", () -> load.received() >= before + count);
  }

  /** Waits until this node has completed the given number of further jobs. */
  void awaitMoreOn(long incarnation, int count) {
    int before = load.completedBy(incarnation);
    await(
        "%d more completions on %x".formatted(count, incarnation),
        () -> load.completedBy(incarnation) >= before + count);
  }

  /** Waits for the condition and adds the elapsed time to the trace. Blocks. */
  void await(String what, BooleanSupplier condition) {
    long startNanos = System.nanoTime();
    Awaitility.await(what).atMost(TIMEOUT).pollInterval(POLL).until(condition::getAsBoolean);
    trace.event("%s, after %d ms".formatted(what, millisSince(startNanos)));
  }

  static long millisSince(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
  }

  /**
   * Fetches a result of this size from a node. Results of more than 192 KiB require a channel.
   * Blocks.
   */
  Outcome<byte[]> fetch(int bytes, String node, Duration timeout) {
    return outcome(new Big(), bytes, node, timeout);
  }

  /** Runs a computation on a node with a single attempt and returns its outcome. Blocks. */
  <I, O> Outcome<O> outcome(
      DistributedComputation<I, O> computation, I input, String node, Duration timeout) {
    Options options =
        Options.DEFAULT
            .withDelivery(Delivery.atMostOnce())
            .withTarget(Target.node(node))
            .withTimeout(timeout);
    return engine()
        .submit(computation, input, options)
        .outcome()
        .toCompletableFuture()
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  /**
   * Stops the load, waits for open jobs, and checks that each job has exactly one correct outcome.
   */
  void finish() throws InterruptedException {
    load.stop();
    boolean ended = load.awaitEnd(DRAIN_TIMEOUT);
    trace.event(
        "map: %d given, %d received, ended %s; %d late answers dropped, %d attempts beyond the first"
            .formatted(
                load.given(),
                load.received(),
                ended,
                engine().droppedAnswers(),
                engine().redispatchedAttempts()));
    assertThat(ended).as("the map ended; lost so far: %s", load.lost()).isTrue();
    assertThat(load.wrong()).as("outcomes that are not the right value").isEmpty();
    assertThat(load.lost()).as("jobs without an outcome").isEmpty();
    assertThat(load.twice()).as("jobs with two outcomes").isEmpty();
    assertThat(load.received()).as("outcomes").isEqualTo(load.given());
  }

  @Override
  public void close() {
    load.stop();
    engine().close(Duration.ZERO);
    client.close();
  }
}
