package io.cusinart.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.api.actors.Checkpointed;
import io.cusinart.api.actors.NamedActor;
import io.cusinart.core.Cusinart;
import io.cusinart.core.internal.names.NameStore;
import io.cusinart.testkit.junit.ClusterExtension;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Named actors that lose calls, or cannot save them, on workers in this JVM. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class NamedActorLossesTest extends ClientOfTwoNodes {
  private static final Semaphore HALFWAY = new Semaphore(0);
  private static final AtomicReference<@Nullable RuntimeFailure> OUTAGE = new AtomicReference<>();

  private final ExecutionEngine engine = client.engine();
  private final AtomicInteger programs = new AtomicInteger();

  NamedActorLossesTest() throws IOException {
    super(ActorCheckpoints.BUCKET);
  }

  private Cusinart startProgram() {
    return cluster.startClient("program-" + programs.incrementAndGet());
  }

  private static NamedActor<Documents> documents(ExecutionEngine engine, String name) {
    return engine.named(name, Documents.class, _ -> new Documents());
  }

  private static List<Integer> numbersOf(NamedActor<Documents> index) {
    return Stages.join(index.read(each -> List.copyOf(each.numbers)));
  }

  private static boolean waitHalfway(Documents documents) throws InterruptedException {
    documents.numbers.add(-1);
    HALFWAY.release();
    new CountDownLatch(1).await();
    return true;
  }

  /** Repeats the call if it times out before it has started. */
  private void timeOutCall(String name) {
    var impatient = ActorOptions.DEFAULT.withTimeout(Duration.ofMillis(500));
    do {
      NamedActor<Documents> index = engine.named(name, Documents.class, null, impatient);
      assertThatThrownBy(() -> index.run(NamedActorLossesTest::waitHalfway))
          .hasMessageContaining("has not ended within 500 ms");
    } while (!HALFWAY.tryAcquire());
  }

  private static void assertLost(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContaining("call named() again");
  }

  @Test
  void noCheckpointOfAHandleOrItsCopiesSucceedsAfterALoss() {
    var restarts = ActorOptions.DEFAULT.withRestarts(1);
    NamedActor<Documents> index =
        engine.named("copies", Documents.class, _ -> new Documents(), restarts);
    index.run(each -> each.numbers.add(1));
    index.checkpoint();
    var _ = engine.mapAll((n, _) -> index.call(each -> each.numbers.add(n)), List.of(2, 3));

    timeOutCall("copies");

    assertLost(index::checkpoint);
    assertLost(index::checkpoint);
    assertLost(() -> index.tell(each -> each.numbers.add(4)));
    assertThatThrownBy(() -> engine.mapAll((_, _) -> numbersOf(index), List.of(1)))
        .hasMessageContaining("call named() again");
    assertLost(index::close);
    assertThat(numbersOf(documents(engine, "copies"))).containsExactly(1);
  }

  @Test
  void successorWithoutCheckpointsConfirmsNothingEvenWithRestarts() {
    var restarts = ActorOptions.DEFAULT.withRestarts(1);
    NamedActor<Object> old = engine.named("mixed", Object.class, _ -> new Documents(), restarts);
    documents(engine, "mixed").stop();

    var _ = engine.named("mixed", Object.class, _ -> new AtomicInteger());

    assertLost(old::checkpoint);
  }

  @Test
  void callThatIsInterruptedByTheEndOfItsProgramIsNotSaved() throws InterruptedException {
    NameStore names = cluster.node("a").services().service(NameStore.class);
    CompletionStage<Boolean> call;
    try (Cusinart program = startProgram()) {
      NamedActor<Documents> index = documents(program.engine(), "torn");
      index.run(each -> each.numbers.add(1));
      index.checkpoint();
      call = index.ask(NamedActorLossesTest::waitHalfway);
      HALFWAY.acquire();
    }

    assertThatThrownBy(() -> Stages.join(call))
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageNotContaining("has not ended within");
    FilesCluster.await(() -> assertThat(names.find("torn")).isEmpty());
    assertThat(numbersOf(documents(engine, "torn"))).containsExactly(1);
  }

  @Test
  void checkpointFailsAfterAnIgnoredAskThatHasNotRun() throws IOException {
    NamedActor<Documents> index = documents(engine, "dropped");
    // Another object opens the checkpoint, so the living one must refuse its next call.
    var _ = new ActorCheckpoints(store).open("dropped", "Documents", new Documents());

    var _ = index.ask(each -> each.numbers.add(1));

    assertLost(index::checkpoint);
    assertThat(numbersOf(documents(engine, "dropped"))).isEmpty();
  }

  /** Fails as the stream of a checkpoint does while the store is out of reach. */
  static final class Unlucky implements Checkpointed {
    @Override
    public void save(DataOutput out) throws IOException {
      failOnce();
      out.write(1);
    }

    @Override
    public void load(DataInput in) {
      failOnce();
    }

    private static void failOnce() {
      RuntimeFailure outage = OUTAGE.getAndSet(null);
      if (outage != null) {
        throw outage;
      }
    }
  }

  @Test
  void outageOfTheStoreIsUnavailableAndLeavesTheHandleIntact() {
    NamedActor<Unlucky> actor = engine.named("outage", Unlucky.class, _ -> new Unlucky());
    var unavailable = new RuntimeFailure.Unavailable("no quorum", Duration.ZERO);

    for (var outage : List.of(unavailable, new RuntimeFailure.Indeterminate("no reply"))) {
      OUTAGE.set(outage);
      assertThatThrownBy(actor::checkpoint)
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining(outage.getMessage());
    }
    actor.stop();

    OUTAGE.set(unavailable);
    assertThatThrownBy(() -> engine.named("outage", Unlucky.class, _ -> new Unlucky()))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageEndingWith("the actor [outage] cannot be created now: no quorum");
  }

  @Test
  void handlesOfEqualRequestsOutliveEachOthersCloseAndStop() {
    var there = ActorOptions.DEFAULT.withTarget(Target.node("b"));
    List<NamedActor<Documents>> handles =
        List.of(1, 2, 3).stream()
            .map(_ -> engine.named("equal", Documents.class, _ -> new Documents(), there))
            .toList();
    handles.get(0).tell(each -> each.numbers.add(1));

    handles.get(0).close();
    handles.get(1).stop();

    assertThat(numbersOf(handles.get(2))).containsExactly(1);
  }

  @Test
  void noConfirmedCallIsLostByInterruptsOrByProgramsThatEnd() {
    Random random = new Random(Long.getLong(ClusterExtension.SEED, 1));
    try (Cusinart writers = startProgram();
        var checker =
            new CheckpointChecker(writers.engine(), "checked", this::startProgram, random)) {
      for (int step = 0; step < 9; step++) {
        checker.awaitProgress();
        if (step % 3 == 2) {
          checker.replaceByProgramThatEnds(random);
        } else {
          checker.interruptCall();
        }
      }
      checker.awaitProgress();

      checker.verify();
    }
  }
}
