package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.LogRecorder;
import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.TextRegister.Append;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a program that opens the entities after their service has started with the defaults. */
@Tag("pure")
final class LateSettingsTest {

  private final SimulatedCluster cluster = new SimulatedCluster(1, 1);
  private final KernelServices node = cluster.node(1).services();

  @RegisterExtension final LogRecorder log = new LogRecorder(Entities.class.getName());

  @BeforeEach
  void useTheService() {
    Entities.openAsService(node);
    append(node.findService(Entities.class).orElseThrow(), "early", "first");
  }

  private String append(Entities entities, String text, String key) {
    return cluster.await(
        entities.stored("text", TextRegister.EMPTY).ask("a", new Append(text), key));
  }

  @Test
  void memoryLimitAppliesAtOnceAndTheStatesStay() {
    Entities entities = Entities.open(node, EntitySettings.DEFAULT.withMaxMemoryBytes(120_000));

    assertThatThrownBy(() -> append(entities, "x".repeat(20_000), "large"))
        .hasMessageContaining("EntitySettings.maxMemoryBytes");
    assertThat(append(entities, "!", "small")).isEqualTo("early!");
    assertThat(log.lines()).isEmpty();
  }

  @Test
  void keyRetentionApplies() {
    Entities entities =
        Entities.open(node, EntitySettings.DEFAULT.withKeyRetention(Duration.ofSeconds(5)));

    append(entities, "!", "key");
    assertThat(append(entities, "!", "key")).isEqualTo("early!");
    cluster.advance(Duration.ofSeconds(20));
    assertThat(append(entities, "!", "key")).isEqualTo("early!!");
  }

  @Test
  void onlyTheFirstOpenChoosesTheSettings() {
    EntitySettings own = EntitySettings.DEFAULT.withMaxMemoryBytes(1 << 20);
    Entities entities = Entities.open(node, own);

    assertThat(Entities.open(node, own)).isSameAs(entities).isSameAs(Entities.open(node));
    assertThatThrownBy(() -> Entities.open(node, EntitySettings.DEFAULT))
        .hasMessageContaining("pass the same settings everywhere");
  }

  @Test
  void otherTuningOfTheShardsCausesAWarning() {
    Entities entities = Entities.open(node, ShardSettings.DEFAULT.withBatching(false));

    assertThat(append(entities, "!", "key")).isEqualTo("early!");
    assertThat(log.lines()).singleElement().asString().contains("withReadyAfter");
  }

  @Test
  void otherNumberOfShardsIsRefusedWithTheRemedy() {
    assertThatThrownBy(
            () -> Entities.open(node, ShardSettings.DEFAULT.withSpace(new HashSpace(2, 3))))
        .hasMessageContaining("withReadyAfter");
  }
}
