package io.cusinart.core.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorReply.ServiceReply;
import io.cusinart.core.operator.OperatorReply.ServiceReply.Result;
import io.cusinart.core.operator.OperatorRequest.ServiceCommand;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TestAuthority.Order;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands of tools for the services of a node, sent to a real port. */
@Timeout(60)
final class ServiceCommandsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration SHORT = Duration.ofMillis(50);

  private final List<AutoCloseable> open = new ArrayList<>();

  /** Handles commands; those with the verb {@code set} change something. */
  private record Service(Function<Admin.Command, CompletionStage<String>> replies)
      implements Admin.Handler {
    @Override
    public boolean changes(String verb) {
      return verb.equals("set");
    }

    @Override
    public CompletionStage<String> handle(Admin.Command command) {
      return replies.apply(command);
    }
  }

  private static Service replying(String json) {
    return new Service(_ -> CompletableFuture.completedStage(json));
  }

  private static Service failing(RuntimeException failure) {
    return new Service(_ -> CompletableFuture.failedStage(failure));
  }

  /** The port of a node, with the services that run there. */
  private record Port(StreamManager streams, Admin admin) {
    OperatorClient client(NodeSettings settings) {
      return OperatorClient.of("127.0.0.1:" + streams.address().getPort(), settings);
    }
  }

  private <T extends AutoCloseable> T closeAfterTest(T each) {
    open.add(each);
    return each;
  }

  private Port openPort(NodeSettings settings) {
    StreamManager streams =
        closeAfterTest(
            StreamManager.start(
                settings.kernel().transport(), "127.0.0.1", 0, NodeIdentity.of(settings)));
    return new Port(streams, OperatorService.create(streams).admin());
  }

  private OperatorClient clientOf(Admin.Handler handler) {
    Port port = openPort(NodeSettings.defaults());
    Registration _ = port.admin().register("things", handler);
    return closeAfterTest(port.client(NodeSettings.defaults()));
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  @Test
  void serviceGetsTheCommandAndTheToolItsReply() {
    OperatorClient client =
        clientOf(
            new Service(
                command -> CompletableFuture.completedStage(command.verb() + command.json())));

    assertThat(client.query("things", "get", "{\"of\":\"ü\"}", TIMEOUT))
        .isEqualTo("get{\"of\":\"ü\"}");
    assertThat(client.change("things", "set", "[1]", TIMEOUT)).isEqualTo("set[1]");
  }

  @Test
  void missingServiceIsReportedWithoutTheOthers() {
    Port port = openPort(NodeSettings.defaults());
    OperatorClient client = closeAfterTest(port.client(NodeSettings.defaults()));

    assertThatThrownBy(() -> client.query("things", "get", "{}", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("has no service [things];");
    Registration _ = port.admin().register("shards", replying("1"));
    Registration _ = port.admin().register("kvs", replying("1"));
    assertThatThrownBy(() -> client.change("things", "set", "{}", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("has no service [things];")
        .hasMessageNotContaining("shards");
    assertThat(client.services()).isEqualTo("[\"kvs\",\"shards\"]");
  }

  @Test
  void serviceHasOneHandlerUntilThatIsClosed() {
    Admin admin = new ServiceCommands();
    Service same = replying("1");
    Registration first = admin.register("things", same);

    assertThatThrownBy(() -> admin.register("things", same))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("[things]");
    first.close();
    Registration _ = admin.register("things", same);
    first.close();
    assertThatThrownBy(() -> admin.register("things", same))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> admin.register("Things", same))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("[Things]");
  }

  @Test
  void failureOfAServiceArrivesWithItsTypeAndMessage() {
    for (RuntimeFailure each :
        List.of(
            new RuntimeFailure.Invalid("no such key"),
            new RuntimeFailure.Unavailable("no leader", SHORT),
            new RuntimeFailure.Indeterminate("perhaps"),
            new RuntimeFailure.Corrupt("torn"))) {
      OperatorClient client = clientOf(failing(each));

      assertThatThrownBy(() -> client.query("things", "get", "{}", TIMEOUT))
          .isExactlyInstanceOf(each.getClass())
          .hasMessage(each.getMessage());
    }
  }

  @Test
  void changeThatFailedUnexpectedlyMayHaveBeenMade() {
    OperatorClient client = clientOf(failing(new IllegalStateException("a bug")));

    assertThatThrownBy(() -> client.change("things", "set", "{}", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContaining("a bug")
        .hasMessageContaining("it may have been carried out");
    assertThatThrownBy(() -> client.query("things", "get", "{}", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Unavailable.class);
  }

  /** Fails without the deadline on the node: the client then learns nothing from the node. */
  @Test
  void serviceThatNeverRepliesIsReportedByItsNode() {
    OperatorClient client = clientOf(new Service(_ -> new CompletableFuture<>()));

    assertThatThrownBy(() -> client.change("things", "set", "{}", SHORT))
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageStartingWith("the command set of service things has not ended within 50 ms");
    assertThatThrownBy(() -> client.query("things", "get", "{}", SHORT))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("has not ended within 50 ms");
  }

  @Test
  void changeWhoseReplyWasLostMayHaveBeenMade() {
    Port port = openPort(NodeSettings.defaults());
    Registration _ =
        port.admin()
            .register(
                "things",
                new Service(_ -> {
                  port.streams().close();
                  return new CompletableFuture<>();
                }));
    OperatorClient client = closeAfterTest(port.client(NodeSettings.defaults()));

    assertThatThrownBy(() -> client.change("things", "set", "{}", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContaining("did not reply")
        .hasMessageContaining("check before you repeat it");
    assertThatThrownBy(() -> client.change("things", "set", "{}", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageStartingWith("no node answers at 127.0.0.1:");
  }

  @Test
  void commandAndReplyOverTheirLimitsAreReportedWithThem() {
    OperatorClient client = clientOf(replying("x".repeat(OperatorCodec.MAX_REPLY_JSON_BYTES + 1)));
    String large = "x".repeat(OperatorCodec.MAX_COMMAND_JSON_BYTES);

    assertThatThrownBy(() -> client.query("things", "get", large + "x", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("over the limit of 1044480");
    assertThatThrownBy(() -> client.query("things", "get", large, TIMEOUT))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("over the limit of 16773120; ask for less");
    assertThatThrownBy(() -> client.change("things", "set", "{}", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContaining("the command was carried out");
  }

  private static Result send(ServiceCommands commands, String verb) {
    var command = new ServiceCommand("things", verb, "{}", TIMEOUT.toMillis());
    var reply =
        commands.handle(command, ByteBuffer.allocate(0), Optional.empty()).toCompletableFuture();
    return reply.getNow(new ServiceReply(Result.DONE, "")) instanceof ServiceReply done
        ? done.result()
        : Result.INVALID;
  }

  @Test
  void commandsBeyondTheLimitAreRefusedUntilOthersHaveTheirReplies() {
    var commands = new ServiceCommands();
    var reply = new CompletableFuture<String>();
    Registration _ = commands.register("things", new Service(_ -> reply));
    for (int i = 0; i < ServiceCommands.MAX_PENDING; i++) {
      assertThat(send(commands, "get")).isEqualTo(Result.DONE);
    }

    assertThat(send(commands, "get")).isEqualTo(Result.UNAVAILABLE);
    reply.complete("1");
    assertThat(send(commands, "get")).isEqualTo(Result.DONE);
  }

  @Test
  void changesTakeTheRoleOperateAndQueriesObserve(@TempDir Path directory) {
    TestAuthority authority = TestAuthority.create("ours");
    authority.node(directory, "a");
    Port port = openPort(settings(directory, "a").withName("a"));
    Registration _ = port.admin().register("things", replying("1"));
    for (String role : List.of("observe", "operate")) {
      authority.write(directory.resolve(role), authority.issue(Order.ofSubject("CN=x,OU=" + role)));
    }
    OperatorClient observer = closeAfterTest(port.client(settings(directory, "observe")));
    OperatorClient operator = closeAfterTest(port.client(settings(directory, "operate")));

    assertThat(observer.query("things", "get", "{}", TIMEOUT)).isEqualTo("1");
    assertThat(operator.change("things", "set", "{}", TIMEOUT)).isEqualTo("1");
    assertThatThrownBy(() -> observer.change("things", "set", "{}", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("it takes the role operate; `cusinart ca issue --role operate`");
    assertThatThrownBy(() -> operator.query("things", "get", "{}", TIMEOUT))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("it takes the role observe");
  }

  private static NodeSettings settings(Path directory, String name) {
    return NodeSettings.defaults().withTls(Objects.toString(directory.resolve(name)));
  }
}
