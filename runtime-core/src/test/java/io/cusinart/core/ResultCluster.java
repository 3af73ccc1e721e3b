package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.SharedResult;
import io.cusinart.api.Target;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.blocks.BlockUsage;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.shared.lineage.OwnedResults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Three workers with little memory for shared results, and a client, in this JVM. */
final class ResultCluster implements AutoCloseable {

  static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Larger than a result that returns with its reply. */
  static final int LARGE = 20_000;

  final LocalCluster workers;
  final Cusinart client;
  final ExecutionEngine engine;

  /** Starts the nodes with these settings below {@code cusinart.shared}. */
  ResultCluster(Path data, String settings) {
    Config config =
        ConfigFactory.parseString(
                "cusinart.shared { " + settings + " }, cusinart.code.shipping = on")
            .withFallback(ReferenceConf.load("cusinart"));
    workers =
        LocalCluster.start(
            3,
            NodeSettings.defaults().withCluster("results").withData(data.toString()),
            Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config)));
    client = Cusinart.connect(workers.nodes().getFirst().self().address());
    engine = client.engine();
    assertThat(client.running().awaitWorkers(3, PATIENCE)).isTrue();
  }

  static Options on(int worker) {
    return Options.DEFAULT.withTarget(Target.node("local-" + worker));
  }

  static byte[] noise(long seed, int bytes) {
    byte[] noise = new byte[bytes];
    new Random(seed).nextBytes(noise);
    return noise;
  }

  static BlockService blocksOf(Cusinart node) {
    return node.services().service(BlockService.class);
  }

  Stream<Cusinart> nodes() {
    return Stream.concat(workers.nodes().stream(), Stream.of(client));
  }

  /** Returns the sum of a figure over all nodes. */
  long sum(ToLongFunction<BlockUsage> figure) {
    return nodes().map(node -> blocksOf(node).usage()).mapToLong(figure).sum();
  }

  /** Deletes the first run's result on all workers, without telling its owner. */
  void lose(SharedResult<?> result) {
    result.task().join();
    for (Cusinart node : workers.nodes()) {
      blocksOf(node).release(PeerId.of(node.self()), List.of(result.task().id()));
    }
  }

  /** Waits until no node holds or knows a result. */
  void awaitEmpty() {
    await()
        .atMost(Duration.ofSeconds(20))
        .pollInterval(Duration.ofMillis(10))
        .untilAsserted(() -> {
          assertThat(nodes().map(node -> node.services().service(OwnedResults.class).size()))
              .containsOnly(0);
          assertThat(sum(usage -> usage.memoryBytes() + usage.diskBytes())).isZero();
        });
  }

  @Override
  public void close() {
    client.close();
    workers.close();
  }
}
