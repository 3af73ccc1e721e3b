package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests nodes that are removed from the cluster while their processes continue. All tests fail if
 * the meaning of the setting {@code come-back} is inverted.
 */
@Tag("cluster")
@Timeout(120)
@Tag("slow")
final class NodeRejoinTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private static final CountDownLatch STARTED = new CountDownLatch(1);

  /** Runs until it is cancelled. */
  record Endless() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext context) throws InterruptedException {
      STARTED.countDown();
      new CountDownLatch(1).await();
      return input;
    }
  }

  /** Returns its input with a prefix. */
  record NodeNumber() implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer input, TaskContext context) {
      return "n" + input;
    }
  }

  /** A Callable without fields. */
  record PlainCallable() implements Callable<String>, Serializable {
    @Override
    public String call() {
      return "again";
    }
  }

  private static long countUp(Cusinart node) {
    return node.nodes().nodes().stream().filter(each -> each.state() == NodeState.UP).count();
  }

  private static void awaitFullMembership(LocalCluster cluster) {
    int size = cluster.nodes().size();
    for (Cusinart each : cluster.nodes()) {
      await("%s to see %d that are up".formatted(each.self().id(), size))
          .atMost(TIMEOUT)
          .until(() -> countUp(each) == size && each.nodes().nodes().size() == size);
    }
  }

  private static void awaitNextIncarnation(NodeInfo before, Cusinart node) {
    await("another incarnation of " + before.id())
        .atMost(TIMEOUT)
        .until(() -> node.self().incarnation() != before.incarnation());
    assertThat(node.self().id()).isEqualTo(before.id());
    assertThat(node.self().address()).isEqualTo(before.address());
  }

  /** Records the incarnations reported to a listener. */
  private static final class RecordingListener implements IncarnationListener {
    final List<String> lines = new CopyOnWriteArrayList<>();

    @Override
    public void began(NodeInfo self) {
      lines.add("began " + self.incarnation());
    }

    @Override
    public void ended(NodeInfo self) {
      lines.add("ended " + self.incarnation());
    }
  }

  @Test
  void removedNodeRejoinsInTheSameProcessAndKeepsItsServices() throws Exception {
    try (LocalCluster cluster = Cusinart.local(3)) {
      Cusinart node = cluster.nodes().get(1);
      NodeInfo before = node.self();
      var listener = new RecordingListener();
      node.onIncarnation(listener);
      ExecutorService executor = node.engine().asExecutorService();
      TaskHandle<Integer> open =
          node.engine()
              .submit(new Endless(), 1, Options.DEFAULT.withTarget(new Target.Node(before.id())));
      assertThat(STARTED.await(20, TimeUnit.SECONDS)).isTrue();

      node.running().down();

      awaitNextIncarnation(before, node);
      awaitFullMembership(cluster);
      assertThat(open.outcome().toCompletableFuture().get(10, TimeUnit.SECONDS))
          .isInstanceOf(Outcome.Unknown.class);
      assertThat(
              node.engine()
                  .execute(new NodeNumber(), 7)
                  .toCompletableFuture()
                  .get(20, TimeUnit.SECONDS))
          .isEqualTo("n7");
      assertThat(executor.submit(new PlainCallable()).get(20, TimeUnit.SECONDS)).isEqualTo("again");
      var there = Options.DEFAULT.withTarget(new Target.Node(before.id()));
      assertThat(cluster.engine().submit(new NodeNumber(), 8, there).join()).isEqualTo("n8");
      assertThat(node.whenEnded().toCompletableFuture()).isNotDone();
      await("the listener")
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(listener.lines)
                  .containsExactly(
                      "began " + before.incarnation(),
                      "ended " + before.incarnation(),
                      "began " + node.self().incarnation()));
    }
  }

  @Test
  void simultaneouslyRemovedNodesFormOneClusterAgain() {
    try (LocalCluster cluster = Cusinart.local(3)) {
      List<NodeInfo> before = cluster.nodes().stream().map(Cusinart::self).toList();

      cluster.nodes().forEach(each -> each.running().down());

      for (int i = 0; i < 3; i++) {
        awaitNextIncarnation(before.get(i), cluster.nodes().get(i));
      }
      awaitFullMembership(cluster);
    }
  }

  @Test
  void stoppedWorkerThatReturnsWithoutSeedsOrDataIsInvitedBack() {
    try (Cusinart survivor = Cusinart.start(NodeSettings.defaults().withName("a"))) {
      NodeSettings bare = NodeSettings.defaults().withName("b");
      int port;
      try (Cusinart stopped = Cusinart.start(bare.withSeeds(List.of(survivor.self().address())))) {
        port = HostPort.of(stopped.self().address()).port();
      }
      try (Cusinart returned = Cusinart.start(bare.withPort(port))) {
        await().atMost(TIMEOUT).until(() -> countUp(returned) == 2 && countUp(survivor) == 2);
      }
    }
  }

  @Test
  void removedNodeEndsIfItMustNotRejoin() throws Exception {
    var kernel = NodeSettings.defaults().kernel();
    var settings =
        NodeSettings.defaults()
            .withKernel(kernel.withCluster(kernel.cluster().withComeBack(false)));
    try (LocalCluster cluster = LocalCluster.start(2, settings)) {
      Cusinart node = cluster.nodes().get(1);
      node.running().down();

      assertThat(node.whenEnded().toCompletableFuture().get(30, TimeUnit.SECONDS)).isFalse();
    }
  }
}
