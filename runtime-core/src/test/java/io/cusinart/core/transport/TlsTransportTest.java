package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.MAGIC;
import static io.cusinart.core.transport.Peers.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.core.settings.PoolSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.transport.Peers.RecordingListener;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TestAuthority.Order;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Streams over TLS: which peers are accepted or rejected, and that the node stays usable. */
@Timeout(60)
@ExtendWith(NoLeaks.class)
@Tag("slow")
final class TlsTransportTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(9);

  private final TestAuthority authority = TestAuthority.create("ours");
  private final List<StreamManager> started = new CopyOnWriteArrayList<>();
  private final AtomicInteger offered = new AtomicInteger();
  private final List<Optional<PeerIdentity>> seen = new CopyOnWriteArrayList<>();
  @TempDir private Path directory;
  private TlsIdentity serverIdentity;
  private StreamManager server;

  @BeforeEach
  void listen() {
    serverIdentity = identity(authority.node(directory, "server"));
    server = start(serverIdentity);
    registerHandler();
  }

  private void registerHandler() {
    server.registerHandler(
        MAGIC,
        (stream, opening) -> {
          offered.incrementAndGet();
          seen.add(stream.peerIdentity());
          return Peers.channel(stream, new RecordingListener());
        });
  }

  @AfterEach
  void stop() {
    started.forEach(StreamManager::close);
  }

  private static TlsIdentity identity(Path files) {
    return TlsIdentity.load(files, InstantSource.system());
  }

  private StreamManager start(TlsIdentity identity) {
    var manager =
        StreamManager.start(Peers.settings(Peers.pool()), "127.0.0.1", 0, Optional.of(identity));
    started.add(manager);
    return manager;
  }

  private StreamManager client(String name) {
    return start(identity(authority.node(directory, name)));
  }

  private CompletionStage<CommunicationChannel<byte[], byte[]>> open(
      StreamManager from, String wanted) {
    return from.negotiate(
        server.address(),
        Optional.of(new NodeId(wanted)),
        MAGIC,
        new byte[0],
        stream -> Peers.channel(stream, new RecordingListener()));
  }

  private static void assertEchoes(CommunicationChannel<byte[], byte[]> channel) {
    byte[] large = new byte[3 * Peers.MIB];
    large[large.length - 1] = 7;
    assertThat(resultOf(channel.request(new byte[] {9}, TIMEOUT))).containsExactly(9);
    assertThat(resultOf(channel.request(large, TIMEOUT))).isEqualTo(large);
  }

  private void assertNodeWorks() {
    var friend = client("friend");
    assertEchoes(resultOf(open(friend, "server")));
    friend.close();
    await().until(() -> server.connectionCount() == 0);
  }

  @Test
  void nodesOfOneAuthorityConnectAndKnowEachOthersNames() {
    assertEchoes(resultOf(open(client("client"), "server")));

    assertThat(seen).hasSize(1);
    assertThat(seen.getFirst().orElseThrow().name()).isEqualTo(new NodeId("client"));
  }

  /** Turns red (the stream is opened) when StreamManager does not call Connection.closeIfNot. */
  @Test
  void nodeWithAnotherNameThanExpectedReceivesNoStream() {
    var client = client("client");

    assertThatThrownBy(() -> resultOf(open(client, "another")))
        .isInstanceOfSatisfying(
            NegotiationFailure.class,
            failure -> assertThat(failure.kind()).isEqualTo(NegotiationFailure.Kind.WRONG_PEER))
        .hasMessageContaining("expected node another but server answered");

    assertThat(offered).hasValue(0);
    assertEchoes(resultOf(open(client, "server")));
  }

  private void assertServerRejected(String... why) {
    var client = client("client");
    assertThatThrownBy(() -> resultOf(open(client, "server")))
        .isInstanceOf(NegotiationFailure.class)
        .hasMessageContainingAll(why);
  }

  @Test
  void serverOfAnotherAuthorityIsRejected() {
    server = start(identity(TestAuthority.create("theirs").node(directory.resolve("t"), "server")));
    assertServerRejected("[OU=node,CN=server] was not issued by this cluster's authority");
  }

  @Test
  void serverWithoutTlsIsRejected() {
    server = Peers.start(Peers.pool());
    started.add(server);
    assertServerRejected("no connection to", "is cusinart.tls.enabled the same there?");
  }

  /** Turns red (the stream is opened) when the pipeline has no SslHandler. */
  @Test
  void peerWithoutTlsIsRejected() throws IOException {
    try (var raw = new Peers.RawPeer(new Socket(server.address().getAddress(), port()))) {
      raw.write(ByteBuffer.allocate(4).putInt(FrameDecoder.PREFACE).array());
      raw.write(Peers.frame(FrameKind.OPEN, (byte) MAGIC));
      raw.expectEnd();
    }
    try (var raw = new Peers.RawPeer(new Socket(server.address().getAddress(), port()))) {
      raw.write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      raw.expectEnd();
    }
    var plain = Peers.start(Peers.pool());
    started.add(plain);
    assertThatThrownBy(() -> resultOf(open(plain, "server")))
        .isInstanceOf(NegotiationFailure.class);

    assertThat(offered).hasValue(0);
    assertNodeWorks();
  }

  private int port() {
    return server.address().getPort();
  }

  /** Turns red (a stream is opened) when TlsIdentity does not require a certificate of clients. */
  @Test
  void peerWithoutACertificateIsRejected() throws Exception {
    assertClientRejected(null, "TLSv1.3");
  }

  /** Turns red (a stream is opened) when ReloadingTrustManager does not verify the issuer. */
  @Test
  void peerOfAnotherAuthorityIsRejected() throws Exception {
    assertClientRejected(TestAuthority.create("ours").issue(Order.of("client")), "TLSv1.3");
  }

  /** Turns red (a stream is opened) when ReloadingTrustManager does not verify the issuer. */
  @Test
  void peerWithAnExpiredCertificateIsRejected() throws Exception {
    assertClientRejected(authority.issue(Order.of("client").expired()), "TLSv1.3");
  }

  /** Turns red (a stream is opened) when ReloadingTrustManager does not read the subject. */
  @Test
  void peerWithoutARoleIsRejected() throws Exception {
    assertClientRejected(
        authority.issue(
            new Order(
                "CN=client", List.of("127.0.0.1"), Order.of("a").from(), Order.of("a").until())),
        "TLSv1.3");
  }

  /**
   * Turns red (a stream is opened) when TlsIdentity restricts neither versions nor cipher suites.
   */
  @Test
  void peerWithTls12IsRejected() throws Exception {
    assertClientRejected(authority.issue(Order.of("client")), "TLSv1.2");
  }

  /** Shows that the peer in these tests is accepted if its certificate is valid. */
  @Test
  void handWrittenPeerWithACertificateIsAccepted() throws Exception {
    try (SSLSocket socket = connected(authority.issue(Order.of("client")), "TLSv1.3")) {
      assertThat(opensStream(socket)).isTrue();
    }
  }

  private void assertClientRejected(TestAuthority.@Nullable Issued shown, String version)
      throws Exception {
    boolean opened;
    try (SSLSocket socket = connected(shown, version)) {
      opened = opensStream(socket);
    } catch (IOException refused) {
      opened = false;
    }

    assertThat(opened).isFalse();
    assertThat(offered).hasValue(0);
    assertNodeWorks();
  }

  /** Requests a stream and returns whether the first frame received accepts it. */
  private static boolean opensStream(SSLSocket socket) throws IOException {
    socket.getOutputStream().write(ByteBuffer.allocate(4).putInt(FrameDecoder.PREFACE).array());
    socket.getOutputStream().write(Peers.frame(FrameKind.OPEN, (byte) MAGIC));
    byte[] answer = socket.getInputStream().readNBytes(5);
    return answer.length == 5 && answer[4] == FrameKind.ACCEPT.number;
  }

  private SSLSocket connected(TestAuthority.@Nullable Issued shown, String version)
      throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys(shown), new TrustManager[] {new TrustingManager()}, new SecureRandom());
    var socket =
        (SSLSocket) context.getSocketFactory().createSocket(server.address().getAddress(), port());
    socket.setSoTimeout(10_000);
    socket.setEnabledProtocols(new String[] {version});
    return socket;
  }

  private static KeyManager @Nullable [] keys(TestAuthority.@Nullable Issued shown)
      throws IOException, GeneralSecurityException {
    if (shown == null) {
      return null;
    }
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        "a", shown.key(), new char[] {'x'}, new X509Certificate[] {shown.certificate()});
    // The older algorithm presents its certificate whatever authorities the other side accepts.
    var factory = KeyManagerFactory.getInstance("SunX509");
    factory.init(store, new char[] {'x'});
    return new KeyManager[] {
      new FixedKeyManager((javax.net.ssl.X509ExtendedKeyManager) factory.getKeyManagers()[0])
    };
  }

  /**
   * A key manager that always presents its only certificate, whatever authorities the other side
   * accepts.
   */
  private static final class FixedKeyManager extends javax.net.ssl.X509ExtendedKeyManager {
    private final javax.net.ssl.X509ExtendedKeyManager keys;

    FixedKeyManager(javax.net.ssl.X509ExtendedKeyManager keys) {
      this.keys = keys;
    }

    @Override
    public String[] getClientAliases(String type, java.security.Principal @Nullable [] issuers) {
      return new String[] {"a"};
    }

    @Override
    public String chooseClientAlias(
        String[] types, java.security.Principal @Nullable [] issuers, @Nullable Socket socket) {
      return "a";
    }

    @Override
    public String[] getServerAliases(String type, java.security.Principal @Nullable [] issuers) {
      return new String[0];
    }

    @Override
    public String chooseServerAlias(
        String type, java.security.Principal @Nullable [] issuers, @Nullable Socket socket) {
      return "a";
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return keys.getCertificateChain(alias);
    }

    @Override
    public java.security.PrivateKey getPrivateKey(String alias) {
      return keys.getPrivateKey(alias);
    }
  }

  private static final class TrustingManager implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  /**
   * Turns red (the old certificate is presented) when ReloadingKeyManager.replaceIdentity does
   * nothing.
   */
  @Test
  void replacedCertificateIsPresentedToNewConnectionsAndOpenOnesContinue() throws Exception {
    var before = resultOf(open(client("early"), "server"));
    var next = authority.issue(Order.of("server"));
    authority.write(directory.resolve("server"), next);

    assertThat(serverIdentity.refresh()).isTrue();

    assertEchoes(before);
    try (SSLSocket late = connected(authority.issue(Order.of("late")), "TLSv1.3")) {
      assertThat(opensStream(late)).isTrue();
      assertThat(late.getSession().getPeerCertificates()[0]).isEqualTo(next.certificate());
    }
    assertEchoes(resultOf(open(client("later"), "server")));
  }

  /** Turns red (the connection is closed as idle) when keep-alives run during the handshake. */
  @Test
  void slowHandshakeIsEndedOnlyByItsOwnTimeout() throws IOException {
    Duration brief = Duration.ofMillis(50);
    var pool =
        new PoolSettings(
            2, TIMEOUT, 1, Duration.ofMillis(777), brief, brief, brief.multipliedBy(2));
    var client =
        StreamManager.start(Peers.settings(pool), "127.0.0.1", 0, Optional.of(serverIdentity));
    started.add(client);
    try (var silent = new ServerSocket(0, 1, server.address().getAddress())) {
      var opened =
          client.negotiate(
              (InetSocketAddress) silent.getLocalSocketAddress(),
              Optional.empty(),
              MAGIC,
              new byte[0],
              stream -> Peers.channel(stream, new RecordingListener()));

      assertThat(opened)
          .failsWithin(TIMEOUT)
          .withThrowableThat()
          .havingRootCause()
          .withMessageMatching(".* 777 ?ms.*");
    }
  }

  @Test
  void stalledHandshakeIsClosedAfterItsTimeout() throws IOException {
    server =
        StreamManager.start(
            Peers.settings(Peers.withNegotiateTimeout(Duration.ofMillis(300))),
            "127.0.0.1",
            0,
            Optional.of(serverIdentity));
    started.add(server);
    try (var silent = new Peers.RawPeer(new Socket(server.address().getAddress(), port()))) {
      silent.expectEnd();
    }
    await().until(() -> server.connectionCount() == 0);
  }

  /**
   * Turns red (all stay open) when InboundConnections does not limit pending handshakes, and (they
   * close only at their timeout) when Connection.abort waits for the TLS handshake.
   */
  @Test
  void oldestPendingHandshakesAreClosedWhenThereAreTooMany() throws IOException {
    // The timeouts are too long to matter, and one event loop accepts the connections in order.
    Duration timeout = Duration.ofMinutes(2);
    var pool = new PoolSettings(2, timeout, 1, timeout, timeout, timeout, timeout.multipliedBy(2));
    TransportSettings like = Peers.settings(pool);
    var settings = new TransportSettings(true, 0, 0, 1, 1_024, pool, like.channel());
    server = StreamManager.start(settings, "127.0.0.1", 0, Optional.of(serverIdentity));
    started.add(server);
    registerHandler();
    int beyond = 20;
    List<Peers.RawPeer> silent = new ArrayList<>();
    try {
      for (int i = 0; i < ConnectionLimits.MIN_PENDING_HANDSHAKES + beyond; i++) {
        silent.add(new Peers.RawPeer(new Socket(server.address().getAddress(), port())));
      }
      for (Peers.RawPeer oldest : silent.subList(0, beyond)) {
        oldest.expectEnd();
      }
      await().until(() -> server.connectionCount() == ConnectionLimits.MIN_PENDING_HANDSHAKES);
      assertEchoes(resultOf(open(client("client"), "server")));
    } finally {
      silent.forEach(Peers.RawPeer::close);
    }
  }
}
