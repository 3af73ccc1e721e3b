package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.core.Cusinart;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Self-healing and scaling of real node processes under {@code up}. */
@Tag("long")
final class SelfHealingIT {

  private static final String ACT =
      """
      execution = {cpu-threads = 1, max-stuck = 1, stuck-after = "5 s"}
      healing = {mode = "act", interval = "500 ms"}
      scaling = {max = 4, interval = "1 s", stabilization = "2 s"}
      """;

  /** Occupies a thread of the cpu pool without using the processors of the test. */
  record Occupy() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer number, TaskContext context) {
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      return number;
    }
  }

  record IgnoreCancellation() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer number, TaskContext context) {
      new Semaphore(0).acquireUninterruptibly();
      return number;
    }
  }

  /** A closed loop with a variable number of open tasks. */
  private static final class Load {
    private final ExecutionEngine engine;
    private final List<Outcome<Integer>> outcomes = new ArrayList<>();
    private int submitted;
    private int window;

    Load(ExecutionEngine engine) {
      this.engine = engine;
    }

    synchronized void keepOpen(int tasks) {
      window = tasks;
      while (submitted - outcomes.size() < window) {
        var _ =
            engine
                .submit(new Occupy(), submitted++, Options.DEFAULT)
                .outcome()
                .thenAcceptAsync(this::add);
      }
    }

    private synchronized void add(Outcome<Integer> outcome) {
      outcomes.add(outcome);
      keepOpen(window);
    }

    synchronized List<String> nodesUsed() {
      return outcomes.stream()
          .flatMap(each -> each.receipt().attempts().stream())
          .map(each -> each.node().value())
          .distinct()
          .toList();
    }

    synchronized void assertEachTaskCompletedOnce() {
      assertThat(outcomes.stream().map(Outcome::orThrow).sorted())
          .isEqualTo(IntStream.range(0, submitted).boxed().toList());
    }
  }

  @Test
  void clusterUnderLoadSurvivesAKillGrowsAndShrinksWithoutLosingATask(@TempDir Path directory)
      throws IOException {
    try (var up = new UpProcess(directory, 3, ACT);
        Cusinart client = up.startClient()) {
      long incarnation = client.self().incarnation();
      var load = new Load(client.engine());
      // Round robin skips busy workers, so two open tasks could stay on two of them forever.
      load.keepOpen(3);
      Awaitility.await().atMost(UpProcess.TIMEOUT).until(() -> load.nodesUsed().size() >= 3);
      load.keepOpen(2);

      up.injectFault("kill", "node-2");
      up.awaitOutput("events", "node-2 is gone", "node-2 works again");

      load.keepOpen(24);
      Awaitility.await("node-4 works")
          .atMost(UpProcess.TIMEOUT)
          .until(() -> load.nodesUsed().contains("node-4"));
      up.awaitOutput("events", "SetClusterSize 4 is done", "AddNode is done");
      load.keepOpen(1);
      up.awaitOutput("events", "RemoveNode node-4 is done", "SetClusterSize 3 is done");

      load.keepOpen(0);
      Awaitility.await().atMost(UpProcess.TIMEOUT).untilAsserted(load::assertEachTaskCompletedOnce);
      assertThat(client.self().incarnation()).isEqualTo(incarnation);
      up.awaitOutput("heal", "node-1 reconciles", "does nothing: 3 of 3 nodes are up");
    }
  }

  @Test
  void majoritiesKeepTheirWritesWhileAnOperatorChangesTheNumberOfNodes(@TempDir Path directory)
      throws IOException {
    try (var up = new UpProcess(directory, 1, "healing.interval = '500 ms'")) {
      int writes = 0;
      for (int nodes : List.of(1, 4, 1)) {
        assertThat(up.run("ctl set Cluster::Nodes " + nodes).out())
            .startsWith("Cluster::Nodes is now " + nodes);
        up.awaitLine("node-" + nodes + " is up");
        up.awaitOutput("ctl get Membership::Size --node node-" + nodes, nodes + "\n");
        CliResult write = up.run("state incr visits --durable --reach majority");
        assertThat(write.status()).as(write.err()).isZero();
        up.awaitOutput(
            "state get visits --at " + up.nodes().getLast().nodeEndpoint(), ++writes + "\n");
      }
      up.awaitOutput("heal", "advises AddNode: scaling.min is 3");
    }
  }

  @Test
  void aSickNodeIsRestartedOnlyInModeAct(@TempDir Path directory) throws IOException {
    try (var up = new UpProcess(directory, 3, ACT.replace("act", "advise"));
        Cusinart client = up.startClient()) {
      var _ =
          client
              .engine()
              .submit(
                  new IgnoreCancellation(),
                  0,
                  Options.DEFAULT
                      .withTarget(Target.node(new NodeId("node-2")))
                      .withTimeout(Duration.ofSeconds(5)));
      up.awaitOutput("heal", "advises RedirectTraffic node-2: node-2 is sick");
      assertThat(up.nodes()).allMatch(node -> node.restarts() == 0);

      up.run("ctl --all-nodes set Healing::Mode act");
      up.awaitOutput("events", "ReplicateState is done");
      assertThat(up.nodes()).map(NodeStatus::restarts).containsExactly(0, 1, 0);
    }
  }

  @Test
  void noDrillLosesATask(@TempDir Path directory) throws IOException {
    try (var up = new UpProcess(directory, 3, "healing.mode = 'act'", "--relays")) {
      for (String fault : List.of("kill", "pause", "partition --node node-1")) {
        up.awaitOutput("heal", "3 of 3 nodes are up");
        CliResult drill = up.run("drill --json " + fault);
        System.out.print(drill.out());
        assertThat(drill.status()).as(drill.err()).isZero();
        assertThat(drill.out())
            .contains("\"lost\":0", "\"unknown\":0")
            .doesNotContain("\"detectedMillis\":null");
      }
      assertThat(up.nodes()).map(NodeStatus::restarts).containsExactly(0, 0, 2);
    }
  }
}
