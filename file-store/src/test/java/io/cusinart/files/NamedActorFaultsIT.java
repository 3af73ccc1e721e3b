package io.cusinart.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.NamedActor;
import io.cusinart.core.Cusinart;
import io.cusinart.core.internal.names.NameStore;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Named actors whose worker is killed or cut off. Each test ends with all three workers up. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Timeout(300)
final class NamedActorFaultsIT {
  private static final int DOCUMENTS = 8_440;
  private static final int BATCH = 1_000;
  private static final AtomicInteger PROGRAMS = new AtomicInteger();

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      ClusterExtension.processes(3)
          .withData()
          .withThinClient()
          .withSetting("cusinart.node.services.0", "files")
          .withSetting("cusinart.files.port", "0");

  private static NamedActor<Documents> named(String name) {
    return CLUSTER.engine().named(name, Documents.class, _ -> new Documents());
  }

  private static void tell(NamedActor<Documents> index, int from, int to) {
    IntStream.range(from, to).forEach(number -> index.tell(each -> each.numbers.add(number)));
  }

  private static List<Integer> numbersOf(NamedActor<Documents> index) {
    return index.call(each -> List.copyOf(each.numbers));
  }

  private static boolean succeeds(Runnable calls) {
    try {
      calls.run();
      return true;
    } catch (RuntimeFailure.Indeterminate | RuntimeFailure.Unavailable _) {
      return false;
    }
  }

  @Test
  void programThatRepeatsFailedBatchesHasEveryDocumentAfterAKill() {
    NamedActor<Documents> lost = named("indexed");
    String worker = lost.node().value();
    tell(lost, 0, BATCH);
    lost.checkpoint();
    tell(lost, BATCH, 2 * BATCH);
    assertThat(numbersOf(lost)).hasSize(2 * BATCH);

    CLUSTER.crash(worker);

    // A program that repeats only its failed calls must still fail at the checkpoint.
    CLUSTER.await("a successor answers", () -> succeeds(() -> numbersOf(named("indexed"))));
    assertThatThrownBy(lost::checkpoint)
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContaining("has lost the calls since its last checkpoint");
    NamedActor<Documents> index = named("indexed");
    assertThat(numbersOf(index)).hasSize(BATCH);
    for (int from = BATCH; from < DOCUMENTS; from += BATCH) {
      tell(index, from, Math.min(from + BATCH, DOCUMENTS));
      index.checkpoint();
    }
    index.stop();
    assertThat(numbersOf(named("indexed")))
        .isEqualTo(IntStream.range(0, DOCUMENTS).boxed().toList());
    CLUSTER.restart(worker);
    CLUSTER.awaitMembers(3);
  }

  @Test
  void handleAndItsCopiesGoOnAfterAKillThatHasLostNothing() {
    NamedActor<Documents> index = named("complete");
    String worker = index.node().value();
    index.run(each -> each.numbers.add(1));
    index.checkpoint();

    CLUSTER.crash(worker);

    assertThat(
            CLUSTER
                .engine()
                .mapAll(
                    (n, _) -> index.read(each -> each.numbers.contains(n)).join(), List.of(1, 2)))
        .containsExactly(true, false);
    CLUSTER.await("the handle makes a checkpoint", () -> succeeds(index::checkpoint));
    CLUSTER.restart(worker);
    CLUSTER.awaitMembers(3);
  }

  @Test
  void noConfirmedCallIsLostByKillsInterruptsOrProgramsThatEnd() {
    Random random = CLUSTER.random();
    try (Cusinart writers = startProgram();
        var checker =
            new CheckpointChecker(
                writers.engine(), "checked", NamedActorFaultsIT::startProgram, random)) {
      for (int step = 0; step < 8; step++) {
        checker.awaitProgress();
        String worker = checker.worker();
        switch (step % 4) {
          case 0 -> {
            CLUSTER.crash(worker);
            CLUSTER.restart(worker);
            CLUSTER.awaitMembers(3);
          }
          case 1 -> checker.interruptCall();
          case 2 -> checker.replaceByProgramThatEnds(random);
          default -> CLUSTER.reset(worker);
        }
      }
      checker.awaitProgress();

      checker.verify();
    }
  }

  private static Cusinart startProgram() {
    List<String> seeds =
        CLUSTER.engine().nodes().stream().filter(NodeInfo::worker).map(NodeInfo::address).toList();
    return Cusinart.connect(
        NodeSettings.defaults().withName("program-" + PROGRAMS.incrementAndGet()).withSeeds(seeds));
  }

  @Test
  void supersededObjectTakesNoMoreCallsAlthoughItsWorkerIsStillAMember() {
    NamedActor<Documents> index = named("superseded");
    index.run(each -> each.numbers.add(1));
    index.checkpoint();
    index.run(each -> each.numbers.add(2));

    // The other side of a partition takes the name before this worker learns of its removal.
    assertThat(CLUSTER.engine().mapAll(NamedActorFaultsIT::takeOver, List.of("superseded")))
        .containsExactly(true);

    CLUSTER.await("the old object gives way", () -> !succeeds(() -> numbersOf(index)));
    CLUSTER.await("a successor answers", () -> succeeds(() -> numbersOf(named("superseded"))));
    assertThat(numbersOf(named("superseded"))).containsExactly(1);
  }

  private static Boolean takeOver(String name, TaskContext task) {
    NameStore names = task.service(NameStore.class);
    NameStore.Owner old = names.find(name).orElseThrow();
    return names.replace(name, old, new NameStore.Owner(new UUID(0, 1), old.worker()));
  }

  @Test
  void objectThatIsCutOffDoesNotOverwriteTheCheckpointOfItsSuccessor() {
    NamedActor<Documents> index = named("cut-off");
    String worker = index.node().value();
    index.run(each -> each.numbers.add(1));
    index.checkpoint();
    index.run(each -> each.numbers.add(2));

    CLUSTER.isolate(worker);

    CLUSTER.await(
        "a successor makes a checkpoint",
        () ->
            succeeds(() -> {
              NamedActor<Documents> next = named("cut-off");
              next.run(each -> each.numbers.add(3));
              next.checkpoint();
            }));
    assertThat(named("cut-off").node().value()).isNotEqualTo(worker);
    CLUSTER.heal();
    CLUSTER.awaitMembers(3);
    named("cut-off").stop();
    assertThat(numbersOf(named("cut-off"))).containsExactly(1, 3);
  }
}
