package io.cusinart.state;

import static io.cusinart.state.SimulatedWorkers.SIZE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.TestSeed;
import io.cusinart.state.internal.worker.WorkerHandleContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares all kinds of state with a {@link StateModel}, through partitions, restarts, expiry and
 * the spreading of collections. At the local consistency each node has its own model. At a majority
 * all share one, as if there were a single copy.
 */
@Tag("cluster")
@Timeout(600)
final class StateSimulationTest {

  private static final int STEPS = 600;

  /** The clock jumps by this time. Counters expire with each jump, and values with the second. */
  private static final Duration JUMP = Duration.ofDays(1);

  @TempDir private Path folder;

  @Test
  void allKindsAgreeWithTheModel() {
    simulate(TestSeed.count(4));
  }

  @Test
  @Tag("long")
  void manyRunsAgreeWithTheModel() {
    simulate(60);
  }

  private void simulate(int runs) {
    try (LocalCluster host = Cusinart.local(1)) {
      int spread = 0;
      for (long seed = TestSeed.get(); seed < TestSeed.get() + runs; seed++) {
        var run = new Run(host.nodes().getFirst(), folder.resolve("run" + seed), seed);
        try {
          run.workers.withBlockingCalls(run::execute);
        } catch (RuntimeException | AssertionError failed) {
          throw new AssertionError("with cusinart.test.seed=" + seed, failed);
        }
        spread += run.crossings;
      }
      assertThat(spread).as("writes that spread a collection").isGreaterThan(runs);
    }
  }

  private static final class Run {
    private final Random random;
    private final SimulatedWorkers workers;
    private final boolean majority;
    private final StateOptions options;
    private final List<StateModel> models;
    private int crossings;
    private int removed = -1;

    Run(Cusinart host, Path folder, long seed) {
      random = new Random(seed);
      workers = new SimulatedWorkers(host, folder, random);
      majority = (seed & 1) == 0;
      options = (seed & 2) == 0 ? StateOptions.DEFAULT : StateOptions.DEFAULT.onDisk();
      models =
          majority
              ? Collections.nCopies(SIZE, new StateModel())
              : Stream.generate(StateModel::new).limit(SIZE).toList();
    }

    void execute() {
      disconnect();
      for (int step = 0; step < STEPS; step++) {
        int node = random.nextInt(SIZE);
        switch (random.nextInt(100)) {
          case 0 -> restart(node);
          case 1 -> jump();
          case 2, 3, 4 -> remove(majority ? random.nextInt(-1, SIZE) : -1);
          case 5, 6, 7, 8, 9, 10, 11, 12 -> exchange(node, (node + random.nextInt(1, SIZE)) % SIZE);
          default -> call(node);
        }
      }
      converge();
      for (int node = 0; node < SIZE; node++) {
        for (StateKind kind : StateKind.values()) {
          nameAt(node, kind, false).check(0);
          nameAt(node, kind, true).check(0);
        }
      }
    }

    private ModelledName nameAt(int node, StateKind kind, boolean expiring) {
      long now = workers.replicas.advance(1);
      boolean counter = kind == StateKind.G_COUNTER || kind == StateKind.PN_COUNTER;
      Duration lifetime = JUMP.dividedBy(2).multipliedBy(counter ? 1 : 3);
      return new ModelledName(
          workers.at(node).with(expiring ? options.withTimeToLive(lifetime) : options),
          majority ? SimulatedWorkers.MAJORITY : Consistency.local(),
          models.get(node),
          kind,
          kind.word() + (expiring ? "-expiring" : ""),
          now,
          expiring ? now + lifetime.toMillis() : Long.MAX_VALUE);
    }

    private void call(int node) {
      List<StateKind> kinds =
          random.nextBoolean()
              ? List.of(StateKind.values())
              : List.of(StateKind.OR_SET, StateKind.OR_MAP);
      ModelledName name =
          nameAt(node, kinds.get(random.nextInt(kinds.size())), random.nextBoolean());
      if (node == removed) {
        assertThatThrownBy(() -> name.change(random))
            .isInstanceOf(RuntimeFailure.Unavailable.class);
      } else if (random.nextInt(3) == 0) {
        name.check(random.nextInt(ModelledName.ELEMENTS));
      } else {
        WorkerHandleContext context = workers.contextOf(node, name.name(), name.kind(), options);
        boolean wasSpread = context.isSpread();
        name.change(random);
        crossings += !wasSpread && context.isSpread() ? 1 : 0;
      }
    }

    /** At the local consistency, changes move only when the models learn them too. */
    private void disconnect() {
      workers.replicas.withholdChanges((_, _) -> majority);
    }

    /** Lets the removed node rejoin, and removes another; none if it is -1. */
    private void remove(int node) {
      if (removed >= 0) {
        workers.replicas.node(removed).rejoin();
        workers.replicas.cluster.advance(Duration.ofSeconds(1));
      }
      removed = node;
      if (removed >= 0) {
        workers.replicas.node(removed).remove();
        workers.replicas.cluster.advance(Duration.ofSeconds(1));
      }
    }

    private void exchange(int one, int other) {
      workers.isolate(SIZE - one - other);
      workers.replicas.repair(one);
      workers.replicas.repair(other);
      models.get(one).learn(models.get(other));
      models.get(other).learn(models.get(one));
      disconnect();
      workers.settle();
    }

    private void converge() {
      remove(-1);
      workers.isolate(-1);
      workers.settle();
      workers.replicas.converge();
      models.forEach(one -> models.forEach(one::learn));
      disconnect();
      workers.settle();
    }

    private void jump() {
      converge();
      workers.replicas.advance(JUMP.toMillis());
    }

    /** A node with durable state may crash at any time, and start without the others. */
    private void restart(int node) {
      remove(-1);
      if (!options.durable()) {
        converge();
      }
      workers.restart(node);
      workers.replicas.cluster.advance(Duration.ofSeconds(6));
      if (majority || !options.durable() || random.nextBoolean()) {
        converge();
      }
    }
  }
}
