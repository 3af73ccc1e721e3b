package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.TaskContext;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks that wait for each other in a system call need more than their share of the threads. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class WaitingTasksTest {

  private static final int THREADS = 8;
  private static final int PARTIES = 7;
  private static final List<Pipe> ARRIVED = new CopyOnWriteArrayList<>();

  record Meets() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) throws IOException {
      Pipe own = Pipe.open();
      ARRIVED.add(own);
      try (var source = own.source();
          var _ = own.sink()) {
        if (ARRIVED.size() >= PARTIES) {
          for (Pipe each : ARRIVED) {
            each.sink().close();
          }
        }
        return source.read(ByteBuffer.allocate(1));
      }
    }
  }

  /** Occupies a thread for its input in milliseconds, without a processor and without parking. */
  record Occupies() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer millis, TaskContext task) throws IOException {
      try (var selector = Selector.open()) {
        return selector.select(millis);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theyFinishBesideAnEndlessJob(boolean ofSameProgram) {
    ARRIVED.clear();
    NodeSettings defaults = NodeSettings.defaults();
    var kernel =
        defaults.kernel().withExecution(defaults.kernel().execution().withCpuThreads(THREADS));
    try (var cluster = LocalCluster.start(1, defaults.withKernel(kernel));
        var client =
            Cusinart.connect(
                defaults.withSeeds(List.of(cluster.nodes().getFirst().self().address())))) {
      ExecutionEngine other = (ofSameProgram ? client : cluster.nodes().getFirst()).engine();
      try (var endless = other.stream(new Occupies(), Collections.nCopies(1_000_000, 400))) {
        assertThat(endless.iterator().next().isCompleted()).isTrue();

        Options options = Options.DEFAULT.withTimeout(Duration.ofSeconds(40));
        assertThat(client.engine().mapAll(new Meets(), Collections.nCopies(PARTIES, 0), options))
            .hasSize(PARTIES);
      }
    }
  }
}
