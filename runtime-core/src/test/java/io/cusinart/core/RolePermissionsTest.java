package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorReply.RunReply;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TestAuthority.Order;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Tests the permissions of each role: everything else is denied with the reason and written to the
 * audit log. Fails if OperatorService.dispatch does not check roles.
 */
@Tag("cluster")
@Timeout(60)
final class RolePermissionsTest {

  private static final TestAuthority AUTHORITY = TestAuthority.create("ours");
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final ListAppender<ILoggingEvent> AUDIT = new ListAppender<>();

  @TempDir private static Path directory;
  private static Cusinart node;

  /** Doubles its input. */
  record Doubled() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext context) {
      return 2 * input;
    }
  }

  @BeforeAll
  static void start() {
    AUDIT.list = new CopyOnWriteArrayList<>();
    AUDIT.start();
    audit().addAppender(AUDIT);
    AUTHORITY.node(directory, "a");
    node = Cusinart.start(settings("a").withName("a"));
  }

  @AfterAll
  static void stop() {
    node.close();
    audit().detachAppender(AUDIT);
  }

  private static Logger audit() {
    return (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
  }

  private static NodeSettings settings(String name) {
    return NodeSettings.defaults().withTls(directory.resolve(name).toString());
  }

  private static NodeSettings settingsOfRole(String role) {
    String name = "the-" + role;
    AUTHORITY.write(
        directory.resolve(name),
        AUTHORITY.issue(Order.ofSubject("CN=%s,OU=%s".formatted(name, role))));
    return settings(name);
  }

  private static OperatorClient client(String role) {
    return OperatorClient.of(node.self().address(), settingsOfRole(role));
  }

  private static RunReply run(OperatorClient client) {
    return client.run(Doubled.class.getName(), "21", TIMEOUT);
  }

  private static void assertDenied(ThrowingCallable asked, String who, String role) {
    assertThatThrownBy(asked)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageStartingWith(who)
        .hasMessageContaining("it takes the role %s; `cusinart ca issue --role %s`", role, role);
  }

  private static List<String> auditLinesOf(String who) {
    return AUDIT.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(line -> line.contains(who))
        .toList();
  }

  @Test
  void observerReadsTheStatusButRunsNoTasks() {
    try (OperatorClient observer = client("observe")) {
      assertThat(observer.status().nodes()).hasSize(1);
      assertThat(observer.tasks().node()).isEqualTo("a");
      assertThat(observer.why(new TaskId(1, 1)).text()).contains("is no longer a member");
      assertDenied(() -> run(observer), "the-observe (observe)", "submit");
    }
    assertThat(auditLinesOf("the-observe (observe) at /127.0.0.1:"))
        .hasSize(1)
        .allMatch(line -> line.startsWith("refused a run of " + Doubled.class.getName()));
  }

  @Test
  void submitterRunsTasksButReadsNoStatus() {
    try (OperatorClient submitter = client("submit")) {
      assertThat(submitter.introduction().node()).isEqualTo("a");
      assertThat(run(submitter).resultJson()).isEqualTo("42");
      assertDenied(submitter::status, "the-submit (submit)", "observe");
      assertDenied(submitter::tasks, "the-submit (submit)", "observe");
      assertDenied(() -> submitter.why(new TaskId(1, 1)), "the-submit (submit)", "observe");
    }
    assertThat(auditLinesOf("the-submit (submit) at "))
        .filteredOn(line -> line.endsWith("it takes the role observe"))
        .hasSize(3);
  }

  @Test
  void operatorRoleAloneNeitherReadsTheStatusNorRunsTasks() {
    try (OperatorClient operator = client("operate")) {
      assertDenied(operator::status, "the-operate (operate)", "observe");
      assertDenied(() -> run(operator), "the-operate (operate)", "submit");
    }
  }

  @Test
  void nodeRoleHasAllPermissions() {
    AUTHORITY.node(directory, "b");
    try (OperatorClient other = OperatorClient.of(node.self().address(), settings("b"))) {
      assertThat(other.status().self()).isEqualTo("a");
      assertThat(run(other).resultJson()).isEqualTo("42");
    }
  }

  /** Fails if NodeIdentity.of does not check the role: the node then starts and waits in vain. */
  @Test
  void nodeNeedsACertificateWithTheNodeRole() {
    NodeSettings wanted =
        settingsOfRole("observe").withName("the-observe").withSeeds(List.of(node.self().address()));

    assertThatThrownBy(() -> Cusinart.start(wanted))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("the-observe (observe)")
        .hasMessageContaining("cusinart ca issue the-observe --role node");
  }

  /** Returns the address of the node's actor port. */
  private static HostPort actorAddress() throws Exception {
    NodeSettings asker = settingsOfRole("submit");
    HostPort address = HostPort.of(node.self().address());
    try (var streams =
        StreamManager.clientOnly(asker.kernel().transport(), NodeIdentity.ofTool(asker, address))) {
      OperatorReply reply =
          new NodeClient(streams)
              .ask(
                  NodeClient.resolve(address),
                  Optional.empty(),
                  new OperatorRequest.Introduce(),
                  TIMEOUT)
              .toCompletableFuture()
              .get(20, TimeUnit.SECONDS);
      return HostPort.of(((OperatorReply.Introduction) reply).actors());
    }
  }

  /**
   * Fails if the handler registry admits every role, as it would then do for every new service too.
   */
  @Test
  void streamHandlersAcceptOnlyNodesByDefault() {
    NodeSettings settingsOfRole = settingsOfRole("submit");
    HostPort address = HostPort.of(node.self().address());
    try (var streams =
        StreamManager.clientOnly(
            settingsOfRole.kernel().transport(), NodeIdentity.ofTool(settingsOfRole, address))) {
      var channel =
          streams.negotiate(
              NodeClient.resolve(address),
              'T',
              new byte[24],
              _ -> {
                throw new AssertionError("the channel is open to every role");
              });

      assertThatThrownBy(() -> channel.toCompletableFuture().get(20, TimeUnit.SECONDS))
          .hasMessageContaining("refuses: it takes the role node");
    }
    assertThat(auditLinesOf("a stream of magic 0x54 to the-submit (submit) at ")).hasSize(1);
  }

  /**
   * Fails if ArteryTls.unlessNode admits every role: the connection then stays open and nothing is
   * logged.
   */
  @Test
  void actorPortClosesConnectionsOfOtherRoles() throws Exception {
    HostPort actorAddress = actorAddress();
    TlsIdentity settingsOfRole =
        NodeIdentity.ofTool(settingsOfRole("operate"), actorAddress).orElseThrow();
    SSLEngine engine = settingsOfRole.clientEngine(actorAddress.host(), actorAddress.port());
    try (var socket = SocketChannel.open(NodeClient.resolve(actorAddress))) {
      sendCertificate(engine, socket);
      await("the denial in the audit log")
          .until(() ->
              auditLinesOf("the-operate (operate) at ").stream()
                  .anyMatch(line -> line.startsWith("refused a connection of actors to")));
    }
  }

  /** Runs the client side of a handshake until the certificate is sent. */
  private static void sendCertificate(SSLEngine engine, SocketChannel socket) throws IOException {
    ByteBuffer in = ByteBuffer.allocate(1 << 16);
    ByteBuffer clear = ByteBuffer.allocate(1 << 16);
    engine.beginHandshake();
    while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
      ByteBuffer out = ByteBuffer.allocate(1 << 16);
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> {
          engine.wrap(ByteBuffer.allocate(0), out);
          out.flip();
          while (out.hasRemaining()) {
            socket.write(out);
          }
        }
        default -> {
          in.flip();
          var result = engine.unwrap(in, clear);
          in.compact();
          if (result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW
              && socket.read(in) < 0) {
            return;
          }
        }
      }
    }
  }
}
