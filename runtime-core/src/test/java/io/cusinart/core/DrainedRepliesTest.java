package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A worker stops while its last reply to a member is still on its way. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class DrainedRepliesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Enough for a worker that does not wait for its replies to leave the cluster. */
  private static final Duration DELAY = Duration.ofSeconds(4);

  private static final Options THERE = Options.DEFAULT.withTarget(Target.node("there"));

  private final TaskGate gate = TaskGate.create();
  private final Relay relay;
  private final Cusinart here;
  private final Cusinart there;
  private final TaskHandle<Integer> task;

  DrainedRepliesTest() throws IOException {
    int port = LoopbackPort.findFree();
    relay = Relay.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    here = Cusinart.start(NodeSettings.defaults().withName("here"));
    NodeSettings settings = NodeSettings.defaults().withName("there").withPort(port);
    KernelSettings kernel = settings.kernel();
    there =
        Cusinart.start(
            settings
                .withSeeds(List.of(here.self().address()))
                .withKernel(
                    kernel.withTransport(
                        kernel.transport().withAdvertisedPort(relay.address().getPort()))));
    assertThat(here.running().awaitWorkers(2, TIMEOUT)).isTrue();
    // Only a channel carries a task of this size, so the next one finds it open.
    var _ = here.engine().submit((bytes, _) -> bytes.length, new byte[300 << 10], THERE).join();
    task = here.engine().submit(gate.heldTask(), 1, THERE);
    gate.awaitStarted(1);
  }

  @AfterEach
  void stop() {
    there.close();
    here.close();
    relay.close();
  }

  /** Lets the task end on its stopping worker, and repairs the channel after a delay. */
  private void assertCompletesAfter(Runnable repair) throws InterruptedException {
    Thread closing = Thread.ofPlatform().start(there::close);
    await().atMost(TIMEOUT).until(() -> there.self().state() == NodeState.DRAINING);
    gate.open();
    var _ = closing.join(DELAY);

    repair.run();

    assertThat(task.outcome()).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Completed.class);
    assertThat(closing.join(TIMEOUT)).isTrue();
  }

  @Test
  void delayedReplyArrives() throws InterruptedException {
    relay.freeze();

    assertCompletesAfter(relay::thaw);
  }

  @Test
  void replyThatIsLostWithItsConnectionIsSentAgain() throws InterruptedException {
    relay.drop();

    assertCompletesAfter(relay::cut);
  }

  @Test
  void delayedReplyReachesAMemberThatIsStoppingToo() throws InterruptedException {
    relay.freeze();
    Thread closing = Thread.ofPlatform().start(here::close);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            there.engine().nodes().stream().anyMatch(each -> each.state() == NodeState.DRAINING));

    assertCompletesAfter(relay::thaw);

    assertThat(closing.join(TIMEOUT)).isTrue();
  }
}
