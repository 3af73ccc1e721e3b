package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Stages;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.internal.handles.Counter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the workers of the {@code cusinart} command, whose state starts on its first use. */
@Tag("cluster")
@Timeout(180)
@Tag("slow")
final class DormantStateTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static boolean runsState(Cusinart node) {
    return node.services().findService(StateManager.class).isPresent();
  }

  private static NodeSettings joining(String name, Cusinart seed) {
    return NodeSettings.defaults()
        .withName(name)
        .withPort(0)
        .withSeeds(List.of(seed.self().address()));
  }

  @Test
  void firstCallOfAClientStartsTheStateOnAllWorkers() {
    try (LocalCluster cluster = Cusinart.local(2)) {
      cluster.nodes().forEach(node -> StatePlugin.serveOnWorker(node.services()));
      try (Cusinart node = Cusinart.connect(joining("client", cluster.nodes().getFirst()));
          ReplicatedState client = ReplicatedState.start(node)) {
        assertThat(cluster.nodes()).noneMatch(DormantStateTest::runsState);

        Stages.join(client.pnCounter("visits").increment(3));

        assertThat(Stages.join(client.pnCounter("visits").get())).isEqualTo(3);
        await()
            .atMost(TIMEOUT)
            .until(() -> cluster.nodes().stream().allMatch(DormantStateTest::runsState));
      }
    }
  }

  @Test
  void workerThatJoinsRunningStateFetchesIt() {
    try (LocalCluster cluster = Cusinart.local(1);
        ReplicatedState first = ReplicatedState.start(cluster.nodes().getFirst())) {
      Stages.join(first.pnCounter("visits").increment(3));
      try (Cusinart second = Cusinart.start(joining("second", cluster.nodes().getFirst()))) {
        StatePlugin.serveOnWorker(second.services());

        await().atMost(TIMEOUT).until(() -> runsState(second));
        StateManager state = second.services().service(StateManager.class);
        await().atMost(TIMEOUT).until(() -> Stages.join(state.pnCounter("visits").get()) == 3);
      }
    }
  }

  @Test
  void workerWithStoredStateStartsItAtOnce(@TempDir Path data) {
    NodeSettings settings = NodeSettings.defaults().withPort(0).withData(data.toString());
    try (Cusinart node = Cusinart.start(settings)) {
      StatePlugin.serveOnWorker(node.services());
      assertThat(runsState(node)).isFalse();
      // Unlike a start on demand, this one is not recorded, like those of earlier releases.
      Stages.join(ReplicatedState.start(node).learned());
    }
    try (Cusinart node = Cusinart.start(settings)) {
      StatePlugin.serveOnWorker(node.services());
      assertThat(runsState(node)).isTrue();
    }
  }

  /** Keeps the value of each series by its name; for a timer, the number of its samples. */
  private record Registry(Map<String, DoubleSupplier> series) implements Metrics {
    @Override
    public Counter counter(String name, String help, String... labels) {
      var sum = new LongAdder();
      series.put(name, sum::sum);
      return sum::add;
    }

    @Override
    public Timer timer(String name, String help, String... labels) {
      Counter samples = counter(name, help);
      return _ -> samples.increment();
    }

    @Override
    public Registration gauge(String name, String help, DoubleSupplier value, String... labels) {
      series.put(name, value);
      return () -> series.remove(name, value);
    }

    Map<String, Double> readState() {
      return series.entrySet().stream()
          .filter(each -> each.getKey().startsWith("cusinart_state_"))
          .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().getAsDouble()));
    }
  }

  @Test
  void allMetricsAreZeroBeforeTheFirstUse() {
    var registry = new Registry(new ConcurrentHashMap<>());
    try (Cusinart node =
        Cusinart.start(
            NodeSettings.defaults().withPort(0),
            Extensions.NONE,
            NodeHooks.NONE.withMetrics(registry))) {
      StatePlugin.serveOnWorker(node.services());
      Map<String, Double> before = registry.readState();
      assertThat(runsState(node)).isFalse();

      Stages.join(node.services().service(StateManager.class).pnCounter("visits").increment(3));

      assertThat(before.values()).containsOnly(0.0);
      assertThat(registry.readState())
          .containsOnlyKeys(before.keySet())
          .containsEntry("cusinart_state_names", 1.0);
    }
  }

  @Test
  void stateThatAPluginHasStartedKeepsRunningWithoutADataDirectory() {
    try (Cusinart node = Cusinart.start(NodeSettings.defaults().withPort(0))) {
      StateManager state = node.services().service(StateManager.class);
      Stages.join(state.pnCounter("visits").increment(3));

      StatePlugin.serveOnWorker(node.services());

      assertThat(Stages.join(state.pnCounter("visits").get())).isEqualTo(3);
    }
  }
}
