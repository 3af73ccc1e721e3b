package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeState;
import io.cusinart.api.Outcome;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaProcess;
import io.cusinart.testkit.certificates.NodeCertificates;
import io.cusinart.testkit.certificates.NodeCertificates.Issued;
import io.cusinart.testkit.nodes.WorkerMain;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Untrusted clients at both ports of a node that has work. The node rejects them, remains a member
 * and keeps its memory, and all tasks complete.
 *
 * <p>{@code -Dcusinart.test.trace=true} also prints the trace of successful runs.
 */
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class OutsidersIT {

  private static final String HOST = "127.0.0.1";
  private static final String VICTIM = "w1";
  private static final int WINDOW = 24;
  private static final int BEYOND_A_MESSAGE = 300_000;
  private static final int MOST_MORE_MIB = 20;
  private static final int MOST_MORE_RESIDENT_MIB = 100;

  /** Maximum length of the accept queue, at the port where it is longer. */
  private static final int MOST_WAITING = 128;

  private static final int MOST_LINES = 40;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * Linux drops a SYN while the accept queue is full. The client retransmits it with exponential
   * backoff, for the last time after about a minute.
   */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(90);

  /** The ports of a node. */
  enum NodePort {
    CHANNELS,
    ACTORS
  }

  @RegisterExtension
  final FaultTrace trace = new FaultTrace(Boolean.getBoolean("cusinart.test.trace"));

  private Path directory;
  private NodeCertificates authority;
  private int actorPort;
  private Workers workers;
  private ChannelScenario scenario;
  private NodeMemory before;
  private long incarnation;

  @BeforeAll
  void start(@TempDir Path made) {
    directory = made;
    authority = new NodeCertificates(made);
    Stream.of("w1", "w2", "w3", "w4", "client", "late")
        .forEach(each -> authority.issue(each, HOST));
    actorPort = FreePorts.pick(1).getFirst();
    workers = Workers.start(3, trace, this::jvmArgs);
    scenario = client("client", WINDOW);
    incarnation = scenario.incarnation(VICTIM);
    scenario.awaitMoreOn(incarnation, 300);
    before = memory("before");
  }

  private List<String> jvmArgs(String name) {
    return List.of(
        "-Dcusinart.tls.enabled=on",
        "-Dcusinart.tls.directory=" + directory,
        "-Dcusinart.node.host=" + HOST,
        "-Dcusinart.transport.actor-port=" + (name.equals(VICTIM) ? actorPort : 0));
  }

  @AfterAll
  void verifyAllTasksCompleted() throws InterruptedException {
    if (workers != null) {
      try (Workers _ = workers) {
        finish();
      }
    }
  }

  private void finish() throws InterruptedException {
    if (scenario != null) {
      try (ChannelScenario _ = scenario) {
        scenario.finish();
      }
    }
  }

  private ChannelScenario client(String name, int window) {
    return new ChannelScenario(
        name,
        trace,
        workers,
        List.of("tls.enabled=on", "tls.directory=\"%s\"".formatted(directory)),
        new RetryBudget(System.nanoTime()),
        window);
  }

  @AfterEach
  void verifyUnharmed() {
    before = assertUnharmed("afterwards");
  }

  private NodeMemory memory(String when) {
    NodeMemory memory = NodeMemory.of(workers.process(VICTIM).pid());
    trace.event("%s: %s".formatted(when, memory));
    return memory;
  }

  private NodeMemory assertUnharmed(String when) {
    NodeMemory now = memory(when);
    assertThat(now.heapMib())
        .as("MiB of heap, %s", when)
        .isLessThanOrEqualTo(before.heapMib() + MOST_MORE_MIB);
    assertThat(now.residentMib())
        .as("MiB of memory, %s", when)
        .isLessThanOrEqualTo(before.residentMib() + MOST_MORE_RESIDENT_MIB);
    assertThat(scenario.stateOf(incarnation)).as(when).isEqualTo(NodeState.UP);
    scenario.awaitMoreOn(incarnation, 50);
    assertThat(workers.names()).allMatch(each -> workers.process(each).alive());
    return now;
  }

  private UntrustedClient at(NodePort port) {
    return port == NodePort.CHANNELS
        ? UntrustedClient.atNode(HOST, workers.port(VICTIM))
        : UntrustedClient.atActors(HOST, actorPort);
  }

  private Issued member() {
    return authority.certificate("member", HOST, Instant.now().plus(Duration.ofDays(1)));
  }

  /** Shows that the client of the other tests is rejected only for the property under test. */
  @ParameterizedTest
  @EnumSource
  void clientWithAValidCertificateIsAccepted(NodePort port) throws Exception {
    assertThat(at(port).acceptedShowing(member())).isTrue();
  }

  /** Fails if the nodes have no TLS. */
  @ParameterizedTest
  @EnumSource
  void connectionWithoutTlsIsRejected(NodePort port) throws Exception {
    byte[] huge = HexFormat.of().parseHex("7fffffff" + "10");
    List<byte[]> sayings =
        List.of(
            "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII),
            at(port).helloBytes(),
            huge);
    for (byte[] saying : sayings) {
      assertThat(at(port).refusedSaying(saying)).as(HexFormat.of().formatHex(saying)).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  void clientWithoutAValidCertificateIsRejected(NodePort port) throws Exception {
    assertThat(at(port).refusedShowing(null, "TLSv1.3")).as("none").isTrue();
    Issued expired = authority.certificate("w2", HOST, Instant.now().minusSeconds(60));
    assertThat(at(port).refusedShowing(expired, "TLSv1.3")).as("expired").isTrue();
    Issued theirs =
        new NodeCertificates(directory.resolve("theirs"))
            .certificate("w2", HOST, Instant.now().plusSeconds(3_600));
    assertThat(at(port).refusedShowing(theirs, "TLSv1.3")).as("of another authority").isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void olderVersionOfTlsIsRejected(NodePort port) throws Exception {
    assertThat(at(port).refusedShowing(member(), "TLSv1.2")).as("1.2").isTrue();
    assertThat(at(port).refusedShowing(member(), "TLSv1.1")).as("1.1").isTrue();
  }

  /** Fails at the port of the actor system if ArteryFrames does not check the length. */
  @ParameterizedTest
  @EnumSource
  void frameOfTwoGibibytesIsRejectedByItsHeader(NodePort port)
      throws GeneralSecurityException, IOException {
    ByteOrder order = port == NodePort.CHANNELS ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN;
    long sent = at(port).sentOfHugeFrame(member(), order, 256 << 20);
    trace.event("%s took %d bytes of a frame of 2 GiB".formatted(port, sent));

    assertThat(sent).as("bytes of it").isLessThan(16 << 20);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void thousandStalledConnectionsDoNotHarmTheNode(NodePort port) throws Exception {
    verifyStalledConnections(port, 1_000, () -> {});
  }

  /**
   * Fails, because the node is removed, if ArteryTls does not limit the handshakes of its engines.
   */
  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void tenThousandStalledConnectionsDoNotHarmTheNode(NodePort port) throws Exception {
    verifyStalledConnections(port, 10_000, this::joinClusterWithNewNodes);
  }

  private void verifyStalledConnections(NodePort port, int count, Runnable meanwhile)
      throws Exception {
    int lines = refusals();
    try (HalfOpenConnections connections = HalfOpenConnections.start(at(port).port(), count)) {
      Awaitility.await("connections")
          .atMost(CONNECT_TIMEOUT)
          .until(() -> connections.connected() >= count);
      trace.event(
          "%d connected, %d closed".formatted(connections.connected(), connections.ended()));
      assertUnharmed("while they are taken");
      meanwhile.run();
      Awaitility.await("the node to have none of them")
          .atMost(TIMEOUT)
          .until(() -> connections.established() == 0);
      trace.event(
          "%d connected, %d closed".formatted(connections.connected(), connections.ended()));
      // The other clients do not know that their connection was dropped from the accept queue.
      assertThat(connections.ended()).as("closed").isGreaterThan(2 * MOST_WAITING);
    }
    // The log is rate-limited, so it may say no more after another test of the same minute.
    String refusal =
        port == NodePort.ACTORS ? "to the actor system was refused" : "Connection with";
    assertThat(workers.printedWith(refusal)).as("lines about this port").isPositive();
    assertThat(refusals() - lines).as("lines of the log").isLessThanOrEqualTo(MOST_LINES);
  }

  private int refusals() {
    return workers.printedWith(" refused: ");
  }

  /**
   * Starts a worker, which uses both ports of the node, and a client that opens a channel to it.
   */
  private void joinClusterWithNewNodes() {
    String address = HOST + ":" + workers.port(VICTIM);
    JavaProcess late =
        workers.startBeside(WorkerMain.command("w4", 0, List.of(address), jvmArgs("w4")));
    String up = WorkerMain.upLine("w4");
    late.awaitLine(line -> line.startsWith(up), up, TIMEOUT);
    trace.event("w4 is up");
    late.terminate();
    late.awaitExit(TIMEOUT);
    try (ChannelScenario another = client("late", 1)) {
      assertThat(another.fetch(BEYOND_A_MESSAGE, VICTIM, TIMEOUT))
          .isInstanceOf(Outcome.Completed.class);
    }
    trace.event("another client has a channel");
  }
}
