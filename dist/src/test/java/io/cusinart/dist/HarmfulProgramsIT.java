package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.core.Cusinart;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.retries.Polling;
import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Faulty programs damage a cluster with default settings, which recovers without an operator. A
 * correct program runs beside each, and loses a task only to a crash. The test prints the time of
 * each recovery and the longest pause of the key-value store.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class HarmfulProgramsIT {

  private static final String PROGRAM =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      static final Object LEFT = new Object(), RIGHT = new Object();
      static final AtomicInteger ARRIVALS = new AtomicInteger();
      static final CountDownLatch BOTH_HELD = new CountDownLatch(2);
      static volatile double sum;

      static int run(String kind, int input, TaskContext task) throws Exception {
        switch (kind) {
          case "count" -> task.state().pnCounter("count").blocking().increment(1);
          case "loop" -> {
            IO.println("began on " + task.node());
            while (sum >= 0) sum += Math.sqrt(input);
          }
          case "deadlock" -> {
            boolean even = ARRIVALS.getAndIncrement() % 2 == 0;
            synchronized (even ? LEFT : RIGHT) {
              BOTH_HELD.countDown();
              BOTH_HELD.await();
              synchronized (even ? RIGHT : LEFT) { sum++; }
            }
          }
          case "leak", "leak-on-one" -> {
            for (int i = 0; i < 100; i++) Files.list(Path.of("/")).count();
          }
          default -> { if (input == 57) abort(); }
        }
        return input;
      }

      static void abort() {
        Linker linker = Linker.nativeLinker();
        var abort = linker.downcallHandle(linker.defaultLookup().findOrThrow("abort"), FunctionDescriptor.ofVoid());
        MethodHandleProxies.asInterfaceInstance(Runnable.class, abort).run();
      }

      void main(String[] arguments) {
        String kind = arguments[0];
        DistributedComputation<Integer, Integer> work = (input, task) -> run(kind, input, task);
        Options limited = Options.DEFAULT.withTimeout(Duration.ofSeconds(10));
        Options options = switch (kind) {
          case "deadlock", "leak" -> limited;
          case "leak-on-one" -> limited.withTarget(Target.node("node-2"));
          default -> Options.DEFAULT;
        };
        try (var cluster = Cusinart.connect()) {
          if (kind.equals("count") || kind.equals("loop")) {
            cluster.engine().broadcast(work, 1).values().forEach(Stages::join);
          }
          int completed = 0;
          for (var each : cluster.engine().stream(work, IntStream.range(0, 100).boxed().toList(), options).toList()) {
            if (each.outcome() instanceof Outcome.Completed) completed++;
            else IO.println("failed: input " + each.input() + ": " + each.outcome());
          }
          IO.println(completed + " completed");
        }
      }
      """;

  /** Runs an at-most-once task on each worker, until a file exists. */
  private static final String BYSTANDER =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      void main(String[] arguments) {
        DistributedComputation<String, String> work = DistributedComputation.blocking((file, task) -> {
          IO.println("began on " + task.node());
          while (!new File(file).exists()) Thread.sleep(200);
          return "completed on " + task.node();
        });
        Options once = Options.DEFAULT.withDelivery(Delivery.atMostOnce()).withTimeout(Duration.ofHours(1));
        try (var cluster = Cusinart.connect()) {
          for (var each : cluster.engine().broadcast(work, new File(arguments[0]).getAbsolutePath(), once).values()) {
            IO.println(Stages.join(each.exceptionally(failure -> "lost: " + failure)));
          }
        }
      }
      """;

  private static final String END_OF_BYSTANDER = "bystander-ends";

  /** Exceeds the minute before a restart plus {@code execution.drain-timeout}. */
  private static final Duration LONG_TASK = Duration.ofSeconds(85);

  /** A run of a faulty program. */
  private interface Harm {
    void cause() throws IOException;
  }

  /** One for each input, and one for each node. */
  private static final int INCREMENTS_PER_JOB = 103;

  private Installation installation;
  private Started up;
  private int jobs;

  @BeforeEach
  void startCluster(@TempDir Path directory) throws IOException {
    installation = new Installation(directory);
    Files.writeString(installation.work().resolve("Harm.java"), PROGRAM);
    Files.writeString(installation.work().resolve("Bystander.java"), BYSTANDER);
    Files.writeString(
        installation.work().resolve("ports.toml"), "kvs.port = 0\ndashboard.port = 0\n");
    up = cusinart("up --nodes 3 --service kvs --config ports.toml");
    up.awaitOutput("3 nodes are up");
  }

  @AfterEach
  void stopCluster() throws IOException {
    System.out.print(up.output());
    installation.close();
  }

  @Test
  @Timeout(3_600)
  void theClusterRecoversFromEachProgramAndKeepsItsData() throws IOException {
    List<String> seeds = nodes().stream().map(NodeStatus::nodeEndpoint).toList();
    try (var client =
            Cusinart.connect(NodeSettings.defaults().withName("writer").withSeeds(seeds));
        var writer = new KeyWriter(client)) {
      runHealthyJob();
      var _ = writer.takeLongestPause();
      awaitRecovery("an endless loop", besideLongTasks(this::interruptEndlessLoop), writer);
      awaitRecovery("a deadlock", besideLongTasks(() -> useUp("deadlock", 3)), writer);
      awaitRecovery("leaked descriptors", besideLongTasks(() -> useUp("leak", 3)), writer);
      assertThat(nodes()).map(NodeStatus::restarts).containsOnly(3);
      awaitRecovery("a native crash", crash(), writer);

      writer.assertAllKeysAreStored();
      assertThat(cusinart("state get count").awaitExit(0))
          .contains(jobs * INCREMENTS_PER_JOB + "\n");
    }
  }

  @Test
  @Timeout(1_200)
  void aSingleNodeThatIsUsedUpTakesTasksAgain() throws IOException {
    long startNanos = besideLongTasks(() -> useUp("leak-on-one", 1));
    patiently().until(this::isAtFullStrength);
    System.out.println("recovery of one node: " + secondsSince(startNanos) + " s");
    runHealthyJob();
    assertThat(nodes()).map(NodeStatus::restarts).containsExactly(0, 1, 0);
  }

  /** Checks that the restarts wait for correct tasks, and returns the time at which those end. */
  private long besideLongTasks(Harm harm) throws IOException {
    Started bystander = startBystander();
    harm.cause();
    patiently()
        .pollDelay(LONG_TASK)
        .until(() -> countWorkersWith(issue -> issue.check().startsWith("restart")) > 0);
    long endNanos = System.nanoTime();
    assertThat(endBystander(bystander))
        .contains("completed on node-1", "completed on node-2", "completed on node-3");
    return endNanos;
  }

  private Started startBystander() throws IOException {
    Files.deleteIfExists(installation.work().resolve(END_OF_BYSTANDER));
    Started bystander = cusinart("submit Bystander.java " + END_OF_BYSTANDER);
    for (NodeStatus each : nodes()) {
      bystander.awaitOutput("began on " + each.name());
    }
    return bystander;
  }

  private String endBystander(Started bystander) throws IOException {
    Files.createFile(installation.work().resolve(END_OF_BYSTANDER));
    return bystander.awaitExit(0);
  }

  private void interruptEndlessLoop() throws IOException {
    Started program = cusinart("submit Harm.java loop");
    for (NodeStatus each : nodes()) {
      program.awaitOutput("began on " + each.name());
    }
    program.process().destroy();
    patiently().until(() -> countWorkersWith(issue -> issue.check().equals("runaway-tasks")) == 3);
    assertThat(printStatus()).contains("Harm.java:14");
  }

  /** Runs a program until this many workers need a restart. */
  private void useUp(String kind, int workers) throws IOException {
    for (int run = 0; run < 10; run++) {
      cusinart("submit Harm.java " + kind).awaitExit(0);
      if (Polling.await(
          Duration.ofSeconds(15),
          Duration.ofSeconds(1),
          () -> countWorkersWith(HealthIssue::asksForRestart) == workers)) {
        assertThat(printStatus()).contains("Harm");
        return;
      }
    }
    throw new AssertionError("the workers are not used up: " + printStatus());
  }

  /** Returns the time at which the program was started. */
  private long crash() throws IOException {
    Started bystander = startBystander();
    List<NodeStatus> before = nodes();
    long startNanos = System.nanoTime();
    String output = cusinart("submit Harm.java crash").awaitExit(0);
    System.out.print(output);
    assertThat(output)
        .contains("99 completed")
        .containsPattern("failed: input 57: .*the child JVM");
    patiently().until(this::isAtFullStrength);
    // The input crashes one worker, so the others keep their tasks.
    List<NodeStatus> after = nodes();
    List<String> spared =
        IntStream.range(0, before.size())
            .filter(i -> after.get(i).restarts() == before.get(i).restarts())
            .mapToObj(i -> "completed on " + after.get(i).name())
            .toList();
    assertThat(spared).hasSize(2);
    assertThat(endBystander(bystander)).contains(spared);
    return startNanos;
  }

  private void awaitRecovery(String fault, long startNanos, KeyWriter writer) throws IOException {
    patiently().until(this::isAtFullStrength);
    System.out.printf(
        "recovery from %s: %s s; longest pause of the store: %s ms%n",
        fault, secondsSince(startNanos), writer.takeLongestPause().toMillis());
    runHealthyJob();
  }

  private void runHealthyJob() throws IOException {
    assertThat(cusinart("submit Harm.java count").awaitExit(0)).contains("100 completed");
    jobs++;
  }

  private boolean isAtFullStrength() {
    List<NodeLine> workers = workersUp();
    return workers.size() == 3
        && workers.stream()
            .flatMap(each -> each.reasons().stream())
            .noneMatch(issue ->
                issue.blocking() || issue.check().matches("runaway-tasks|restart.*|shards-.*"));
  }

  private long countWorkersWith(Predicate<HealthIssue> issue) {
    return workersUp().stream().filter(each -> each.reasons().stream().anyMatch(issue)).count();
  }

  private List<NodeLine> workersUp() {
    try (var operator =
        OperatorClient.of(nodes().getFirst().nodeEndpoint(), NodeSettings.defaults())) {
      return operator.status().nodes().stream()
          .filter(each ->
              each.node().worker() && each.node().state() == NodeState.UP && each.load() != null)
          .toList();
    } catch (RuntimeFailure.Unavailable _) {
      return List.of();
    }
  }

  private String printStatus() throws IOException {
    String status = cusinart("status").awaitExit(0);
    System.out.print(status);
    return status;
  }

  private List<NodeStatus> nodes() {
    return ClusterFile.read(installation.work().resolve("cusinart-data")).nodes();
  }

  /** Limits the descriptors, of which a machine may allow a million, and prevents core files. */
  private Started cusinart(String arguments) throws IOException {
    var command = new ArrayList<>(List.of("prlimit", "--nofile=2048", "--core=0"));
    command.add(installation.home().resolve("bin/cusinart").toString());
    command.addAll(List.of(arguments.split(" ", -1)));
    return installation.exec(command.toArray(String[]::new));
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(10)).pollInterval(Duration.ofSeconds(2));
  }

  private static long secondsSince(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos).toSeconds();
  }
}
