package io.cusinart.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.testkit.certificates.NodeCertificates;
import io.cusinart.testkit.nodes.LedgerClientMain;
import io.cusinart.testkit.nodes.LedgerTask;
import io.cusinart.testkit.nodes.WorkerMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The outcomes of a thin client's at-most-once tasks under faults. The tasks record their side
 * effects in files. After each fault, none has started twice, and none is still running.
 *
 * <p>The client and three workers each run in a network namespace. Skipped without root, {@code ip}
 * or {@code nft}.
 */
@Tag("long")
@Timeout(600)
final class LeaseFaultsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String CLIENT = "c";
  private static final int TASKS = 30;
  private static final String COMPLETED = "Completed";
  private static final String UNKNOWN = "Unknown";
  private static final String DEBUG_AGENT =
      "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0";

  @RegisterExtension
  static final FaultTrace TRACE = new FaultTrace(Boolean.getBoolean("cusinart.test.trace"));

  @TempDir private static Path certificates;
  private static @Nullable NetworkNamespaces namespaces;
  private static @Nullable Workers workers;

  @TempDir private Path ledger;
  private final Map<Integer, String> outcomes = new ConcurrentHashMap<>();
  private final AtomicInteger losses = new AtomicInteger();
  private final AtomicBoolean done = new AtomicBoolean();
  private @Nullable JavaProcess client;

  @BeforeAll
  static void startWorkers() {
    assumeTrue(
        NetworkNamespaces.possible(),
        "network namespaces need root, ip and nft (Debian packages iproute2 and nftables)");
    NetworkNamespaces made = NetworkNamespaces.create(List.of("w1", "w2", "w3", CLIENT));
    namespaces = made;
    var authority = new NodeCertificates(certificates);
    Stream.of("w1", "w2", "w3", CLIENT).forEach(name -> authority.issue(name, made.host(name)));
    String smallQueue = "-Dcusinart.transport.max-queued-bytes=1MiB";
    workers =
        Workers.startAt(
            3,
            TRACE,
            name ->
                new Workers.Site(
                    made.host(name),
                    command ->
                        made.settle(name, command.plusJvmArgs(tls()).plusJvmArgs(smallQueue))));
  }

  private static List<String> tls() {
    return List.of("-Dcusinart.tls.enabled=on", "-Dcusinart.tls.directory=" + certificates);
  }

  @AfterAll
  static void stopWorkers() {
    if (workers != null) {
      workers.close();
    }
    if (namespaces != null) {
      namespaces.close();
    }
  }

  private static NetworkNamespaces namespaces() {
    return requireNonNull(namespaces);
  }

  private static Workers workers() {
    return requireNonNull(workers);
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(condition);
  }

  /** Lets a fault last for this long. */
  private static void holdFor(Duration time) {
    Awaitility.await().pollDelay(time).atMost(time.plus(TIMEOUT)).until(() -> true);
  }

  /** Starts a client whose only seed is w1, and waits until its tasks run. */
  private JavaProcess startClient(int waiting, int resultBytes, String... jvmArgs) {
    JavaCommand command =
        JavaCommand.of(LedgerClientMain.class)
            .quickJvm()
            .plusJvmArgs("-Xmx256m", "-Dcusinart.node.host=" + namespaces().host(CLIENT))
            .plusJvmArgs("-Dcusinart.node.name=" + CLIENT)
            .plusJvmArgs(tls())
            .plusJvmArgs(jvmArgs)
            .withName("client")
            .withArgs(
                workers().addresses().getFirst(),
                ledger.toString(),
                Integer.toString(resultBytes),
                Integer.toString(waiting));
    JavaProcess started = workers().startBeside(namespaces().settle(CLIENT, command));
    client = started;
    started.onLine(this::onLine);
    await(
        "the tasks have started",
        () -> idsIn(LedgerTask.STARTED).size() >= Math.max(waiting, TASKS));
    return started;
  }

  private void onLine(String line) {
    if (line.startsWith(LedgerClientMain.OUTCOME)) {
      String[] words = line.split(" ", 4);
      outcomes.put(Integer.valueOf(words[1]), words[2]);
    } else if (line.equals(LedgerClientMain.LOST) && !done.get()) {
      losses.incrementAndGet();
    } else if (line.equals(LedgerClientMain.DONE)) {
      done.set(true);
    }
    if (!line.endsWith(COMPLETED)) {
      TRACE.event("the client says " + line);
    }
  }

  private List<Integer> idsIn(String file) throws IOException {
    Path path = ledger.resolve(file);
    return Files.exists(path)
        ? Files.readAllLines(path).stream().map(Integer::valueOf).toList()
        : List.of();
  }

  private void openGate() throws IOException {
    Files.writeString(ledger.resolve(LedgerTask.GATE), "");
  }

  private void awaitAllCancelled() {
    await("all tasks are cancelled", () -> idsIn(LedgerTask.CANCELLED).size() == TASKS);
    TRACE.event("all tasks are cancelled");
  }

  /** Waits until the client has all outcomes and has run another task, and checks the ledger. */
  private void awaitHonestOutcomes() throws IOException {
    await("the client is done", done::get);
    await(
        "no task is running",
        () ->
            idsIn(LedgerTask.FINISHED).size() + idsIn(LedgerTask.CANCELLED).size()
                == idsIn(LedgerTask.STARTED).size());
    List<Integer> started = idsIn(LedgerTask.STARTED);
    assertThat(started).doesNotHaveDuplicates();
    assertThat(idsOf(COMPLETED)).isSubsetOf(idsIn(LedgerTask.FINISHED));
    assertThat(Collections.disjoint(idsOf("Rejected"), started)).isTrue();
    assertThat(outcomes.values()).isSubsetOf(COMPLETED, UNKNOWN, "Rejected");
    TRACE.event("%s of %s tasks completed".formatted(idsOf(COMPLETED).size(), outcomes.size()));
  }

  private Set<Integer> idsOf(String outcome) {
    return outcomes.keySet().stream()
        .filter(id -> outcome.equals(outcomes.get(id)))
        .collect(Collectors.toSet());
  }

  private void awaitAllCompleted() throws IOException {
    awaitHonestOutcomes();
    assertThat(outcomes.values()).containsOnly(COMPLETED);
    assertThat(losses).hasValue(0);
  }

  @AfterEach
  void endFaults() {
    if (client != null) {
      client.kill();
      client.awaitExit(TIMEOUT);
    }
    Stream.of("w1", "w2", "w3", CLIENT).forEach(namespaces()::heal);
  }

  @Test
  void resetConnectionsKeepTheLeaseAndRepeatNoTask() throws IOException {
    startClient(0, 1_000);

    for (int round = 0; round < 10; round++) {
      namespaces().reset(CLIENT);
      await("a connection is reset", () -> namespaces().lost(CLIENT) > 0);
      namespaces().heal(CLIENT);
      int before = idsOf(COMPLETED).size();
      await("tasks complete again", () -> idsOf(COMPLETED).size() > before + 2 * TASKS);
    }
    openGate();

    awaitHonestOutcomes();
    assertThat(losses).hasValue(0);
  }

  @Test
  void resultsBeyondTheQueueOfTheChannelAreHeld() throws IOException {
    JavaProcess paused = startClient(4 * TASKS, 512 * 1_024);

    paused.pause();
    openGate();
    await("half of the tasks have finished", () -> idsIn(LedgerTask.FINISHED).size() >= 2 * TASKS);
    paused.resume();

    awaitAllCompleted();
  }

  @Test
  void pauseOfFifteenSecondsLosesNoResult() throws IOException {
    JavaProcess paused = startClient(TASKS, 1_000);

    paused.pause();
    openGate();
    holdFor(Duration.ofSeconds(15));
    paused.resume();

    awaitAllCompleted();
  }

  @Test
  void pauseOfFortySecondsEndsTheLeaseAndItsTasks() throws IOException {
    JavaProcess paused = startClient(TASKS, 1_000);

    paused.pause();
    holdFor(Duration.ofSeconds(40));
    awaitAllCancelled();
    paused.resume();

    awaitHonestOutcomes();
    assertThat(outcomes.values()).containsOnly(UNKNOWN);
    assertThat(losses).hasValue(1);
  }

  @Test
  void starvedWorkerEndsNoLease() throws IOException {
    startClient(0, 1_000);

    for (int round = 0; round < 8; round++) {
      workers().pause("w1");
      holdFor(Duration.ofSeconds(3));
      workers().resume("w1");
      holdFor(Duration.ofMillis(300));
    }
    openGate();

    awaitHonestOutcomes();
    assertThat(idsOf(UNKNOWN)).isEmpty();
    assertThat(losses).hasValue(0);
  }

  @Test
  void tasksOfAKilledClientAreCancelledEvenIfItWasDebugged() throws IOException {
    startClient(TASKS, 1_000, DEBUG_AGENT).kill();
    TRACE.event("killed the client");

    awaitAllCancelled();
    assertThat(idsIn(LedgerTask.STARTED)).doesNotHaveDuplicates();
  }

  @Test
  void clientThatIsLeftWithAMinorityLosesItsLeaseAndReturns() throws IOException {
    startClient(TASKS, 1_000);
    int returns = workers().printedWith(WorkerMain.upLine("w1"));

    List.of("w1", CLIENT).forEach(each -> namespaces().deafen(each, List.of("w2", "w3")));
    List.of("w2", "w3").forEach(each -> namespaces().deafen(each, List.of("w1", CLIENT)));
    TRACE.event("partitioned");
    awaitAllCancelled();
    await("all tasks have outcomes", () -> outcomes.size() == TASKS);
    Stream.of("w1", "w2", "w3", CLIENT).forEach(namespaces()::heal);

    awaitHonestOutcomes();
    assertThat(outcomes.values()).containsOnly(UNKNOWN);
    assertThat(losses).hasValue(1);
    await("w1 has rejoined", () -> workers().printedWith(WorkerMain.upLine("w1")) > returns);
  }

  @Test
  void stopOfSixtySecondsWithADebugAgentLosesNoResult() throws IOException {
    JavaProcess stopped = startClient(TASKS, 1_000, DEBUG_AGENT);

    stopped.pause();
    openGate();
    holdFor(Duration.ofSeconds(60));
    stopped.resume();

    awaitAllCompleted();
  }
}
