package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@code Target.ownerOf} on real nodes with a {@code KeyOwners} extension. */
@Tag("cluster")
@Timeout(60)
final class KeyOwnersTest {

  private static volatile Supplier<Optional<NodeId>> owner = Optional::empty;

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  /** Returns the name of its node. */
  record Where() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) {
      return context.node().value();
    }

    @Override
    public ComputationCost estimateCost(String input) {
      return ComputationCost.LIGHT.asBlocking();
    }
  }

  @BeforeAll
  static void startCluster() {
    // One thread and one queue slot, so that a node is easily full. In the blocking pool, because
    // waiting tasks do not get extra threads there.
    var small =
        ConfigFactory.parseString("cusinart.execution { blocking-threads = 1, queue-bound = 1 }");
    NodeSettings settings = NodeSettings.from(small.withFallback(ConfigFactory.load()));
    cluster = LocalCluster.start(3, settings, Extensions.NONE.withOwners(_ -> owner.get()));
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static TaskHandle<String> submitOwned() {
    Options owned = Options.DEFAULT.withTarget(Target.ownerOf("order-7"));
    return cluster.engine().submit(new Where(), "", owned);
  }

  @Test
  void taskRunsOnTheOwnerOfItsKeyAndTheExplanationNamesIt() {
    for (String name : List.of("local-1", "local-2", "local-3")) {
      owner = () -> Optional.of(new NodeId(name));

      TaskHandle<String> handle = submitOwned();

      assertThat(handle.join()).isEqualTo(name);
      assertThat(handle.explain().toString())
          .contains("does not own the key [order-7], but [" + name + "] does");
    }
  }

  @Test
  void taskForAKeyWithoutAnOwnerIsRejected() throws Exception {
    owner = Optional::empty;

    Outcome<String> outcome =
        submitOwned().outcome().toCompletableFuture().get(20, TimeUnit.SECONDS);

    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Rejected.class,
            rejected -> {
              assertThat(rejected.reason()).isEqualTo(Outcome.Reason.NO_ELIGIBLE_NODE);
              assertThat(rejected.detail()).contains("whose owner is unknown");
            });
  }

  /** Turns red (the task waits for local-2) when the owner is looked up only once. */
  @Test
  void taskFollowsItsKeyWhenTheOwnerChangesWhileItIsHeld() {
    TaskGate gate = TaskGate.create();
    fill("local-2", gate);
    var asked = new AtomicInteger();
    owner = () -> Optional.of(new NodeId(asked.getAndIncrement() == 0 ? "local-2" : "local-3"));

    TaskHandle<String> handle = submitOwned();

    assertThat(handle.join()).isEqualTo("local-3");
    assertThat(handle.explain().placements())
        .extracting(placement -> placement.chosen().value())
        .containsExactly("local-3");
    gate.open();
  }

  /** Occupies the only thread of a node. */
  private static void fill(String name, TaskGate gate) {
    Options there = Options.DEFAULT.withTarget(Target.node(name));
    var _ = cluster.engine().submit(gate.heldTask(), 1, there);
    gate.awaitStarted(1);
  }
}
