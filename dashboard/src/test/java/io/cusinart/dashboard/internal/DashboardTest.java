package io.cusinart.dashboard.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard over real sockets, and as a service of a real node. */
@Tag("cluster")
@Timeout(180)
@Tag("client")
final class DashboardTest {
  private static final List<String> ROUTES =
      List.of(
          "/",
          "/main.js",
          "/uplot.js",
          "/api/overview",
          "/api/task?id=t-1-1",
          "/api/job?id=0123abcd",
          "/api/trace");

  /** Fails for a negative input, with a message that only some users may see. */
  record Check() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      if (input < 0) {
        throw new IllegalStateException("account 4711 is overdrawn");
      }
      return input;
    }
  }

  /** A client that sends exactly the given headers. */
  private record Browser(SocketFactory sockets, InetSocketAddress server) {
    String send(String method, String path, String headers) throws IOException {
      try (Socket socket =
          sockets.createSocket(InetAddress.getLoopbackAddress(), server.getPort())) {
        socket.setSoTimeout(30_000);
        String head =
            "%s %s HTTP/1.1\r\n%s\r\nConnection: close\r\n\r\n".formatted(method, path, headers);
        socket.getOutputStream().write(head.getBytes(UTF_8));
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
      }
    }

    String get(String path) throws IOException {
      return send("GET", path, "Host: localhost");
    }

    JsonNode json(String path) throws IOException {
      return new ObjectMapper().readTree(get(path).split("\r\n\r\n", 2)[1]);
    }
  }

  private static Dashboard startWithoutNodes(String host) {
    var settings = new DashboardSettings(host, 0, List.of("Ops.Example"));
    return Dashboard.start(
        settings, "127.0.0.1", Optional.empty(), AllowedAccounts.own(), List::of);
  }

  @Test
  void everyRouteRefusesForeignHostsOriginsAndWrites() throws IOException {
    try (var dashboard = startWithoutNodes("127.0.0.1")) {
      var browser = new Browser(SocketFactory.getDefault(), dashboard.address());
      for (String route : ROUTES) {
        for (String own : List.of("localhost:1", "127.0.0.1", "[::1]:8686", "ops.example")) {
          assertThat(browser.send("GET", route, "Host: " + own + "\r\nOrigin: http://" + own))
              .as("%s at %s", route, own)
              .startsWith("HTTP/1.1 200")
              .contains("default-src 'self'", "nosniff");
        }
        for (String foreign : List.of("evil.test", "localhost.evil.test:8686", "192.0.2.1")) {
          assertThat(browser.send("GET", route, "Host: " + foreign))
              .startsWith("HTTP/1.1 421")
              .contains("dashboard.allowed-hosts");
        }
        assertThat(browser.send("GET", route, "Accept: */*")).startsWith("HTTP/1.1 4");
        assertThat(browser.send("GET", route, "Host: localhost\r\nOrigin: http://evil.test"))
            .startsWith("HTTP/1.1 403");
        assertThat(browser.send("POST", route, "Host: localhost")).startsWith("HTTP/1.1 405");
      }
    }
  }

  @Test
  void badRequestsAndAClusterWithoutNodesAreExplained() throws IOException {
    try (var dashboard = startWithoutNodes("127.0.0.1")) {
      var browser = new Browser(SocketFactory.getDefault(), dashboard.address());

      assertThat(browser.get("/api/task?id=%3Cb%3E"))
          .startsWith("HTTP/1.1 400")
          .contains("text/plain", "a task id looks like");
      assertThat(browser.get("/api/job?id=x")).startsWith("HTTP/1.1 400").contains("a job id");
      assertThat(browser.get("/api/overview?cursor=%zz")).startsWith("HTTP/1.1 400");
      assertThat(browser.get("/../../../../reference.conf")).startsWith("HTTP/1.1 404");
      await()
          .untilAsserted(() ->
              assertThat(browser.json("/api/overview").at("/cluster/problem").asText())
                  .isEqualTo("no node is up"));
    }
  }

  @Test
  void aPublicAddressNeedsTls() {
    assertThatThrownBy(() -> startWithoutNodes("0.0.0.0").close())
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("cusinart.dashboard.host", "--tls");
  }

  @Test
  @Tag("slow")
  void aNodeWithTlsShowsTheTaskOfAnExitedClientAccordingToTheCallersRoles(@TempDir Path directory)
      throws IOException, GeneralSecurityException {
    var authority = TestAuthority.create("test");
    PluginOptions plugins =
        PluginOptions.DEFAULT
            .withServices(List.of(DashboardPlugin.NAME))
            .withConfig(
                ConfigFactory.parseString("cusinart.dashboard.port = 0")
                    .withFallback(ConfigFactory.load()));
    try (var node =
        Cusinart.start(
            settings(authority, directory, "worker"), Extensions.NONE.withPlugins(plugins))) {
      String task =
          failEarlyAndExit(
              settings(authority, directory, "program").withSeeds(List.of(node.self().address())));
      InetSocketAddress address =
          Objects.requireNonNull(node.serviceAddresses().get(DashboardPlugin.NAME));
      var submitter = new Browser(tls(authority, directory, "OU=submit"), address);
      var observer = new Browser(tls(authority, directory, "OU=observe"), address);
      var debugger = new Browser(tls(authority, directory, "OU=observe,OU=debug"), address);

      for (String route : ROUTES) {
        assertThat(submitter.get(route)).startsWith("HTTP/1.1 403").contains("role observe");
      }
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(observer.json("/api/task?id=" + task).at("/bars/0/state").asText())
                  .isEqualTo("failed"));
      JsonNode details = observer.json("/api/task?id=" + task);
      assertThat(details.at("/bars/0/task").asText()).isEqualTo(task);
      assertThat(details.at("/report/placement").asText()).contains("attempt 1 -> worker");
      assertThat(details.at("/failure/failure").asText())
          .isEqualTo("java.lang.IllegalStateException");
      assertThat(details.path("replay").asText()).contains(task, node.self().address(), "--tls");
      assertThat(details + observer.get("/api/overview") + observer.get("/api/trace"))
          .doesNotContain("overdrawn");
      assertThat(debugger.get("/api/task?id=" + task)).contains("account 4711 is overdrawn");
    }
  }

  /** Returns the id of a failed task, which is followed by more tasks than a submitter keeps. */
  private static String failEarlyAndExit(NodeSettings settings) {
    try (var client = Cusinart.connect(settings)) {
      var failed = client.engine().submit(new Check(), -1, Options.DEFAULT);
      assertThatThrownBy(failed::join).hasMessageContaining("overdrawn");
      for (int input : Collections.nCopies(1_100, 1)) {
        var _ = client.engine().submit(new Check(), input, Options.DEFAULT).join();
      }
      return failed.id().toString();
    }
  }

  private static NodeSettings settings(TestAuthority authority, Path directory, String name) {
    Path own = authority.node(directory.resolve(name), name);
    return NodeSettings.defaults().withName(name).withPort(0).withTls(own.toString());
  }

  private static SocketFactory tls(TestAuthority authority, Path directory, String roles)
      throws GeneralSecurityException {
    var issued = authority.issue(TestAuthority.Order.ofSubject("CN=user," + roles));
    Path own = authority.write(directory.resolve(roles), issued);
    var identity = TlsIdentity.load(own, InstantSource.system());
    var context = SSLContext.getInstance("TLSv1.3");
    context.init(new KeyManager[] {identity.keys()}, new TrustManager[] {identity.trust()}, null);
    return context.getSocketFactory();
  }
}
