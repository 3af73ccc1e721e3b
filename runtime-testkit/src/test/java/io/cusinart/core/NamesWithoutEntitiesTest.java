package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Named actors in a cluster whose class path lacks the module {@code sharding}. */
@Tag("cluster")
final class NamesWithoutEntitiesTest {

  @Test
  void workerAndClientAreToldWhichModuleIsMissing() {
    NodeSettings settings = NodeSettings.defaults().withPort(0);
    try (Cusinart worker = Cusinart.start(settings.withName("a"));
        Cusinart client =
            Cusinart.connect(
                settings.withName("client").withSeeds(List.of(worker.self().address())))) {
      for (Cusinart node : List.of(worker, client)) {
        assertThatThrownBy(() -> node.engine().named("name", Object.class, _ -> new Object()))
            .isInstanceOf(RuntimeFailure.Invalid.class)
            .hasMessageContaining("named actors need entities; add io.cusinart:sharding to all");
      }
    }
  }
}
