package io.cusinart.cli.hotspots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.TaskContext;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.dataflow.Dataset;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Programs that have ended on a real worker. Each has so few tasks that all are listed. */
@Tag("cluster")
@Timeout(180)
final class SlowestInputsTest {
  private final Cusinart worker = Cusinart.start(settings("worker"));
  private final SlowestInputs slowest = new SlowestInputs();

  record Leaf() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      return input;
    }
  }

  record Parent() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      return task.engine().submit(new Leaf(), input).join();
    }
  }

  @AfterEach
  void close() {
    worker.close();
  }

  private static NodeSettings settings(String name) {
    return NodeSettings.defaults().withName(name).withPort(0);
  }

  private void run(SlowestInputs timed, Consumer<ExecutionEngine> program) {
    PluginOptions options =
        PluginOptions.DEFAULT.withConfig(
            ConfigFactory.parseString(timed.property()).withFallback(ConfigFactory.load()));
    try (var client =
        Cusinart.connect(
            settings("program").withSeeds(List.of(worker.self().address())),
            Extensions.NONE.withPlugins(options),
            NodeHooks.NONE)) {
      program.accept(client.engine());
    }
  }

  private String table() {
    var endpoint = new Endpoint();
    endpoint.setAddress(worker.self().address());
    var text = new StringWriter();
    slowest.print(endpoint, new PrintWriter(text), new PrintWriter(text));
    return text.toString();
  }

  @Test
  void aRunHasItsInputsAndNestedTasksButNotThoseOfAnotherRun() {
    run(
        new SlowestInputs(),
        engine -> engine.mapAll(new Leaf(), List.of(1), JobOptions.named("other")));
    run(slowest, engine -> engine.mapAll(new Parent(), List.of(1), JobOptions.named("own")));

    await()
        .untilAsserted(() ->
            assertThat(table())
                .containsPattern("s  input 0  worker  t-\\S+ +own\n")
                .containsPattern("s  -        worker  t-\\S+ +\\S*Leaf\n")
                .hasLineCount(4));
  }

  @Test
  void theInputsOfADatasetArePartitions() {
    run(
        slowest,
        engine -> {
          try (var cached = Dataset.read(engine, List.of(7), (n, _) -> Stream.of(n)).cache()) {
            assertThat(cached.count()).isOne();
          }
        });

    await()
        .untilAsserted(() ->
            assertThat(table().lines()).filteredOn(it -> it.contains("partition 0")).hasSize(2));
  }
}
