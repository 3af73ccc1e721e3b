package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Captured;
import com.acme.Captured.Draw;
import com.acme.Captured.Noise;
import com.acme.Captured.Prices;
import com.acme.Captured.Program;
import com.acme.Models.Box;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.SharedResult;
import io.cusinart.core.analysis.CompiledCases;
import io.cusinart.core.node.programs.ClientSupport;
import io.cusinart.core.settings.NodeSettings;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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

  private void assertRefused(DistributedComputation<Integer, ?> job, String... parts) {
    List<ThrowingCallable> calls =
        List.of(
            () -> engine.mapAll(job, INPUTS),
            () -> engine.mapAll(DistributedComputation.isolated(job), INPUTS),
            () -> engine.mapAll(job, INPUTS, JobOptions.DEFAULT.withKeys(String::valueOf)),
            () -> engine.map(job, INPUTS, Options.DEFAULT),
            () -> engine.stream(job, INPUTS).close(),
            () -> engine.mapShared(job, INPUTS, JobOptions.DEFAULT));
    for (ThrowingCallable each : calls) {
      assertThatThrownBy(each)
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContainingAll(parts)
          .hasMessageNotContaining("\n");
    }
  }

  @Test
  void jobThatDrawsFromACapturedGeneratorIsRefused() {
    assertRefused(
        new Noise(new Random(1)),
        "[Noise] draws from the captured Random random at Captured.java:",
        "inside the task");
    assertThat(engine.mapAll(new Noise(new Random(1)), List.of(1)))
        .containsExactly(new Random(1).nextLong());
  }

  @Test
  void taskThatOnlyWritesToACapturedListIsRefused() {
    DistributedComputation<Integer, Boolean> add = Captured.addTo(new ArrayList<>());
    String refusal = "[lambda in Captured] only writes to the captured ArrayList found";

    assertRefused(add, refusal, "return the values as results");
    assertThatThrownBy(() -> engine.submit(add, 1).join()).hasMessageContaining(refusal);
    assertThatThrownBy(() -> engine.broadcast(add, 1)).hasMessageContaining(refusal);
  }

  @Test
  @SuppressWarnings("unchecked") // The cases are jobs with these types.
  void changedStaticFieldIsRefusedInAShippedBuild(@TempDir Path folder) throws Exception {
    var cases = CompiledCases.compile("Wrong", folder);
    var job = (DistributedComputation<Integer, Object>) cases.create("staticInAMethod");
    try (Cusinart program = connect()) {
      program.services().service(ClientSupport.class).replaceBuild(cases.type().getClassLoader());

      assertThatThrownBy(() -> program.engine().mapAll(job, INPUTS))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("reads the static field Wrong.minimum at Wrong.java:");
    }
  }

  @Test
  void changedStaticFieldIsAcceptedIfWorkersUseTheirOwnClasses() {
    assertThat(engine.mapAll(Captured.scaleBy(3), INPUTS)).containsExactly(3, 6);
  }

  @Test
  void attemptsShareALargeTableThatTheyOnlyQuery() {
    var table = new HashMap<Integer, int[]>();
    IntStream.range(0, 2_000).forEach(key -> table.put(key, new int[200]));
    assertIsShared(table);
    assertIsShared(Map.copyOf(table));
  }

  private void assertIsShared(Map<Integer, int[]> table) {
    // The tasks of this kind of job never reuse a copy.
    var results =
        engine.mapShared(Captured.identityOf(table), List.of(1, 2, 3), JobOptions.DEFAULT);

    assertThat(results.stream().map(SharedResult::get).distinct()).hasSize(1);
    results.forEach(SharedResult::close);
  }

  @Test
  void generatorInAFieldOfThisCountsOnlyIfTheLambdaUsesIt() {
    var program = new Program(3);

    assertRefused(program.draw(), "Random random");
    assertRefused(program.drawInAMethod(), "Random random");
    assertThat(engine.mapAll(program.scale(), INPUTS)).containsExactly(3, 6);
  }

  @Test
  void metricsAndGeneratorsForEachInputAreAccepted() {
    var prices = new Prices();
    var generators = List.of(new Random(0), new Random(1), new Random(2));
    var noises = generators.stream().map(Noise::new).toList();
    List<Long> expected = List.of(new Random(1).nextLong(), new Random(2).nextLong());

    assertThat(engine.mapAll(Captured.priceWith(prices), INPUTS)).containsExactly(2, 4);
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
  void singleTasksAreRefusedOnlyIfTheyGetAGeneratorInTheSameState() throws InterruptedException {
    try (var executor = engine.asExecutorService()) {
      executor.invokeAll(List.of(new Draw(new Random(1)), new Draw(new Random(1))));
    }
    var noise = new Noise(new Random(3));
    engine.submit(noise, 0).join();
    noise.random().setSeed(4);

    assertThat(engine.submit(noise, 0).join()).isEqualTo(new Random(4).nextLong());
    assertThatThrownBy(() -> engine.submit(noise, 0).join())
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("repeat the same random numbers");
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
