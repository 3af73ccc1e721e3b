package io.cusinart.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.api.actors.NamedActor;
import io.cusinart.core.Cusinart;
import io.cusinart.core.internal.names.CheckpointStore.Checkpoint;
import io.cusinart.core.internal.names.NameStore;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Named actors and their checkpoints, on workers that stay. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class NamedActorsTest extends ClientOfTwoNodes {
  private static final String BUCKET = ActorCheckpoints.BUCKET;
  private static final AtomicInteger FACTORY_RUNS = new AtomicInteger();

  private final ExecutionEngine engine = client.engine();
  private final ExecutionEngine ofA = cluster.node("a").engine();

  NamedActorsTest() throws IOException {
    super(BUCKET);
  }

  private static NamedActor<AtomicInteger> counter(ExecutionEngine engine, String name) {
    return engine.named(name, AtomicInteger.class, _ -> new AtomicInteger());
  }

  private static NamedActor<Documents> documents(ExecutionEngine engine, String name) {
    return engine.named(name, Documents.class, _ -> new Documents());
  }

  private static int increment(NamedActor<AtomicInteger> counter) {
    return counter.call(AtomicInteger::incrementAndGet);
  }

  private static NamedActor<AtomicInteger> race(ExecutionEngine engine) {
    return engine.named(
        "raced",
        AtomicInteger.class,
        _ -> {
          FACTORY_RUNS.incrementAndGet();
          return new AtomicInteger();
        });
  }

  @Test
  void onlyOneOfManyRacingProgramsRunsItsFactory() {
    List<ExecutionEngine> engines = List.of(engine, ofA, cluster.node("b").engine());
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<CompletableFuture<Integer>> counts =
          IntStream.range(0, 12)
              .mapToObj(i -> engines.get(i % 3))
              .map(each -> CompletableFuture.supplyAsync(() -> increment(race(each)), threads))
              .toList();

      assertThat(counts.stream().map(Stages::join).sorted())
          .containsExactlyElementsOf(IntStream.rangeClosed(1, 12).boxed().toList());
    }
    assertThat(FACTORY_RUNS).hasValue(1);
  }

  @Test
  void actorOutlivesItsSpawnerAndEndsWithItsLastProgram() {
    NameStore names = cluster.node("a").services().service(NameStore.class);
    NamedActor<AtomicInteger> shared;
    try (Cusinart spawner = cluster.startClient("spawner")) {
      assertThat(increment(counter(spawner.engine(), "shared"))).isOne();
      assertThat(increment(counter(spawner.engine(), "private"))).isOne();
      shared = engine.named("shared", AtomicInteger.class);
    }

    FilesCluster.await(() -> assertThat(names.find("private")).isEmpty());
    assertThat(increment(shared)).isEqualTo(2);
    assertThat(increment(counter(engine, "private"))).isOne();
  }

  /** The state of a name, as its protocol page describes it. */
  record StoredName(String actor, String worker, long incarnation)
      implements Entity<StoredName, String, StoredName> {
    @Override
    public Next<StoredName, StoredName> on(String command) {
      return reply(this);
    }
  }

  @Test
  void entityOfANameHasTheDocumentedComponents() {
    NamedActor<AtomicInteger> counter = counter(engine, "stored");
    var names =
        Entities.open(client.services()).stored("cusinart-actor-name", new StoredName("", "", 0));

    StoredName stored = Stages.join(names.ask("stored", "read"));

    assertThat(stored.actor()).hasSize(36);
    assertThat(stored.worker()).isEqualTo(counter.node().value());
    assertThat(stored.incarnation()).isEqualTo(cluster.node(stored.worker()).self().incarnation());
  }

  @Test
  void tasksCallThroughTheHandleThatTheyHold() {
    NamedActor<AtomicInteger> counter = counter(engine, "of-tasks");

    assertThat(engine.mapAll((_, _) -> increment(counter), List.of(1, 2, 3)))
        .containsExactlyInAnyOrder(1, 2, 3);
  }

  @Test
  void handleKeepsReportingLostStateUnlessTheFactoryRebuildsIt() {
    NamedActor<AtomicInteger> plain = counter(engine, "lost");
    NamedActor<AtomicInteger> rebuilt =
        engine.named(
            "lost",
            AtomicInteger.class,
            _ -> new AtomicInteger(),
            ActorOptions.DEFAULT.withRestarts(1));
    assertThat(increment(plain)).isOne();

    counter(ofA, "lost").stop();

    assertThat(increment(rebuilt)).isOne();
    assertThatThrownBy(() -> plain.run(AtomicInteger::get))
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContaining("the actor [lost] was replaced, and has lost its state");
    assertThatThrownBy(() -> increment(plain)).hasMessageContaining("call named() again");
    assertThat(increment(counter(engine, "lost"))).as("no stale call has run").isEqualTo(2);
  }

  @Test
  void readReportsLostStateInsteadOfAnsweringFromAnEmptyObject() {
    NamedActor<AtomicInteger> counter = counter(engine, "read");
    assertThat(increment(counter)).isOne();

    counter(ofA, "read").stop();

    assertThatThrownBy(() -> Stages.join(counter.read(AtomicInteger::get)))
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContaining("has lost its state");
  }

  @Test
  void stoppedObjectHandsItsWholeStateToItsSuccessor() {
    NamedActor<Documents> index = documents(engine, "handed/over");
    index.run(each -> each.numbers.add(1));

    documents(ofA, "handed/over").stop();

    index.run(each -> each.numbers.add(2));
    index.checkpoint();
    assertThat(index.<List<Integer>>call(each -> List.copyOf(each.numbers))).containsExactly(1, 2);
  }

  @Test
  void readsAndFailedTellsFollowTheNameToItsNextObject() {
    NamedActor<Documents> index = documents(engine, "followed");
    index.run(each -> each.numbers.add(1));
    assertThat(index.generation()).isZero();

    documents(ofA, "followed").stop();

    assertThat(index.<Integer>read(each -> each.numbers.size()).join()).isOne();
    assertThat(index.generation()).isOne();
    index.tell(each -> each.numbers.add(Integer.valueOf("x")));
    assertThatThrownBy(index::checkpoint).hasMessageContaining("NumberFormatException");
  }

  @Test
  void replacedObjectCannotSaveAndAnUnfinishedOneStartsAnotherLineage() throws IOException {
    var checkpoints = new ActorCheckpoints(store);
    var old = new Documents();
    Checkpoint first = checkpoints.open("fenced", "Documents", old);
    old.numbers.add(1);
    assertThat(first.save()).isTrue();
    assertThat(first.markOutdated()).isTrue();

    Checkpoint second = checkpoints.open("fenced", "Documents", new Documents());
    old.numbers.add(2);

    assertThat(first.save()).isFalse();
    assertThat(second.lineage()).isNotEqualTo(first.lineage());
    var loaded = new Documents();
    var _ = checkpoints.open("fenced", "Documents", loaded);
    assertThat(loaded.numbers).containsExactly(1);
  }

  @Test
  void objectWithoutUnsavedCallsPassesOnItsLineageAndTakesNoFurtherCall() throws IOException {
    var checkpoints = new ActorCheckpoints(store);
    Checkpoint first = checkpoints.open("complete", "Documents", new Documents());
    assertThat(first.markOutdated()).isTrue();
    assertThat(first.save()).isTrue();

    Checkpoint second = checkpoints.open("complete", "Documents", new Documents());
    Checkpoint third = checkpoints.open("complete", "Documents", new Documents());

    assertThat(List.of(second.lineage(), third.lineage())).containsOnly(first.lineage());
    assertThat(first.markOutdated()).isFalse();
    assertThat(second.markOutdated()).isFalse();
  }

  @Test
  void checkpointHasTheDocumentedBytes() throws IOException {
    String stored =
        "434b5031" + "01" + "000000000000002a" + "0009446f63756d656e7473" + "0000000100000007";
    store.put(BUCKET, "golden", HexFormat.of().parseHex(stored));
    var loaded = new Documents();

    assertThat(new ActorCheckpoints(store).open("golden", "Documents", loaded).save()).isTrue();

    assertThat(loaded.numbers).containsExactly(7);
    try (InputStream saved = store.open(BUCKET, "golden")) {
      assertThat(HexFormat.of().formatHex(saved.readAllBytes())).isEqualTo(stored);
    }
  }

  @Test
  void objectThatIsNoCheckpointOfTheTypeIsLeftAlone() throws IOException {
    byte[] foreign = FilesCluster.randomBytes(100);
    store.put(BUCKET, "foreign", foreign);
    store.put(BUCKET, "other", HexFormat.of().parseHex("434b503101000000000000002a000141"));

    assertThatThrownBy(() -> documents(engine, "foreign"))
        .hasMessageContaining("actor-checkpoints/foreign is not a checkpoint; delete it");
    assertThatThrownBy(() -> documents(engine, "other"))
        .hasMessageContaining("is a checkpoint of type A, and not Documents; delete it");
    FilesCluster.assertContent(store, BUCKET, "foreign", foreign);
  }

  @Test
  void failedFactoryLeavesTheNameFree() {
    assertThatThrownBy(() ->
            engine.named(
                "failed",
                AtomicInteger.class,
                _ -> {
                  throw new IOException("no database");
                }))
        .hasMessageContaining("no database");

    assertThat(increment(counter(engine, "failed"))).isOne();
  }

  @Test
  void mistakesAreExplainedInOneLine() {
    NamedActor<AtomicInteger> counter = counter(engine, "mistakes");

    assertInvalid(() -> counter(engine, "two\nlines"), "the name of an actor must be 1 to 200 of");
    assertInvalid(() -> engine.named("nobody", Object.class), "no actor has the name [nobody]");
    assertInvalid(
        () -> engine.named("mistakes", List.class, _ -> new ArrayList<String>()),
        "the actor [mistakes] is of type AtomicInteger, and not List");
    assertInvalid(() -> counter.as(Number.class), "java.lang.Number is not an interface");
    assertInvalid(
        () -> assertThat(counter.as(IntSupplier.class).getAsInt()).isZero(),
        "does not implement IntSupplier.getAsInt()");
    assertInvalid(counter::checkpoint, "let its class implement Checkpointed");
    counter.close();
    assertInvalid(() -> increment(counter), "was closed; ask for the name again");
  }

  private static void assertInvalid(Runnable mistake, String part) {
    assertThatThrownBy(mistake::run)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining(part)
        .hasMessageNotContaining("\n");
  }
}
