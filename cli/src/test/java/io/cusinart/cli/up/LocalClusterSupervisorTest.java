package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import io.cusinart.cli.up.SupervisorEvent.NodeDied;
import io.cusinart.cli.up.SupervisorEvent.NodeGaveUp;
import io.cusinart.cli.up.SupervisorEvent.NodeRestarting;
import io.cusinart.cli.up.SupervisorEvent.NodeUp;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessFailure;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class LocalClusterSupervisorTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final RestartPolicy SHORT_DELAYS =
      new RestartPolicy(
          Duration.ofMillis(10), Duration.ofMillis(10), Duration.ofHours(1), TIMEOUT, 4);

  @TempDir private Path directory;

  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final List<SupervisorEvent> events = new CopyOnWriteArrayList<>();
  private final List<NodeSpec> specs = new CopyOnWriteArrayList<>();

  private LocalClusterSettings settings(int nodes, String mode) {
    return LocalClusterSettings.of(nodes, directory, spec -> recordSpec(mode, spec))
        .withPolicy(SHORT_DELAYS)
        .withOut(lines::add)
        .withListener(events::add);
  }

  private JavaCommand recordSpec(String mode, NodeSpec spec) {
    specs.add(spec);
    return FakeNode.command(mode, spec);
  }

  @Test
  void allNodesComeUpAndAreListedInClusterJson() {
    try (var supervisor = LocalClusterSupervisor.start(settings(3, "good"))) {
      supervisor.awaitAllUp(TIMEOUT);

      List<NodeStatus> nodes = supervisor.nodes();
      assertThat(nodes).extracting(NodeStatus::name).containsExactly("node-1", "node-2", "node-3");
      assertThat(nodes).allMatch(node -> node.state() == NodeStatus.State.UP && alive(node));
      assertThat(ClusterFile.read(directory))
          .isEqualTo(new ClusterFile(ProcessHandle.current().pid(), nodes));
      NodeStatus first = nodes.getFirst();
      awaitLine("node-1 is up at %s (pid %d)".formatted(first.nodeEndpoint(), first.pid()));
    }
  }

  @Test
  void logsOfEarlierRunsBecomePrivateAndTheUsersFilesKeepTheirModes() throws IOException {
    var openToAll = PosixFilePermissions.fromString("rwxr-xr-x");
    Path logs = Files.createDirectory(directory.resolve("logs"));
    List<Path> ours = List.of(logs.resolve("node-1.log"), logs.resolve("node-7.log.1"));
    List<Path> theirs = List.of(directory, logs, Files.createFile(logs.resolve("shop.log")));
    for (Path each : ours) {
      Files.setPosixFilePermissions(Files.createFile(each), openToAll);
    }
    for (Path each : theirs) {
      Files.setPosixFilePermissions(each, openToAll);
    }

    LocalClusterSupervisor.start(settings(1, "good")).close();

    assertThat(ours)
        .map(each -> PosixFilePermissions.toString(Files.getPosixFilePermissions(each)))
        .containsOnly("rw-------");
    assertThat(theirs).map(each -> Files.getPosixFilePermissions(each)).containsOnly(openToAll);
  }

  @Test
  void restartedClusterHasTheAddedNodesButNotTheRemovedOnes() throws IOException {
    try (var supervisor = LocalClusterSupervisor.start(settings(1, "good"))) {
      supervisor
          .loop()
          .run(() -> {
            supervisor.addNode();
            supervisor.addNode();
            supervisor.removeNode("node-2", Duration.ZERO);
          });
      awaitLine("node-2 has left for good; its directory stays");
    }
    for (NodeSpec each : specs) {
      Files.createDirectories(each.directory());
    }

    try (var supervisor = LocalClusterSupervisor.start(settings(1, "good"))) {
      assertThat(supervisor.nodes()).map(NodeStatus::name).containsExactly("node-1", "node-3");
    }
  }

  @Test
  void directoryWithoutARosterStartsEveryNodeThatHasData() throws IOException {
    Files.createDirectories(directory.resolve("node-10"));
    Files.createDirectories(directory.resolve("node-2"));

    assertThat(new NodeRoster(directory).namesToStart(1)).containsExactly("node-2", "node-10");
    assertThat(new NodeRoster(directory).namesToStart(3))
        .containsExactly("node-1", "node-2", "node-10");
  }

  @Test
  void clusterJsonHasTheFieldsThatOtherProgramsRead() throws IOException {
    try (var supervisor = LocalClusterSupervisor.start(settings(1, "good"))) {
      supervisor.awaitAllUp(TIMEOUT);

      NodeStatus node = supervisor.nodes().getFirst();
      assertThat(Files.readString(directory.resolve("cluster.json")))
          .isEqualToIgnoringWhitespace(
              """
              {"version": 1, "pid": %d,
              "nodes": [{"name": "node-1", "pid": %d, "endpoints": {"node": "%s"},
              "state": "up", "consoleSocket": "%s", "restarts": 0, "services": {}}]}
              """
                  .formatted(
                      ProcessHandle.current().pid(),
                      node.pid(),
                      node.nodeEndpoint(),
                      directory.resolve("node-1").resolve("console.sock")));
    }
  }

  @Test
  void allNodesGetTheSameSeedsInTheSameOrder() {
    try (var supervisor = LocalClusterSupervisor.start(settings(3, "good"))) {
      supervisor.awaitAllUp(TIMEOUT);
    }

    List<String> all = specs.stream().map(spec -> "127.0.0.1:" + spec.port()).toList();
    assertThat(specs).hasSize(3).allMatch(spec -> spec.seeds().equals(all));
    assertThat(specs.get(1).directory()).isEqualTo(directory.resolve("node-2"));
  }

  @Test
  void killedNodeIsRestartedWithItsNameAndPort() {
    try (var supervisor = LocalClusterSupervisor.start(settings(2, "good"))) {
      supervisor.awaitAllUp(TIMEOUT);
      NodeStatus before = supervisor.nodes().get(1);

      supervisor.kill("node-2");
      awaitEvent(event -> event instanceof NodeRestarting);
      awaitEvents("node-2 is up twice", NodeUp.class, "node-2", 2);

      NodeStatus after = supervisor.nodes().get(1);
      assertThat(after.pid()).isNotEqualTo(before.pid());
      assertThat(after.nodeEndpoint()).isEqualTo(before.nodeEndpoint());
      assertThat(after.state()).isEqualTo(NodeStatus.State.UP);
      assertThat(supervisor.restartsOf("node-2")).isEqualTo(1);
      assertThat(supervisor.restartsOf("node-1")).isZero();
      assertThat(ClusterFile.read(directory).nodes()).isEqualTo(supervisor.nodes());
      assertThat(lines).contains("node-2 died (exit 137), restarting in 10 ms");
    }
  }

  /** The process keeps running, and commands should ask another node meanwhile. */
  @Test
  void nodeThatAsksToRejoinIsNeitherUpNorRestarted() {
    try (var supervisor = LocalClusterSupervisor.start(settings(1, "removed"))) {
      awaitLine("node-1 was removed by the cluster and asks to rejoin it");

      NodeStatus node = supervisor.nodes().getFirst();
      assertThat(node.state()).isEqualTo(NodeStatus.State.REJOINING);
      assertThat(alive(node)).isTrue();
      assertThat(ClusterFile.read(directory).nodes()).isEqualTo(supervisor.nodes());
    }
  }

  /** Fails if the exit of the node counts as a failure. */
  @Test
  void drainedNodeIsNotRestarted() {
    try (var supervisor = LocalClusterSupervisor.start(settings(1, "drained"))) {
      awaitLine("node-1 was drained and has left");

      NodeStatus node = supervisor.nodes().getFirst();
      assertThat(node.state()).isEqualTo(NodeStatus.State.LEFT);
      assertThat(node.pid()).isNull();
      assertThat(events).noneMatch(NodeDied.class::isInstance);
    }
  }

  @Test
  void drainedNodeIsRestartedOnRequest() {
    var drainedOnce =
        LocalClusterSettings.of(
                1, directory, spec -> recordSpec(specs.isEmpty() ? "drained" : "good", spec))
            .withOut(lines::add);
    try (var supervisor = LocalClusterSupervisor.start(drainedOnce)) {
      awaitLine("node-1 was drained and has left");

      NodeStatus again = StartRequests.startAgain(directory, "node-1", TIMEOUT);

      assertThat(again.state()).isEqualTo(NodeStatus.State.UP);
      // The request reads cluster.json, which the supervisor writes before it updates its status.
      supervisor.awaitAllUp(TIMEOUT);
      assertThat(supervisor.nodes()).containsExactly(again);
      assertThatThrownBy(() -> StartRequests.startAgain(directory, "node-1", TIMEOUT))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessage("node-1 is up; only a node that has left or failed can be started again");
      assertThatThrownBy(() -> StartRequests.startAgain(directory, "node-2", TIMEOUT))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("there is no node [node-2]");
    }
  }

  /** Returns settings for one node that starts in these modes in turn, and then works. */
  private LocalClusterSettings startingAs(String... modes) {
    return LocalClusterSettings.of(
            1,
            directory,
            spec -> recordSpec(specs.size() < modes.length ? modes[specs.size()] : "good", spec))
        .withPolicy(SHORT_DELAYS)
        .withOut(lines::add)
        .withListener(events::add);
  }

  @Test
  void plannedRestartsShowTheirReasonAndAreNoFailures() {
    try (var _ = LocalClusterSupervisor.start(startingAs("restarts", "restarts", "exits"))) {
      awaitEvents("it is up three times", NodeUp.class, "node-1", 3);

      assertThat(lines)
          .filteredOn(line -> !line.contains(" is up at "))
          .containsExactly(
              "node-1 restarts: it is used up",
              "node-1 restarts: it is used up",
              "node-1 died (exit 70), restarting in 10 ms");
    }
  }

  @Test
  void failedNodeReturnsWhenItCan() {
    Duration brief = Duration.ofMillis(1);
    var settings =
        startingAs("crash", "crash").withPolicy(new RestartPolicy(brief, brief, brief, TIMEOUT, 1));
    try (var supervisor = LocalClusterSupervisor.start(settings)) {
      awaitEvents("it is up", NodeUp.class, "node-1", 1);

      assertThat(events).filteredOn(NodeGaveUp.class::isInstance).hasSize(2);
      assertThat(supervisor.nodes().getFirst().state()).isEqualTo(NodeStatus.State.UP);
    }
  }

  @Test
  void nodeThatCannotStartLeavesTheOthersRunning() {
    var mode = new AtomicReference<>("crash");
    var settings =
        LocalClusterSettings.of(
                2,
                directory,
                spec -> FakeNode.command(spec.name().equals("node-1") ? "good" : mode.get(), spec))
            .withPolicy(SHORT_DELAYS)
            .withOut(lines::add)
            .withListener(events::add);
    try (var supervisor = LocalClusterSupervisor.start(settings)) {
      awaitEvent(NodeUp.class::isInstance);
      new ClusterStart(supervisor, Path.of("my data")).awaitNodes(TIMEOUT);
      awaitEvent(NodeGaveUp.class::isInstance);
      assertThat(lines).noneMatch(line -> line.contains("nodes are up"));

      mode.set("good");
      var _ = StartRequests.startAgain(directory, "node-2", TIMEOUT);

      awaitLine("2 nodes are up; `cusinart status --dir 'my data'` shows them");
      assertThat(lines).anyMatch(line -> line.contains("the others keep running"));
    }
  }

  @Test
  void eventsOfARestartArriveInOrderWithTheirTimes() {
    var settings = settings(1, "good").withFirstRestartDelay(Duration.ZERO);
    try (var supervisor = LocalClusterSupervisor.start(settings)) {
      supervisor.awaitAllUp(TIMEOUT);
      supervisor.kill("node-1");
      awaitEvents("it is up twice", NodeUp.class, "node-1", 2);
    }

    assertThat(events.stream().map(SupervisorEvent::getClass).map(Class::getSimpleName))
        .containsExactly("NodeUp", "NodeDied", "NodeRestarting", "NodeUp");
    assertThat(events)
        .isSortedAccordingTo((a, b) -> Long.signum(a.atNanos() - b.atNanos()))
        .filteredOn(event -> event instanceof NodeDied)
        .extracting(event -> ((NodeDied) event).exitStatus())
        .containsExactly(137);
    assertThat(lines).contains("node-1 died (exit 137), restarting now");
  }

  // Fails if the supervisor does not pass the number of failures to the next decision.
  @Test
  void crashingNodeIsRestartedWithGrowingDelaysAndThenCountsAsFailed() throws IOException {
    try (var supervisor = LocalClusterSupervisor.start(settings(1, "crash"))) {
      awaitEvent(event -> event instanceof NodeGaveUp);

      Path log = directory.resolve("logs/node-1.log");
      assertThat(lines)
          .containsExactly(
              "node-1 died (exit 3), restarting in 10 ms",
              "node-1 died (exit 3), restarting in 20 ms",
              "node-1 died (exit 3), restarting in 40 ms",
              "node-1 has failed 4 times in a row, and `up` keeps trying: see " + log);
      assertThat(Files.readAllLines(log)).hasSize(4).allMatch(l -> l.startsWith("fake crash"));
      NodeStatus node = ClusterFile.read(directory).nodes().getFirst();
      assertThat(node.state()).isEqualTo(NodeStatus.State.FAILED);
      assertThat(node.pid()).isNull();
      assertThat(node.restarts()).isEqualTo(3);
      assertThatThrownBy(() -> supervisor.awaitAllUp(TIMEOUT))
          .isInstanceOf(ProcessFailure.class)
          .hasMessageContainingAll("node-1 failed", "logs");
      assertThatThrownBy(() -> supervisor.kill("node-1"))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage("node-1 has no process to kill: it is failed");
    }
  }

  @Test
  void nodeThatCannotBeStartedCountsAsFailed() {
    Path missingJava = Path.of("/nowhere/java");
    var broken =
        LocalClusterSettings.of(
                1, directory, spec -> FakeNode.command("good", spec).withJava(missingJava))
            .withPolicy(SHORT_DELAYS)
            .withOut(lines::add)
            .withListener(events::add);
    try (var supervisor = LocalClusterSupervisor.start(broken)) {
      awaitEvent(event -> event instanceof NodeGaveUp);

      assertThat(supervisor.nodes().getFirst().state()).isEqualTo(NodeStatus.State.FAILED);
      assertThat(lines).contains("node-1 died (exit 127), restarting in 10 ms");
    }
  }

  @Test
  void nodeThatIsNotUpInTimeIsNamedInTheException() {
    try (var supervisor = LocalClusterSupervisor.start(settings(1, "silent"))) {
      assertThatThrownBy(
              () -> new ClusterStart(supervisor, directory).awaitNodes(Duration.ofMillis(50)))
          .isInstanceOf(ProcessFailure.class)
          .hasMessageContainingAll("is up after", "node-1 starting", "logs");
    }
  }

  // Fails if SupervisorLoop.runGuarded propagates the exception of a listener.
  @Test
  void listenerThatThrowsDoesNotStopTheSupervisor() {
    var settings = settings(1, "good").withListener(LocalClusterSupervisorTest::throwException);
    try (var supervisor = LocalClusterSupervisor.start(settings)) {
      supervisor.awaitAllUp(TIMEOUT);
      supervisor.kill("node-1");
      awaitEvents("it is up twice", NodeUp.class, "node-1", 2);
    }

    assertThat(lines).anyMatch(line -> line.contains("IllegalStateException: made to throw"));
  }

  private static void throwException(SupervisorEvent event) {
    throw new IllegalStateException("made to throw");
  }

  // Fails if DirectoryLock.acquire ignores that the lock is taken.
  @Test
  void secondSupervisorInTheSameDirectoryIsRejectedWithTheCure() {
    try (var first = LocalClusterSupervisor.start(settings(1, "good"))) {
      first.awaitAllUp(TIMEOUT);

      assertThatThrownBy(() -> LocalClusterSupervisor.start(settings(1, "good")).close())
          .isInstanceOf(DirectoryInUseException.class)
          .hasMessage(
              "%s is in use by another `up` (pid %d): stop that one, or choose another --dir"
                  .formatted(directory, ProcessHandle.current().pid()));
      assertThat(ClusterFile.read(directory).nodes()).isEqualTo(first.nodes());
    }
  }

  @Test
  void closedSupervisorLeavesNoProcessFileOrLock() {
    var supervisor = LocalClusterSupervisor.start(settings(2, "good"));
    supervisor.awaitAllUp(TIMEOUT);
    List<NodeStatus> nodes = supervisor.nodes();

    supervisor.close();
    supervisor.close();

    assertThat(nodes).noneMatch(LocalClusterSupervisorTest::alive);
    assertThat(directory.resolve("cluster.json")).doesNotExist();
    assertThat(events).noneMatch(event -> event instanceof NodeDied);
    LocalClusterSupervisor.start(settings(1, "good")).close();
  }

  @Test
  void closingKillsNodesThatDoNotStopInTime() {
    var supervisor =
        LocalClusterSupervisor.start(
            settings(1, "unstoppable").withStopDeadline(Duration.ofMillis(200)));
    supervisor.awaitAllUp(TIMEOUT);
    NodeStatus node = supervisor.nodes().getFirst();

    supervisor.close();

    assertThat(alive(node)).isFalse();
  }

  // Fails if the supervisor registers no shutdown hook.
  @Test
  void interruptedUpLeavesNoProcessAndNoFile() {
    JavaCommand up = JavaCommand.of(FakeUp.class).quickJvm().withArgs(directory.toString());
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess process = group.start(up);
      process.awaitLine(line -> line.startsWith("node-1 is up"), "node 1", TIMEOUT);
      process.awaitLine(line -> line.startsWith("node-2 is up"), "node 2", TIMEOUT);
      List<NodeStatus> nodes = ClusterFile.read(directory).nodes();
      assertThat(nodes).hasSize(2).allMatch(LocalClusterSupervisorTest::alive);

      process.terminate();

      assertThat(process.awaitExit(TIMEOUT)).isEqualTo(143);
      assertThat(nodes).noneMatch(LocalClusterSupervisorTest::alive);
      assertThat(directory.resolve("cluster.json")).doesNotExist();
    }
  }

  @Test
  void unknownNodeNameIsRejectedWithTheExistingNames() {
    try (var supervisor = LocalClusterSupervisor.start(settings(2, "good"))) {
      assertThatThrownBy(() -> supervisor.kill("node-3"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("there is no node [node-3]: they are node-1 to node-2");
    }
  }

  private static boolean alive(NodeStatus node) {
    long pid = Objects.requireNonNull(node.pid());
    return ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
  }

  private void awaitLine(String line) {
    await(line).atMost(TIMEOUT).until(() -> lines.contains(line));
  }

  private void awaitEvent(Predicate<SupervisorEvent> condition) {
    await("the expected event").atMost(TIMEOUT).until(() -> events.stream().anyMatch(condition));
  }

  private void awaitEvents(
      String description, Class<? extends SupervisorEvent> type, String node, int count) {
    await(description)
        .atMost(TIMEOUT)
        .until(() ->
            events.stream()
                    .filter(event -> type.isInstance(event) && event.node().equals(node))
                    .count()
                == count);
  }
}
