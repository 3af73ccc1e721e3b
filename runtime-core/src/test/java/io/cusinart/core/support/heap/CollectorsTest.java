package io.cusinart.core.support.heap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.health.MetricsCollector;
import io.cusinart.core.health.WorkerPoolLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the reported heap with a known amount of data, in a JVM for each collector. */
@Tag("cluster")
@Timeout(120)
final class CollectorsTest {

  private static final int HELD_MIB = 128;

  /** Prints the reported MiB with the data and after its collection, and then a pause. */
  static final class Holder {
    private static List<byte[]> held = List.of();

    private Holder() {}

    public static void main(String[] args) throws InterruptedException {
      var metrics = new MetricsCollector(1, () -> 1, () -> WorkerPoolLoad.IDLE);
      held = IntStream.range(0, HELD_MIB * 128).mapToObj(_ -> new byte[8 << 10]).toList();
      IO.println(held.isEmpty() ? 0 : metrics.read().heapUsedBytes() >> 20);
      held = List.of();
      var pauses = new LinkedBlockingQueue<CollectionPauses.Pause>();
      try (var _ = CollectionPauses.watch(Duration.ZERO, pauses::add)) {
        new HeapGauge().collect();
        IO.println(metrics.read().heapUsedBytes() >> 20);
        IO.println(pauses.take().describe());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "-XX:+UseSerialGC, -XX:-DisableExplicitGC, serial",
    "-XX:+UseParallelGC, -XX:+DisableExplicitGC, parallel",
    "-XX:+UseG1GC, -XX:-DisableExplicitGC, G1",
    "-XX:+UseZGC, -XX:-DisableExplicitGC, Z"
  })
  void reportedHeapFollowsTheDataAndAPauseNamesTheCollector(
      String collector, String explicit, String name) throws IOException {
    String java = Path.of(System.getProperty("java.home", ""), "bin", "java").toString();
    var builder =
        new ProcessBuilder(
            java,
            collector,
            explicit,
            "-Xms400m",
            "-Xmx400m",
            "-XX:TieredStopAtLevel=1",
            Holder.class.getName());
    builder.environment().clear();
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path", ""));
    Process holder = builder.redirectErrorStream(true).start();
    try {
      List<String> lines = holder.inputReader(UTF_8).lines().toList();

      assertThat(lines).hasSize(3);
      assertThat(Integer.parseInt(lines.get(0))).isBetween(HELD_MIB - 16, HELD_MIB + 32);
      assertThat(Integer.parseInt(lines.get(1))).isLessThan(32);
      assertThat(lines.get(2))
          .matches("the " + name + " garbage collector paused the node for \\d+\\.\\d s .*");
    } finally {
      holder.destroyForcibly();
    }
  }
}
