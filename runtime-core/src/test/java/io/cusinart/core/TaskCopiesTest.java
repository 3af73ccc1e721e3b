package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Captured.Prices;
import com.acme.Captured.Program;
import com.acme.Models.Box;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.settings.NodeSettings;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what a program is told if it treats tasks like local code. */
@Tag("cluster")
@Timeout(120)
// The nodes are started before all tests, which NullAway does not recognize.
@SuppressWarnings("NullAway.Init")
final class TaskCopiesTest {

  private static final List<Integer> INPUTS = List.of(1, 2);

  private static LocalCluster cluster;
  private static Cusinart client;

  private final ExecutionEngine engine = client.engine();
  private final PrintStream original = System.err;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  record Draw(Random random) implements Callable<Long> {
    @Override
    public Long call() {
      return random.nextLong();
    }
  }

  @BeforeAll
  static void startNodes() {
    cluster =
        LocalCluster.start(
            1, NodeSettings.defaults().withCluster("copies"), TestBuild.withCode("shipping = on"));
    client = connect();
  }

  private static Cusinart connect() {
    return Cusinart.connect(cluster.nodes().getFirst().self().address());
  }

  @AfterAll
  static void stopNodes() {
    client.close();
    cluster.close();
  }

  @BeforeEach
  void recordStandardError() {
    System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void restoreStandardError() {
    System.setErr(original);
  }

  private List<String> messages() {
    return printed
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.startsWith("cusinart: "))
        .toList();
  }

  record Noise(Random random) implements DistributedComputation<Integer, Long> {
    @Override
    public Long execute(Integer input, TaskContext task) {
      return random.nextLong();
    }
  }

  private void assertRefused(DistributedComputation<Integer, ?> job, String... parts) {
    List<ThrowingCallable> calls =
        List.of(
            () -> engine.mapAll(job, INPUTS),
            () -> engine.mapAll(DistributedComputation.isolated(job), INPUTS),
            () -> engine.mapAll(job, INPUTS, JobOptions.DEFAULT.withKeys(String::valueOf)),
            () -> engine.map(job, INPUTS, Options.DEFAULT),
            () -> engine.stream(job, INPUTS).close(),
            () -> engine.mapShared(job, INPUTS, JobOptions.DEFAULT),
            () -> engine.broadcast(job, 1, Options.DEFAULT));
    for (ThrowingCallable each : calls) {
      assertThatThrownBy(each)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContainingAll(parts)
          .hasMessageNotContaining("\n");
    }
  }

  @Test
  void jobThatCapturesAGeneratorIsRefused() {
    var random = new Random(1);
    DistributedComputation<Integer, Long> draw = (_, _) -> random.nextLong();

    assertRefused(
        draw, "[lambda in TaskCopiesTest] captures a java.util.Random", "inside the task");
    assertRefused((n, task) -> 2 * draw.execute(n, task), "java.util.Random");
    assertRefused(new Noise(random), "[Noise] captures a java.util.Random");
  }

  @Test
  void jobThatCapturesAnAtomicOrAnAdderIsRefused() {
    List<Object> all =
        List.of(
            new LongAdder(),
            new DoubleAdder(),
            new AtomicLong(3),
            new AtomicLongArray(new long[] {4}),
            new AtomicIntegerArray(2));
    for (Object each : all) {
      assertRefused((_, _) -> each.toString(), each.getClass().getName(), "combine the results");
    }
  }

  @Test
  void generatorInAFieldOfThisCountsOnlyIfTheLambdaUsesIt() {
    var program = new Program(3);

    assertRefused(program.draw(), "java.util.Random");
    assertRefused(program.drawInAMethod(), "java.util.Random");
    assertThat(engine.mapAll(program.scale(), INPUTS)).containsExactly(3, 6);
  }

  @Test
  void metricsAndGeneratorsForEachInputAreAccepted() {
    var prices = new Prices();
    var generators = List.of(new Random(0), new Random(1), new Random(2));
    var noises = generators.stream().map(Noise::new).toList();
    List<Long> expected = List.of(new Random(1).nextLong(), new Random(2).nextLong());

    assertThat(engine.mapAll((n, _) -> prices.of(n), INPUTS)).containsExactly(2, 4);
    assertThat(engine.mapAll((n, _) -> new Random(n).nextLong(), INPUTS)).isEqualTo(expected);
    assertThat(engine.mapAll((n, _) -> generators.get(n).nextLong(), INPUTS)).isEqualTo(expected);
    assertThat(engine.mapAll((n, task) -> noises.get(n).execute(n, task), INPUTS))
        .isEqualTo(expected);
    assertThat(engine.mapAll((noise, task) -> noise.execute(0, task), noises.subList(1, 3)))
        .isEqualTo(expected);
    assertThat(engine.submit(noises.get(1), 0).join()).isEqualTo(expected.getFirst());
    assertThat(messages()).isEmpty();
  }

  @Test
  void singleTasksWarnOnlyIfTheyCaptureTheSameGenerator() throws InterruptedException {
    try (var executor = engine.asExecutorService()) {
      executor.invokeAll(List.of(new Draw(new Random(1)), new Draw(new Random(2))));
      assertThat(messages()).isEmpty();

      var random = new Random(3);
      executor.invokeAll(List.of(new Draw(random), new Draw(random), new Draw(random)));
      assertThat(messages()).singleElement().asString().contains("[Draw]");
    }
  }

  @Test
  void generatorsAsInputsCauseNoWarning() {
    engine.mapAll((random, _) -> random.nextLong(), List.of(new Random(1), new Random(2)));
    var box = new Box("box", 1);
    engine.mapAll((_, _) -> box.hashCode(), INPUTS);

    assertThat(messages()).isEmpty();
  }

  @Test
  void generatorThatIsNotSerializableGetsTheSameRemedy() {
    var random = new SplittableRandom(1);

    assertThatThrownBy(() -> engine.mapAll((_, _) -> random.nextLong(), INPUTS))
        .hasMessageContaining("create the generator inside the task");
  }

  @Test
  void missingFileIsReportedAtTheLineOfTheTask() {
    DistributedComputation<String, String> read = (name, _) -> Files.readString(Path.of(name));

    assertThatThrownBy(() -> engine.mapAll(read, List.of("missing.txt")))
        .hasMessageContainingAll("TaskCopiesTest.java:", "relative path");
    assertThatThrownBy(() -> engine.mapAll(read, List.of("/missing.txt")))
        .hasMessageNotContaining("relative path");
  }

  @Test
  void closingReportsTheTasksThatItCancels() {
    TaskGate gate = TaskGate.create();
    try (Cusinart other = connect()) {
      var _ = other.engine().submit(gate.heldTask(), 1);
      gate.awaitStarted(1);
      other.engine().close(Duration.ZERO);
    } finally {
      gate.open();
    }

    assertThat(messages()).singleElement().asString().contains("tasks cancelled: 1;");
  }
}
