package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.TextRegister.Command;
import io.cusinart.sharding.entity.TextRegister.Read;
import io.cusinart.sharding.entity.TextRegister.Write;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entities and stored results on a node whose disk has reached its reserve. */
@Tag("cluster")
final class DiskReserveOfServicesTest {

  private static final String FULL = "the disk of node a has less than";
  private static final Duration DAY = Duration.ofDays(1);
  private static final ShardSettings SHARDS =
      ShardSettings.DEFAULT.withSpace(new HashSpace(2, 1)).withTimeout(Duration.ofMinutes(1));

  @TempDir Path data;

  private Cusinart start(String reserve) {
    String text =
        "cusinart { entities.min-free-space = %s, results.min-free-space = %s }"
            .formatted(reserve, reserve);
    PluginOptions plugins =
        PluginOptions.DEFAULT
            .withServices(List.of("results"))
            .withConfig(
                ConfigFactory.parseString(text).withFallback(ReferenceConf.load("cusinart")));
    return Cusinart.start(
        NodeSettings.defaults().withName("a").withPort(0).withData(data.toString()),
        Extensions.NONE.withPlugins(plugins));
  }

  private static EntityType<Command, String> registersOf(Cusinart node) {
    return Entities.open(node.services(), SHARDS).stored("register", TextRegister.EMPTY);
  }

  private static ResultStore resultsOf(Cusinart node) {
    return node.services().findService(ResultStore.class).orElseThrow();
  }

  private static byte[] put(ResultStore results, String key, int value) {
    return results.putIfAbsent(key, new byte[] {(byte) value}, DAY).toCompletableFuture().join();
  }

  @Test
  void nothingIsStoredButDataCanBeReadAndDeleted() {
    try (Cusinart node = start("0 B")) {
      assertThat(registersOf(node).ask("a", new Write("one")).join()).isEqualTo("done");
      assertThat(put(resultsOf(node), "a", 1)).containsExactly(1);
    }
    try (Cusinart node = start("1024 TiB")) {
      EntityType<Command, String> registers = registersOf(node);
      assertThat(registers.ask("a", new Read()).join()).isEqualTo("one");
      assertThatThrownBy(registers.ask("a", new Write("two"))::join).hasMessageContaining(FULL);
      assertThatThrownBy(registers.ask("b", new Write("new"))::join)
          .hasCauseInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining(FULL);
      assertThat(registers.ask("a", new Write("1")).join()).isEqualTo("done");
      assertThat(registers.delete("a").join()).isTrue();

      ResultStore results = resultsOf(node);
      assertThat(put(results, "a", 2)).containsExactly(1);
      assertThatThrownBy(() -> put(results, "b", 2)).hasMessageContaining(FULL);
      assertThat(results.deleteByPrefix("a").toCompletableFuture().join()).isOne();
    }
  }
}
