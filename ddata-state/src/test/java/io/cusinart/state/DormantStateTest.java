package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Stages;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the workers of the {@code cusinart} command, whose state starts on its first use. */
@Tag("cluster")
@Timeout(180)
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
}
