package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** At-most-once tasks between two living workers, whose connections are reset or blocked. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class BrokenMemberChannelTest {

  private static final int LARGE = 300 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Options ONCE_THERE =
      Options.DEFAULT.withTarget(Target.node("there")).withDelivery(Delivery.atMostOnce());

  private record Answer(int bytes) implements DistributedComputation<byte[], byte[]> {
    @Override
    public byte[] execute(byte[] input, TaskContext context) {
      return new byte[bytes];
    }

    @Override
    public ComputationCost estimateCost(byte[] input) {
      return ComputationCost.LIGHT;
    }
  }

  private final Relay relay;
  private final Cusinart here;
  private final Cusinart there;

  BrokenMemberChannelTest() throws IOException {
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
    assertCompletes(submit(LARGE, LARGE), LARGE);
  }

  @AfterEach
  void stop() {
    there.close();
    here.close();
    relay.close();
  }

  private TaskHandle<byte[]> submit(int inputBytes, int resultBytes) {
    return here.engine().submit(new Answer(resultBytes), new byte[inputBytes], ONCE_THERE);
  }

  private static Outcome<byte[]> outcomeOf(TaskHandle<byte[]> task) {
    return assertThat(task.outcome()).succeedsWithin(TIMEOUT).actual();
  }

  private static void assertCompletes(TaskHandle<byte[]> task, int resultBytes) {
    assertThat(outcomeOf(task)).isInstanceOf(Outcome.Completed.class);
    assertThat(task.join()).hasSize(resultBytes);
  }

  @ParameterizedTest
  @CsvSource({"307200, 1048576", "307200, 10", "10, 1048576"})
  void everyTaskCompletesWhileConnectionsAreReset(int inputBytes, int resultBytes) {
    for (int round = 0; round < 20; round++) {
      var tasks = new ArrayList<TaskHandle<byte[]>>();
      for (int index = 0; index < 10; index++) {
        tasks.add(submit(inputBytes, resultBytes));
        if (index == round % 10) {
          relay.cut();
        }
      }
      tasks.forEach(task -> assertCompletes(task, resultBytes));
    }
  }

  /** Leaves a task in a channel that falls silent, and returns once actors carry small tasks. */
  private TaskHandle<byte[]> blockChannelWithATaskInIt() {
    relay.drop();
    TaskHandle<byte[]> inTransit = submit(LARGE, LARGE);
    // This one is lost in the channel too, and is repeated when the executor's actor has said so.
    Options repeatable = Options.DEFAULT.withTarget(Target.node("there"));
    assertCompletes(here.engine().submit(new Answer(10), new byte[10], repeatable), 10);
    assertCompletes(submit(10, 10), 10);
    return inTransit;
  }

  @Test
  void largeTasksWaitForABlockedChannelWhileSmallOnesTravelAsActorMessages() {
    TaskHandle<byte[]> inTransit = blockChannelWithATaskInIt();
    TaskHandle<byte[]> largeInput = submit(LARGE, 10);
    TaskHandle<byte[]> largeResult = submit(10, LARGE);
    assertCompletes(submit(10, 10), 10);

    relay.cut();

    assertCompletes(inTransit, LARGE);
    assertCompletes(largeInput, 10);
    assertCompletes(largeResult, LARGE);
  }

  @Test
  void theWaitForAChannelThatStaysBlockedEnds() {
    TaskHandle<byte[]> inTransit = blockChannelWithATaskInIt();

    Options brief = ONCE_THERE.withTimeout(Duration.ofSeconds(5));
    assertThat(outcomeOf(here.engine().submit(new Answer(10), new byte[LARGE], brief)))
        .isInstanceOf(Outcome.Cancelled.class);
    assertThat(outcomeOf(inTransit)).isInstanceOf(Outcome.Unknown.class);
    assertCompletes(submit(10, 10), 10);
  }
}
