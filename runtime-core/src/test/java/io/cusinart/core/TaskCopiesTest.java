package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Models.Box;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.SharedResult;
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

  @Test
  void repeatedJobWarnsOnceAndKeepsItsSeed() {
    for (int seed = 0; seed < 3; seed++) {
      var random = new Random(seed);
      assertThat(engine.mapAll((_, _) -> random.nextLong(), List.of(1)))
          .containsExactly(random.nextLong());
    }

    assertThat(messages())
        .singleElement()
        .asString()
        .contains("[lambda in TaskCopiesTest] captures a java.util.Random", "inside the task");
  }

  @Test
  void atomicsAndAddersAreCopiedWithAWarning() {
    var adder = new LongAdder();
    adder.add(7);
    List<Object> all =
        List.of(
            adder,
            new DoubleAdder(),
            new AtomicLong(3),
            new AtomicLongArray(new long[] {4}),
            new AtomicIntegerArray(2));
    for (Object each : all) {
      assertThat(engine.mapAll((_, _) -> each.toString(), INPUTS)).containsOnly(each.toString());
      assertThat(messages())
          .last()
          .asString()
          .contains(each.getClass().getName(), "combine the results");
    }
  }

  @Test
  void oneWarningNamesTheObjectsInFieldsAndRecords() {
    var box = new Box("box", List.of(new Draw(new Random(1)), new AtomicLong()));

    engine
        .mapShared((_, _) -> box.hashCode(), INPUTS, JobOptions.DEFAULT)
        .forEach(SharedResult::close);

    assertThat(messages()).singleElement().asString().contains("java.util.Random", "AtomicLong");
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
  void sharedScratchArrayWarnsOnce() {
    byte[] buffer = new byte[4_000];
    for (int run = 0; run < 2; run++) {
      assertThat(engine.mapAll((_, _) -> buffer.length, INPUTS)).containsOnly(4_000);
    }

    assertThat(messages())
        .singleElement()
        .asString()
        .contains(
            "[lambda in TaskCopiesTest] captures an array of zeros (byte[])", "inside the task");
  }

  @Test
  void scratchArrayThatNoThreadsShareCausesNoWarning() {
    byte[] small = new byte[100];
    byte[] large = new byte[4_000];

    engine.mapAll((_, _) -> small.length, INPUTS);
    engine.mapAll((_, _) -> large.length, List.of(1));
    engine.submit((_, _) -> large.length, 1).join();
    engine
        .mapShared((_, _) -> large.length, INPUTS, JobOptions.DEFAULT)
        .forEach(SharedResult::close);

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
