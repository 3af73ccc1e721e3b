package io.cusinart.files;

import static io.cusinart.files.FilesCluster.randomBytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.core.Cusinart;
import io.cusinart.core.program.PerWorker;
import io.cusinart.dataflow.Dataset;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writers that are neither committed nor discarded, beside programs that end theirs. */
@Tag("cluster")
@Tag("slow")
@Tag("client")
final class UnfinishedObjectsTest extends ClientOfTwoNodes {

  private static final String B = "reports";
  private static final byte[] ROW = "row".getBytes(UTF_8);
  private static final List<String> CORRECT =
      List.of("committed", "closed", "discarded", "replaced", "refused", "conflicting");
  private static final List<String> WRONG =
      List.of("forgotten", "empty", "buffered", "interrupted", "resumed");
  private static final DistributedComputation<String, String> WRITE =
      (form, task) -> writeAs(form, task.service(ObjectStore.class));

  private final ExecutionEngine engine = client.engine();
  private final Options onA =
      Options.DEFAULT.withTarget(Target.node(cluster.node("a").self().id()));

  UnfinishedObjectsTest() throws IOException {
    super(B);
  }

  private static String writeAs(String form, ObjectStore files) throws IOException {
    ObjectWriter writer = files.create(B, form);
    if (form.equals("buffered")) {
      new PrintWriter(writer, false, UTF_8).println("row");
      return form;
    }
    try (writer) {
      writer.write(form.equals("empty") ? new byte[0] : ROW);
      switch (form) {
        case "committed" -> writer.commit();
        case "discarded" -> writer.discard();
        case "replaced" -> files.put(B, form, ROW);
        case "resumed" -> {
          files.put(B, form, ROW);
          writer.write(ROW);
        }
        case "conflicting" -> {
          writer.commit();
          assertThat(files.ifAbsent(B, form).write(out -> out.write(ROW))).isEmpty();
        }
        case "failed" -> throw new IOException("the task fails");
        case "interrupted" -> Thread.currentThread().interrupt();
        default -> {}
      }
    }
    if (form.equals("closed")) {
      writer.commit();
    } else if (form.equals("refused")) {
      assertThatThrownBy(() -> writer.write(1)).isInstanceOf(RuntimeFailure.Invalid.class);
    }
    return form;
  }

  private static void assertLost(String key, ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContainingAll(
            "[reports/" + key + "] was neither committed nor discarded", "commit() or discard()");
  }

  @Test
  void aTaskFailsOnlyIfItsObjectIsLost() {
    assertThat(engine.mapAll(WRITE, CORRECT)).isEqualTo(CORRECT);
    WRONG.forEach(form -> assertLost(form, engine.submit(WRITE, form)::join));
    assertThatThrownBy(engine.submit(WRITE, "failed")::join).hasMessageContaining("the task fails");
    assertThat(store.stat(B, "forgotten")).isEmpty();
  }

  @Test
  void inABatchOnlyTheGuiltyInputsFail() {
    List<String> many =
        IntStream.range(0, 20_000)
            .mapToObj(n -> n % 200 == 0 ? "failed" : n % 200 == 100 ? "forgotten" : "discarded")
            .toList();
    try (var outcomes = engine.stream(WRITE, many)) {
      assertThat(outcomes.filter(InputOutcome::isCompleted).map(InputOutcome::orThrow))
          .hasSize(19_800)
          .containsOnly("discarded");
    }
  }

  @Test
  void aDatasetFailsAndPublishesNothing() {
    Dataset<String> lost =
        Dataset.of(engine, List.of("discarded", "forgotten"), 2)
            .mapPartitions((_, forms, task) -> {
              List<String> all = forms.toList();
              for (String each : all) {
                writeAs(each, task.service(ObjectStore.class));
              }
              return all.stream();
            });

    assertLost("forgotten", lost::count);
    assertLost("forgotten", () -> lost.distinct().count());
    assertLost("forgotten", () -> FileDatasets.write(lost, B, "out/"));
    assertThat(store.list(B, "out/")).isEmpty();
  }

  /** A bean that holds the node's store is used in the same way. */
  @Test
  void aTaskAnswersForTheWritersOfItsNodeThatItCloses() {
    DistributedComputation<String, String> write =
        (form, task) -> writeAs(form, ObjectStores.open(task.service(Cusinart.class)));

    assertThat(engine.mapAll(write, CORRECT)).isEqualTo(CORRECT);
    assertLost("forgotten", engine.submit(write, "forgotten")::join);
    assertThatThrownBy(engine.submit(write, "failed")::join).hasMessageContaining("the task fails");
  }

  @Test
  void aTaskAnswersForItsWritersIfAnEarlierTaskHasKeptTheStore() {
    PerWorker<AtomicReference<ObjectStore>> kept = PerWorker.of(AtomicReference::new);
    DistributedComputation<String, String> write =
        (form, task) -> {
          if (kept.get(task).get() == null) {
            kept.get(task).set(task.service(ObjectStore.class));
          }
          return writeAs(form, requireNonNull(kept.get(task).get()));
        };

    CORRECT.forEach(form -> assertThat(engine.submit(write, form, onA).join()).isEqualTo(form));
    WRONG.forEach(form -> assertLost(form, engine.submit(write, form, onA)::join));
  }

  @Test
  void anOpenWriterOfTheNodeMaySpanTasks() {
    PerWorker<AtomicReference<ObjectWriter>> kept = PerWorker.of(AtomicReference::new);
    DistributedComputation<Boolean, Boolean> append =
        (last, task) -> {
          AtomicReference<ObjectWriter> writer = kept.get(task);
          if (writer.get() == null) {
            writer.set(ObjectStores.open(task.service(Cusinart.class)).create(B, "spanning"));
          }
          requireNonNull(writer.get()).write(ROW);
          return last && requireNonNull(writer.get()).commit().size() == 2L * ROW.length;
        };

    assertThat(engine.submit(append, false, onA).join()).isFalse();
    assertThat(engine.submit(append, true, onA).join()).isTrue();
  }

  private record Report(ObjectWriter writer, String end) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      writer.close();
      switch (end) {
        case "committed" -> writer.commit();
        case "failed" -> throw new IOException("the actor fails");
        default -> {}
      }
    }
  }

  private ActorHandle<Report> spawnReport(String end) {
    ActorHandle<Report> actor =
        engine.spawn(
            task -> new Report(task.service(ObjectStore.class).create(B, "actor/" + end), end));
    actor.run(each -> each.writer().write(ROW));
    actor.run(each -> each.writer().write(ROW));
    return actor;
  }

  @Test
  void theWriterOfAnActorSpansCallsAndIsReportedByItsClose() {
    spawnReport("committed").close();

    assertThat(store.stat(B, "actor/committed").orElseThrow().size()).isEqualTo(2L * ROW.length);
    assertLost("actor/forgotten", spawnReport("forgotten")::close);
    assertThatThrownBy(spawnReport("failed")::close).hasMessageContaining("the actor fails");
  }

  @Test
  void anActorAnswersForTheWritersOfItsNodeThatItCloses() {
    ActorHandle<ObjectStore> actor =
        engine.spawn(task -> ObjectStores.open(task.service(Cusinart.class)));

    actor.run(files -> writeAs("forgotten", files));
    assertLost("forgotten", actor::close);
  }

  @Test
  void aProgramThatEndsItsWritersCloses() throws IOException {
    Cusinart program = cluster.startClient();
    try (program) {
      for (String each : CORRECT) {
        writeAs(each, ObjectStores.open(program));
      }
    }
    assertThat(program.whenEnded().toCompletableFuture().join()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCloseOfAProgramFailsOnceAndStillEndsItsNode(boolean closed) throws IOException {
    Cusinart program = cluster.startClient();
    ObjectWriter writer = ObjectStores.open(program).create(B, "main");
    writer.write(randomBytes(600_000));
    if (closed) {
      writer.close();
    }

    assertLost("main", program::close);
    assertThat(program.whenEnded().toCompletableFuture().join()).isTrue();
    program.close();
  }

  @Test
  void aProgramThatFailsKeepsItsException() {
    assertThatThrownBy(
            () -> {
              try (Cusinart program = cluster.startClient()) {
                writeAs("failed", ObjectStores.open(program));
              }
            })
        .hasMessage("the task fails");
  }
}
