package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.ProgramFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Commands for a node that they reach only through its port, with certificates. */
@Tag("cluster")
@Timeout(120)
@EnabledOnOs(OS.LINUX)
final class RemoteNodeTest extends CommandFixture {

  @TempDir private Path ca;

  private void issue(String name, String role) {
    assertThat(run("ca", "issue", name, "--role", role, "--dir", "" + ca)).isZero();
  }

  private int ctl(String at, String user, String command) {
    var options = Stream.of("ctl", "--at", at, "--tls", "" + ca.resolve(user));
    return run(Stream.concat(options, Stream.of(command.split(" "))).toArray(String[]::new));
  }

  @Test
  void ctlReachesASecondAddressOfANodeAndNeedsTheRoleOperateForChanges() throws Exception {
    assertThat(run("ca", "init", "--dir", "" + ca)).isZero();
    issue("a", "node");
    issue("viewer", "observe");
    issue("admin", "operate");
    NodeSettings settings = NodeSettings.defaults().withName("a").withTls("" + ca);

    try (var node = Cusinart.start(settings.withBind("0.0.0.0"))) {
      HostPort advertised = HostPort.of(node.self().address());
      String at = "127.0.0.2:" + advertised.port();
      assertThat(advertised.host()).isEqualTo("127.0.0.1");

      assertThat(ctl(at, "admin", "--all-nodes set Health::Failures 7")).as(err).isZero();
      assertThat(out).isEqualTo("a: Health::Failures is now 7.\n");
      assertThat(ctl(at, "viewer", "set Health::Failures 8")).isEqualTo(1);
      assertThat(err).contains("operate").hasLineCount(1);

      try (var viewer = OperatorClient.of(at, settings.withTls("" + ca.resolve("viewer")))) {
        String change = "{\"line\":\"set Health::Failures 9\"}";
        assertThatThrownBy(
                () -> viewer.query("cusinart-console", "read", change, Duration.ofSeconds(30)))
            .isInstanceOf(RuntimeFailure.Invalid.class);
        int actorPort = HostPort.of(viewer.introduction().actors()).port();
        try (var socket = new Socket("127.0.0.2", actorPort)) {
          assertThat(socket.isConnected()).isTrue();
        }
      }
      assertThat(ctl(at, "viewer", "get Health::Failures")).isZero();
      assertThat(out).isEqualTo("7\n");
    }
  }

  @Test
  void nodeChecksItsHostAndBindOptions() {
    assertThat(run("node", "--name", "a", "--host", "0.0.0.0")).isEqualTo(1);
    assertThat(err).startsWith("cusinart node: cusinart.node.host is 0.0.0.0, which others");
    assertThat(run("node", "--name", "a", "--bind", "0.0.0.0")).isEqualTo(1);
    assertThat(err).startsWith("cusinart node: cusinart.node.bind is 0.0.0.0, which others");
    assertThat(run("node")).isEqualTo(2);
    assertThat(err).contains("--name", "--join");
  }

  @Test
  void failureToConnectIsOneLineButOtherFailuresKeepTheirTrace() throws Exception {
    var printed = new StringWriter();

    try (var notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
      String at = "127.0.0.1:" + notListening.getLocalPort();
      ProgramFailure.print(
          catchThrowable(() -> Cusinart.connect(at).close()), new PrintWriter(printed));
      assertThat(printed.toString()).contains("no node answers at " + at).hasLineCount(1);
    }

    ProgramFailure.print(new RuntimeFailure.Invalid("later"), new PrintWriter(printed));
    assertThat(printed.toString()).contains("RuntimeFailure$Invalid: later");
  }
}
