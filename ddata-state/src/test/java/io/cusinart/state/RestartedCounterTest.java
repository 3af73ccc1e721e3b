package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.Stages;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.internal.handles.Counter;
import io.cusinart.state.internal.handles.HandleContext;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a durable counter on a single worker that knows the size of its cluster. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class RestartedCounterTest {
  @Test
  void restartsLeaveAtMostTwoCounts(@TempDir Path data) {
    var config =
        ConfigFactory.parseString("cusinart.cluster.size = 1").withFallback(ConfigFactory.load());
    for (int run = 1; run <= 5; run++) {
      try (var node =
              Cusinart.start(NodeSettings.from(config).withPort(0).withData(data.toString()));
          var state = ReplicatedState.start(node)) {
        var counter = state.with(StateOptions.DEFAULT.onDisk()).gCounter("runs");
        counter.blocking().increment();

        await().atMost(Duration.ofSeconds(30)).until(() -> countsOf((Counter) counter) <= 2);
        assertThat(counter.blocking().get()).isEqualTo(run);
      }
    }
  }

  private static int countsOf(Counter counter) {
    HandleContext context = counter.context;
    return Stages.join(
        context.read(bucket -> bucket.get(context.key()).orElseThrow().writes().size()));
  }
}
