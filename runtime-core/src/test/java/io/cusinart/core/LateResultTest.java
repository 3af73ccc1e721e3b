package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests results that are too large for actor messages when their channel has broken. */
@Tag("cluster")
@Timeout(120)
@Tag("slow")
final class LateResultTest {

  private static final int TOO_LARGE_FOR_AN_ACTOR = 300_000;

  /** Shared by both nodes, which run in this JVM. */
  private static final Semaphore BEGUN = new Semaphore(0);

  private static volatile boolean mayEnd;

  private static final Options ONCE_THERE =
      Options.DEFAULT.withTarget(Target.node("there")).withDelivery(Delivery.atMostOnce());

  /**
   * Runs until it is released. It keeps its thread busy, because the pool would start another
   * thread beside a waiting one.
   */
  record Held() implements DistributedComputation<Integer, byte[]> {
    @Override
    public byte[] execute(Integer count, TaskContext context) {
      BEGUN.release();
      while (!mayEnd) {
        Thread.onSpinWait();
      }
      return new byte[count];
    }

    @Override
    public ComputationCost estimateCost(Integer count) {
      return ComputationCost.LIGHT;
    }
  }

  /**
   * Runs after {@link Held} on the same thread; its completion shows that the result of that task
   * was sent.
   */
  record Next() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext context) {
      return input;
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return ComputationCost.LIGHT;
    }
  }

  private static NodeSettings relayed(int port, Relay relay) {
    NodeSettings settings = NodeSettings.defaults().withName("there").withPort(port);
    KernelSettings kernel = settings.kernel();
    return settings.withKernel(
        kernel
            .withExecution(kernel.execution().withCpuThreads(1))
            .withTransport(kernel.transport().withAdvertisedPort(relay.address().getPort())));
  }

  /**
   * Returns the outcome of a task whose channel breaks while it runs.
   *
   * @param opensAgain whether a new channel can be opened afterwards
   */
  private static Outcome<byte[]> outcome(boolean opensAgain) throws Exception {
    int port = LoopbackPort.findFree();
    mayEnd = false;
    try (Relay relay = Relay.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        Cusinart here = Cusinart.start(NodeSettings.defaults().withName("here"));
        Cusinart there =
            Cusinart.start(relayed(port, relay).withSeeds(List.of(here.self().address())))) {
      assertThat(here.running().awaitWorkers(2, Duration.ofSeconds(30))).isTrue();
      var result = here.engine().submit(new Held(), TOO_LARGE_FOR_AN_ACTOR, ONCE_THERE);
      assertThat(BEGUN.tryAcquire(20, TimeUnit.SECONDS)).isTrue();

      relay.refuse();
      relay.cut();
      await("the broken channel to be noticed")
          .atMost(Duration.ofSeconds(10))
          .until(() ->
              here.nodes().nodes().stream().anyMatch(node -> node.state() == NodeState.SUSPECTED));
      mayEnd = true;
      there.engine().submit(new Next(), 1, ONCE_THERE).join();
      if (opensAgain) {
        relay.accept();
      }
      return result.outcome().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  // Turns red (failed: without a channel at most 196608 bytes can travel) when large results do not
  // wait for the next channel.
  @Test
  void largeResultIsSentOverTheNextChannel() throws Exception {
    assertThat(outcome(true))
        .isInstanceOfSatisfying(
            Outcome.Completed.class,
            completed -> assertThat((byte[]) completed.value()).hasSize(TOO_LARGE_FOR_AN_ACTOR));
  }

  // Turns red (no outcome) when results that wait for a channel have no timeout.
  @Test
  void largeResultFailsIfNoChannelOpensInTime() throws Exception {
    assertThat(outcome(false))
        .isInstanceOfSatisfying(
            Outcome.Failed.class,
            failed ->
                assertThat(failed.cause())
                    .hasMessageContaining("without a channel to its submitter"));
  }
}
