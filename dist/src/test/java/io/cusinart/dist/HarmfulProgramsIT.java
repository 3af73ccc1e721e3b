package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.up.ClusterFile;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.core.Cusinart;
import io.cusinart.core.internal.retries.Polling;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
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
 * Faulty programs damage a cluster with default settings, which recovers without an operator. The
 * test prints the time of each recovery and the longest pause of the key-value store.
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
            else IO.println("failed: " + each.outcome());
          }
          IO.println(completed + " completed");
        }
      }
      """;

  /** One for each input, and one for each node. */
  private static final int INCREMENTS_PER_JOB = 103;

  private Installation installation;
  private Started up;
  private int jobs;

  @BeforeEach
  void startCluster(@TempDir Path directory) throws IOException {
    installation = new Installation(directory);
    Files.writeString(installation.work().resolve("Harm.java"), PROGRAM);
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
      awaitRecovery("an endless loop", interruptEndlessLoop(), writer);
      awaitRecovery("a deadlock", useUp("deadlock", 3), writer);
      awaitRecovery("leaked descriptors", useUp("leak", 3), writer);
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
    long startNanos = useUp("leak-on-one", 1);
    patiently().until(this::isAtFullStrength);
    System.out.println("recovery of one node: " + secondsSince(startNanos) + " s");
    runHealthyJob();
    assertThat(nodes()).map(NodeStatus::restarts).containsExactly(0, 1, 0);
  }

  /** Returns the time at which the program was stopped. */
  private long interruptEndlessLoop() throws IOException {
    Started program = cusinart("submit Harm.java loop");
    for (NodeStatus each : nodes()) {
      program.awaitOutput("began on " + each.name());
    }
    program.process().destroy();
    long stoppedNanos = System.nanoTime();
    patiently().until(() -> countWorkersWith(issue -> issue.check().equals("runaway-tasks")) == 3);
    assertThat(printStatus()).contains("Harm.java:14");
    return stoppedNanos;
  }

  /** Runs a program until this many workers need a restart, and returns the last run's start. */
  private long useUp(String kind, int workers) throws IOException {
    for (int run = 0; run < 10; run++) {
      long startNanos = System.nanoTime();
      cusinart("submit Harm.java " + kind).awaitExit(0);
      if (Polling.await(
          Duration.ofSeconds(15),
          Duration.ofSeconds(1),
          () -> countWorkersWith(HealthIssue::asksForRestart) == workers)) {
        assertThat(printStatus()).contains("Harm");
        return startNanos;
      }
    }
    throw new AssertionError("the workers are not used up: " + printStatus());
  }

  /** Returns the time at which the program was started. */
  private long crash() throws IOException {
    long startNanos = System.nanoTime();
    String output = cusinart("submit Harm.java crash").awaitExit(0);
    System.out.print(output);
    assertThat(output).contains("99 completed").containsPattern("failed: .*input.*57");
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
