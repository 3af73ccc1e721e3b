package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.core.console.ConsoleClient;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which facts a node knows when it joins a running cluster. */
@Tag("cluster")
@Timeout(120)
final class FactsTest {

  private final TaskGate gate = TaskGate.create();

  @TempDir private Path directory;
  private final List<Cusinart> started = new ArrayList<>();

  @AfterEach
  void stop() {
    gate.open();
    started.reversed().forEach(Cusinart::close);
  }

  private Cusinart start(String name, String... seeds) {
    Cusinart node =
        Cusinart.start(
            NodeSettings.defaults()
                .withName(name)
                .withSeeds(List.of(seeds))
                .withData(directory.resolve(name).toString()));
    started.add(node);
    return node;
  }

  private String runCommand(String node, String line) {
    try (var console = new ConsoleClient(directory.resolve(node))) {
      return String.join("\n", console.ask(line).lines());
    }
  }

  /** Turns red (10000) when a node starts before it has read the facts of the cluster. */
  @Test
  void joiningNodeAppliesSharedSettingsBeforeItIsUp() {
    Cusinart a = start("a");
    start("b", a.self().address());
    assertThat(runCommand("a", "set --all-nodes Execution::QueueBound 77"))
        .isEqualTo("a: Execution::QueueBound is now 77.\nb: Execution::QueueBound is now 77.");

    start("c", a.self().address());

    assertThat(runCommand("c", "get Execution::QueueBound")).isEqualTo("77");
    assertThat(runCommand("c", "history"))
        .contains("at a for all nodes Execution::QueueBound: 10000 -> 77");
  }

  /** Turns red when a joining node ignores the facts about draining nodes. */
  @Test
  void joiningNodeKnowsWhichNodesDrain() throws Exception {
    Cusinart a = start("a");
    Cusinart b = start("b", a.self().address());
    assertThat(a.running().awaitWorkers(2, Duration.ofSeconds(20))).isTrue();
    var held =
        a.engine()
            .submit(gate.heldTask(), 1, Options.DEFAULT.withTarget(new Target.Node(b.self().id())));
    gate.awaitStarted(1);
    CompletableFuture<Void> closing = CompletableFuture.runAsync(b::close);
    await("a to see that b drains")
        .until(() -> a.nodes().get(b.self().id()).state() == NodeState.DRAINING);

    Cusinart c = start("c", a.self().address());

    assertThat(c.nodes().get(b.self().id()).state()).isEqualTo(NodeState.DRAINING);
    gate.open();
    assertThat(held.result().toCompletableFuture().get(20, TimeUnit.SECONDS)).isEqualTo(1);
    closing.get(30, TimeUnit.SECONDS);
  }
}
