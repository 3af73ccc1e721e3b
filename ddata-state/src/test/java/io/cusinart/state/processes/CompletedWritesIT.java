package io.cusinart.state.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.state.ReplicatedState;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kills a worker as soon as writes at the default level have completed on it. */
@Tag("long")
@Tag("required")
final class CompletedWritesIT {

  private static final List<Integer> PAGES = IntStream.range(0, 500).boxed().toList();

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      ClusterExtension.processes(3).withBeside(StateOnWorker.class).withThinClient();

  private String victim = "worker-1";

  record Visit(String name) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer page, TaskContext task) {
      task.state().orSet(name).blocking().add(page);
      return page;
    }
  }

  record Size() implements DistributedComputation<String, Integer> {
    @Override
    public Integer execute(String name, TaskContext task) {
      return task.state().orSet(name).blocking().size();
    }
  }

  /** Writes as an application with an embedded worker does, and then ends the process. */
  record WriteOutsideATaskAndHalt() implements DistributedComputation<String, Boolean> {
    @Override
    public Boolean execute(String name, TaskContext task) {
      KernelServices node = task.service(KernelServices.class);
      Thread.startVirtualThread(() -> {
        PAGES.forEach(node.service(StateManager.class).orSet(name).blocking()::add);
        Runtime.getRuntime().halt(1);
      });
      return true;
    }
  }

  /** Returns whether the writes of the task's other thread have completed without a wait. */
  record WriteOnAnotherThread() implements DistributedComputation<String, Boolean> {
    @Override
    public Boolean execute(String name, TaskContext task) {
      StateManager state = task.state();
      return CompletableFuture.supplyAsync(
              () -> {
                ORSet<Integer> set = state.orSet(name);
                return PAGES.stream()
                    .allMatch(each -> set.add(each).toCompletableFuture().isDone());
              },
              Thread::startVirtualThread)
          .join();
    }
  }

  private static Options on(String worker) {
    return Options.DEFAULT.withTarget(Target.node(worker));
  }

  @BeforeEach
  void awaitTheStateOfAllWorkers() {
    for (String each : CLUSTER.workers()) {
      var _ = CLUSTER.engine().submit(new Visit("started"), 0, on(each)).join();
    }
  }

  @AfterEach
  void restartTheVictim() {
    CLUSTER.restart(victim);
    CLUSTER.awaitMembers(3);
  }

  private List<Integer> sizesOnTheSurvivors(String name) {
    return CLUSTER.workers().stream()
        .filter(each -> !each.equals(victim))
        .map(each -> CLUSTER.engine().submit(new Size(), name, on(each)).join())
        .toList();
  }

  @Test
  void writesOfAJobSurvive() {
    var _ = CLUSTER.engine().mapAll(new Visit("job"), PAGES, on(victim));
    CLUSTER.crash(victim);

    assertThat(sizesOnTheSurvivors("job")).containsOnly(PAGES.size());
  }

  @Test
  void writesOfATasksOtherThreadsDoNotWaitAndSurvive() {
    boolean immediate =
        CLUSTER.engine().submit(new WriteOnAnotherThread(), "threads", on(victim)).join();
    CLUSTER.crash(victim);

    assertThat(immediate).isTrue();
    assertThat(sizesOnTheSurvivors("threads")).containsOnly(PAGES.size());
  }

  @Test
  void writesOfAProgramOnTheWorkerSurvive() {
    var _ =
        CLUSTER
            .engine()
            .submit(
                new WriteOutsideATaskAndHalt(),
                "embedded",
                on(victim).withDelivery(Delivery.atMostOnce()));
    CLUSTER.awaitRemoved(victim);

    CLUSTER.await(
        "the survivors have all writes",
        () -> sizesOnTheSurvivors("embedded").stream().allMatch(each -> each == PAGES.size()));
  }

  @Test
  void writesOfAClientSurvive() {
    NodeInfo seed =
        CLUSTER.engine().nodes().stream().filter(NodeInfo::worker).findFirst().orElseThrow();
    try (Cusinart client = Cusinart.connect(seed.address())) {
      StateManager state = ReplicatedState.start(client);
      var written = state.versioned("written", ConflictResolver.<String>keepAll()).blocking();
      written.set("here");
      victim = written.versions().getFirst().node().value();
      ORSet.Blocking<Integer> orders = state.<Integer>orSet("client").blocking();

      PAGES.forEach(orders::add);
      orders.update(all -> all.stream().filter(each -> each > 0).collect(Collectors.toSet()));
      CLUSTER.crash(victim);

      assertThat(orders.size()).isEqualTo(PAGES.size() - 1);
    }
  }
}
