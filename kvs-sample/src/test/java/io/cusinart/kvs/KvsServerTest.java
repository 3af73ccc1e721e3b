package io.cusinart.kvs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.resp.RawClient;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.InProcessShards;
import io.cusinart.process.FreePorts;
import io.cusinart.testkit.certificates.NodeCertificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
@Tag("client")
final class KvsServerTest {

  private static final KvsSettings SETTINGS = KvsSettings.defaults().withPort(0);

  private static KvsServer start(Cusinart node, KvsSettings settings) {
    return KvsServer.start(node.services(), new InProcessShards(3), settings);
  }

  @Test
  void redisClientsAndJavaProgramsSeeTheSameKeysUntilTheNodeIsClosed() throws IOException {
    KvsServer server;
    RawClient redis;
    try (LocalCluster cluster = Cusinart.local(1)) {
      server = start(cluster.nodes().getFirst(), SETTINGS);
      redis = new RawClient(server.address().getPort());
      assertThat(redis.call("SET", "greeting", "hello")).isEqualTo("+OK|");
      assertThat(server.client().asMap()).containsEntry("greeting", "hello");
    }

    assertThatThrownBy(() -> redis.call("PING")).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> new RawClient(server.address().getPort()))
        .isInstanceOf(IOException.class);
    redis.close();
  }

  @Test
  void addressThatOtherMachinesCanReachNeedsTls() {
    var open = new KvsSettings.Access("0.0.0.0", 0, false, "");
    var encrypted = new KvsSettings.Access("127.0.0.1", 0, true, "");

    try (LocalCluster cluster = Cusinart.local(1)) {
      Cusinart node = cluster.nodes().getFirst();

      assertThatThrownBy(() -> start(node, SETTINGS.withAccess(open)))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("[0.0.0.0], which other machines can reach");
      assertThatThrownBy(() -> start(node, SETTINGS.withAccess(encrypted)))
          .hasMessageContaining("cusinart.kvs.tls needs a certificate");
    }
  }

  @Test
  void certificateOrPasswordOpensAnEncryptedPort(@TempDir Path directory)
      throws IOException, InterruptedException {
    assumeTrue(Files.exists(Path.of("/usr/bin/redis-cli")), "needs Debian's package redis-tools");
    var certificates = new NodeCertificates(directory);
    certificates.issue("node-1", "127.0.0.1");
    certificates.issue("client", "127.0.0.1");
    NodeSettings node =
        NodeSettings.defaults().withName("node-1").withPort(0).withTls(directory.toString());
    var access = new KvsSettings.Access("127.0.0.1", 0, true, "secret");

    try (Cusinart cusinart = Cusinart.start(node);
        KvsServer server = start(cusinart, SETTINGS.withAccess(access))) {
      server.client().put(Bytes.of("a"), Bytes.of("1")).toCompletableFuture().join();
      Path client = directory.resolve("client");
      String port = "" + server.address().getPort();
      String authority = client.resolve("authority.pem").toString();

      assertThat(redisCli("-p", port, "--tls", "--cacert", authority, "get", "a"))
          .contains("NOAUTH");
      assertThat(
              redisCli(
                  "-p",
                  port,
                  "--tls",
                  "--cacert",
                  authority,
                  "-a",
                  "secret",
                  "--no-auth-warning",
                  "get",
                  "a"))
          .isEqualTo("1");
      assertThat(
              redisCli(
                  "-p",
                  port,
                  "--tls",
                  "--cacert",
                  authority,
                  "--cert",
                  client.resolve("certificate.pem").toString(),
                  "--key",
                  client.resolve("key.pem").toString(),
                  "get",
                  "a"))
          .isEqualTo("1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void javaClientWithACertificateWritesToAnEncryptedStore(boolean member, @TempDir Path directory) {
    var certificates = new NodeCertificates(directory);
    certificates.issue("node-1", "127.0.0.1");
    certificates.issue("client", "127.0.0.1");
    NodeSettings plain = NodeSettings.defaults().withPort(0);

    try (Cusinart node = Cusinart.start(plain.withName("node-1").withTls(directory.toString()));
        KvsServer server = KvsServer.start(node.services(), SETTINGS)) {
      // A client with a fixed port joins as a member.
      NodeSettings outside =
          plain
              .withName("client")
              .withPort(member ? FreePorts.pick(1).getFirst() : 0)
              .withSeeds(List.of(node.self().address()));
      try (KvsClient client = KvsClient.connect(outside.withTls(directory.toString()))) {
        client.asMap().put("greeting", "hello");
      }

      assertThat(server.client().asMap()).containsEntry("greeting", "hello");
    }
  }

  @Test
  void healthCheckWarnsBeforeAShardIsFull() {
    var settings =
        SETTINGS
            .withPlacement(new KvsSettings.Placement(2, 1))
            .withLimits(new KvsSettings.Limits(100, 1 << 20, 2 << 20));
    try (LocalCluster cluster = Cusinart.local(1);
        KvsServer server = KvsServer.start(cluster.nodes().getFirst().services(), settings);
        var operator =
            OperatorClient.of(
                cluster.nodes().getFirst().self().address(), NodeSettings.defaults())) {
      server.client().asMap().put("key", "x".repeat(900_000));

      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(operator.status().toString())
                  .contains("uses 85 % of its share of 1048576 bytes"));
    }
  }

  private static String redisCli(String... arguments) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of("/usr/bin/redis-cli"));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(process.waitFor()).isNotNegative();
    return output;
  }
}
