package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TestAuthority.Order;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests real nodes with certificates, which encrypt both of their ports. */
@Tag("cluster")
@Timeout(120)
final class TlsClusterTest {

  private static final Options ON_SECOND_NODE = Options.DEFAULT.withTarget(Target.node("local-2"));

  private final TestAuthority authority = TestAuthority.create("ours");
  @TempDir private Path directory;

  private NodeSettings settings() {
    NodeSettings settings = NodeSettings.defaults().withTls(directory.toString());
    var kernel = settings.kernel();
    return settings.withKernel(
        kernel.withTls(kernel.tls().withReloadInterval(Duration.ofMillis(50))));
  }

  private LocalCluster cluster() {
    authority.node(directory, "local-1");
    authority.node(directory, "local-2");
    return LocalCluster.start(2, settings());
  }

  /** Returns the length of its input. */
  record Length() implements DistributedComputation<byte[], Integer> {
    @Override
    public Integer execute(byte[] input, TaskContext context) {
      return input.length;
    }

    @Override
    public ComputationCost estimateCost(byte[] input) {
      return ComputationCost.LIGHT;
    }
  }

  private static void assertCompletes(TaskHandle<Integer> handle, int length) throws Exception {
    assertThat(handle.outcome().toCompletableFuture().get(60, TimeUnit.SECONDS))
        .isInstanceOf(Outcome.Completed.class);
    assertThat(handle.join()).isEqualTo(length);
  }

  private static void runOnSecondNode(LocalCluster cluster, byte[] input) throws Exception {
    assertCompletes(cluster.engine().submit(new Length(), input, ON_SECOND_NODE), input.length);
  }

  @Test
  void tasksAndOperatorClientsUseEncryptedPorts() throws Exception {
    try (LocalCluster cluster = cluster()) {
      runOnSecondNode(cluster, new byte[1]);
      // Only a channel carries a message of this size.
      runOnSecondNode(cluster, new byte[4 << 20]);
      authority.node(directory, "tool");
      NodeSettings tool = settings().withTls(directory.resolve("tool").toString());
      String address = cluster.nodes().getFirst().self().address();
      try (var client = OperatorClient.of(address, tool)) {
        assertThat(client.status().nodes()).hasSize(2);
      }
      try (var plain = OperatorClient.of(address, NodeSettings.defaults())) {
        assertThatThrownBy(plain::status).isInstanceOf(RuntimeFailure.Unavailable.class);
      }
      runOnSecondNode(cluster, new byte[1]);
    }
  }

  @Test
  @Tag("long")
  void workerWithAnExpiredCertificateLeavesAndReturnsWithANewOne() {
    List.of("local-1", "local-2", "local-3").forEach(name -> authority.node(directory, name));
    try (LocalCluster cluster = LocalCluster.start(3, settings())) {
      var others = cluster.nodes().getFirst().services().membership();
      TlsIdentity identity = cluster.nodes().getLast().services().service(TlsIdentity.class);
      Instant original = identity.expires();

      await("a certificate that is loaded before it expires")
          .atMost(Duration.ofSeconds(30))
          .until(() -> {
            Order brief = Order.of("local-3").valid(Instant.EPOCH, Instant.now().plusSeconds(3));
            authority.write(directory.resolve("local-3"), authority.issue(brief));
            boolean _ = identity.refresh();
            return !identity.expires().equals(original);
          });
      await("its departure")
          .atMost(Duration.ofSeconds(45))
          .until(() -> others.now().others().size() == 1);

      authority.node(directory, "local-3");
      await("its return")
          .atMost(Duration.ofSeconds(45))
          .until(() -> others.now().trustedOthers().size() == 2);
    }
  }

  /** Fails if ReloadingTrust accepts every authority. */
  @Test
  void clientOfAnotherAuthorityIsRejected() {
    try (LocalCluster cluster = cluster()) {
      Path theirs = TestAuthority.create("theirs").node(directory.resolve("theirs"), "tool");
      String address = cluster.nodes().getFirst().self().address();
      try (var stranger = OperatorClient.of(address, settings().withTls(theirs.toString()))) {
        assertThatThrownBy(stranger::status).isInstanceOf(RuntimeFailure.Unavailable.class);
      }
    }
  }

  /** Fails if TlsIdentity.of does not compare the names. */
  @Test
  void nodeWhoseCertificateHasAnotherNameDoesNotStart() {
    authority.write(directory, authority.issue(Order.of("somebody")));

    assertThatThrownBy(() -> Cusinart.start(settings().withName("nobody")))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageStartingWith("cusinart.node.name is nobody but ")
        .hasMessageContaining("is of somebody; start it under that name, or");
  }

  /** Fails if NodeIdentity does not check the host. Only the rule runs; nothing is connected. */
  @Test
  void reachableHostNeedsTls() {
    for (String host : List.of("0.0.0.0", "::", "10.9.8.7")) {
      NodeSettings reachable = NodeSettings.defaults().withHost(host);
      assertThatThrownBy(() -> NodeIdentity.of(reachable))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessage(
              "cusinart.node.host is %s, which others can reach, and cusinart.tls.enabled is off; turn it on (`cusinart ca` makes the certificates), or use 127.0.0.1"
                  .formatted(reachable.host()));
    }
    HostPort remote = HostPort.of("192.0.2.1:1");
    assertThatThrownBy(() -> NodeIdentity.ofTool(NodeSettings.defaults(), remote))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageStartingWith("the host of 192.0.2.1:1 is 192.0.2.1, which others can reach");
  }

  /** Returns the certificate that a node presents at its main port. */
  private Certificate presentedCertificate(Cusinart node, TestAuthority.Issued own)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("a", own.key(), new char[] {'x'}, new Certificate[] {own.certificate()});
    store.setCertificateEntry("authority", authority.certificate());
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, new char[] {'x'});
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    String address = node.self().address();
    int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    try (var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.startHandshake();
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  /**
   * Fails if certificate files are not reloaded: the node then presents the old one until the
   * timeout.
   */
  @Test
  void certificateIsReplacedUnderLoadWithoutLosingTasks() throws Exception {
    try (LocalCluster cluster = cluster()) {
      var stop = new AtomicBoolean();
      List<TaskHandle<Integer>> all = new ArrayList<>();
      Thread load =
          Thread.ofPlatform()
              .start(() -> {
                while (!stop.get() && all.size() < 20_000) {
                  all.add(cluster.engine().submit(new Length(), new byte[100], ON_SECOND_NODE));
                  if (all.size() % 100 == 0) {
                    all.getLast().outcome().toCompletableFuture().join();
                  }
                }
              });
      Cusinart there = cluster.nodes().getLast();
      var visitor = authority.issue(Order.of("visitor"));
      for (int i = 0; i < 3; i++) {
        var next = authority.issue(Order.of("local-2"));
        authority.write(directory.resolve("local-2"), next);
        await("the new certificate at the node's port")
            .atMost(Duration.ofSeconds(20))
            .until(() -> presentedCertificate(there, visitor).equals(next.certificate()));
      }
      stop.set(true);
      load.join();

      assertThat(all).hasSizeGreaterThan(100);
      for (TaskHandle<Integer> each : all) {
        assertCompletes(each, 100);
      }
      assertThat(there.self().id()).isEqualTo(new NodeId("local-2"));
    }
  }
}
