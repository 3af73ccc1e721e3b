package io.cusinart.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TestAuthority.Order;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The role that the port of the log requires, also for requests that name no log. */
@Tag("cluster")
@Timeout(120)
final class LogRolesTest {

  private final TestAuthority authority = TestAuthority.create("test");

  private HttpClient observer(Path directory) throws GeneralSecurityException {
    Path files = authority.write(directory, authority.issue(Order.ofSubject("CN=eve,OU=observe")));
    var identity = TlsIdentity.load(files, InstantSource.system());
    var context = SSLContext.getInstance("TLSv1.3");
    context.init(new KeyManager[] {identity.keys()}, new TrustManager[] {identity.trust()}, null);
    return HttpClient.newBuilder().sslContext(context).build();
  }

  @Test
  void certificateWithoutTheRoleSubmitLearnsNothing(@TempDir Path directory)
      throws IOException, InterruptedException, GeneralSecurityException {
    Path tls = authority.write(directory.resolve("a"), authority.issue(Order.of("a")));
    PluginOptions plugins =
        PluginOptions.DEFAULT
            .withServices(List.of("log"))
            .withConfig(
                ConfigFactory.parseString("cusinart.log-service { port = 0, shards = 1 }")
                    .withFallback(ConfigFactory.load()));
    NodeSettings settings = NodeSettings.defaults().withName("a").withPort(0).withTls("" + tls);
    try (var node = Cusinart.start(settings, Extensions.NONE.withPlugins(plugins));
        var client = observer(directory.resolve("eve"))) {
      String url =
          "https://127.0.0.1:" + requireNonNull(node.serviceAddresses().get("log")).getPort();

      for (String path : List.of("/servers", "/logs")) {
        var request = HttpRequest.newBuilder(URI.create(url + path)).build();
        assertThat(client.send(request, BodyHandlers.ofString()).body()).contains("role submit");
      }
      for (String method : List.of("/log.v1.Log/GetServers", "/grpc.health.v1.Health/Check")) {
        var call =
            HttpRequest.newBuilder(URI.create(url + method))
                .header("Content-Type", "application/grpc")
                .POST(BodyPublishers.ofByteArray(new byte[5]))
                .build();
        assertThat(client.send(call, BodyHandlers.discarding()).headers().firstValue("grpc-status"))
            .contains("7");
      }
    }
  }
}
