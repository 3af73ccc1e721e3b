package io.cusinart.kvs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.storage.SmallDisk;
import io.cusinart.kvs.resp.RawClient;
import io.cusinart.kvs.store.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The store on a node whose disk has reached its reserve. */
@Tag("cluster")
@Tag("slow")
final class KvsDiskTest {

  private static final String FULL = "the disk of node a has less than";
  private static final Bytes KEY = Bytes.of("key");

  @TempDir Path data;

  private static Config configWith(String reserve) {
    return ConfigFactory.parseString(
            "cusinart.kvs { port = 0, shards = 1, patience = 1m, min-free-space = %s }"
                .formatted(reserve))
        .withFallback(ReferenceConf.load("cusinart"));
  }

  private Cusinart start(String reserve) {
    return Cusinart.start(
        NodeSettings.defaults().withName("a").withPort(0).withData(data.toString()),
        Extensions.NONE.withPlugins(
            PluginOptions.DEFAULT.withServices(List.of("kvs")).withConfig(configWith(reserve))));
  }

  private static KvsClient clientOf(Cusinart node) {
    return node.services().findService(KvsClient.class).orElseThrow();
  }

  private static RawClient redisOf(Cusinart node) throws IOException {
    return new RawClient(requireNonNull(node.serviceAddresses().get("kvs")).getPort());
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
  }

  @Test
  void storeBelowItsReserveSetsNoValueButReadsAndDeletes() throws IOException {
    try (Cusinart node = start("0 B")) {
      List.of("key", "b", "c", "d").forEach(each -> clientOf(node).asMap().put(each, "1"));
    }
    try (Cusinart node = start("1024 TiB");
        RawClient redis = redisOf(node)) {
      assertThat(redis.call("GET", "key")).isEqualTo("$1|1|");
      for (String each :
          List.of("SET key 2", "INCR key", "APPEND key 2", "MSETNX e 1", "COPY key e")) {
        assertThat(redis.call(each.split(" ", -1))).startsWith("-OOM").contains(FULL);
      }
      assertThatThrownBy(() -> clientOf(node).blocking().put(KEY, KEY))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining(FULL);
      assertThat(transaction(redis, "DEL b", "SET key 2")).startsWith("-").contains(FULL);

      assertThat(transaction(redis, "DEL b", "GET key")).isEqualTo("*2|:1|$1|1|");
      assertThat(redis.call("PEXPIRE", "c", "1")).isEqualTo(":1|");
      await(() -> assertThat(redis.call("DBSIZE")).isEqualTo(":2|"));
      assertThat(redis.call("FLUSHALL")).isEqualTo("+OK|");
    }
  }

  private static String transaction(RawClient redis, String... commands) throws IOException {
    assertThat(redis.call("MULTI")).isEqualTo("+OK|");
    for (String each : commands) {
      assertThat(redis.call(each.split(" ", -1))).isEqualTo("+QUEUED|");
    }
    return redis.call("EXEC");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void clientOnAnotherNodeIsRefusedUntilThereIsSpaceAgain() {
    try (SmallDisk disk = SmallDisk.mount(data, 128);
        Cusinart node = start("64 MiB");
        KvsClient client = KvsClient.connect(node.self().address())) {
      BlockingKvsClient store = client.blocking();
      assertThat(store.put(KEY, KEY).created()).isTrue();

      disk.resize(64);
      await(() -> assertThatThrownBy(() -> store.put(KEY, KEY)).hasMessageContaining(FULL));
      assertThat(store.delete(KEY)).isTrue();

      disk.resize(128);
      await(() -> assertThat(client.store().findDiskShortage(0)).isEmpty());
      assertThat(store.put(KEY, KEY).created()).isTrue();
    }
  }

  @Test
  void reserveThatHoldsNoFurtherLogFileIsRefused() {
    assertThatThrownBy(() -> KvsSettings.from(configWith("1 MiB")))
        .hasMessageContaining("cusinart.kvs.min-free-space must be 0 or 33554432 to");
  }
}
