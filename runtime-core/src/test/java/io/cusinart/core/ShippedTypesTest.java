package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Models.Box;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which nodes accept the ordinary classes of a program. */
@Tag("cluster")
@Timeout(180)
@Tag("client")
final class ShippedTypesTest {
  private static final DistributedComputation<Box, Box> WRAP = (box, _) -> new Box("outer", box);

  private static String addressOf(LocalCluster cluster) {
    return cluster.nodes().getFirst().self().address();
  }

  @Test
  void aWorkerWithShippingAcceptsThemWhetherOrNotItHasThem(@TempDir Path directory)
      throws Exception {
    TestBuild build =
        TestBuild.compile(
            directory,
            0,
            """
            class Count { final int n; Count(int n) { this.n = n; } public String toString() { return "" + n; } }
            try (Shared<Count> shared = task.engine().share(new Count(20))) {
              return task.engine().submit((Count c, TaskContext t) -> new Count(c.n + shared.get().n), new Count(1)).join();
            }
            """);
    NodeSettings settings = NodeSettings.defaults().withCluster("types");

    try (var cluster = LocalCluster.start(1, settings, TestBuild.withCode("shipping = on"));
        Cusinart client = Cusinart.connect(addressOf(cluster))) {
      assertThat(client.engine().submit(WRAP, new Box("a", 1)).join().content)
          .isEqualTo(new Box("a", 1));
      assertThat(client.engine().submit(build.useOn(client), 0).join()).hasToString("21");
    }
  }

  @Test
  void theClientOfAClusterWithoutShippingRefusesThem() {
    try (var cluster = LocalCluster.start(1, NodeSettings.defaults().withCluster("guarded"));
        Cusinart client = Cusinart.connect(addressOf(cluster))) {
      assertThatThrownBy(() -> client.engine().submit(WRAP, new Box("a", 1)))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("Box may not travel");
    }
  }
}
