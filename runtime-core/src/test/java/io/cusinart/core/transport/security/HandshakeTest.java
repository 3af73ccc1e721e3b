package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.transport.security.TestAuthority.Order;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes between the engines of two identities, without sockets. */
final class HandshakeTest {

  private final TestAuthority authority = TestAuthority.create("ours");
  @TempDir private Path directory;
  private TlsIdentity a;
  private TlsIdentity b;

  @BeforeEach
  void loadIdentities() {
    a = identity("a");
    b = identity("b");
  }

  private TlsIdentity identity(String name) {
    return TlsIdentity.load(authority.node(directory, name), InstantSource.system());
  }

  private static TlsIdentity load(Path files) {
    return TlsIdentity.load(files, InstantSource.system());
  }

  /**
   * Exchanges the bytes of both engines until the handshake is complete; throws what an engine
   * throws.
   */
  private static void completeHandshake(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
    ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
    client.beginHandshake();
    server.beginHandshake();
    for (int turn = 0; turn < 20; turn++) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
    }
    assertThat(client.getHandshakeStatus()).isEqualTo(HandshakeStatus.NOT_HANDSHAKING);
    assertThat(server.getHandshakeStatus()).isEqualTo(HandshakeStatus.NOT_HANDSHAKING);
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    ByteBuffer application = ByteBuffer.allocate(1 << 16);
    in.flip();
    SSLEngineResult result = engine.unwrap(in, application);
    in.compact();
    for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
      task.run();
    }
    if (result.getHandshakeStatus() != HandshakeStatus.NEED_UNWRAP || out.position() == 0) {
      engine.wrap(ByteBuffer.allocate(0), out);
    }
  }

  private static SSLSession sessionBetween(TlsIdentity from, TlsIdentity to) throws SSLException {
    SSLEngine client = from.clientEngine("localhost", 1);
    completeHandshake(client, to.serverEngine());
    return client.getSession();
  }

  @Test
  void bothSidesOfAHandshakeKnowTheOthersName() throws SSLException {
    SSLEngine client = a.clientEngine("localhost", 1);
    SSLEngine server = b.serverEngine();
    completeHandshake(client, server);

    assertThat(PeerIdentity.of(client.getSession()).name()).hasToString("b");
    assertThat(PeerIdentity.of(server.getSession()).name()).hasToString("a");
    assertThat(client.getSession().getProtocol()).isEqualTo("TLSv1.3");
  }

  /**
   * Turns red when TlsIdentity restricts neither versions nor cipher suites: TLS 1.2 would be
   * accepted.
   */
  @Test
  void handshakeWithTls12Fails() {
    SSLEngine client = a.clientEngine("localhost", 1);
    client.setEnabledProtocols(new String[] {"TLSv1.2"});
    client.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"});

    assertThatThrownBy(() -> completeHandshake(client, b.serverEngine()))
        .isInstanceOf(SSLException.class);
  }

  /** Turns red when ReloadingTrustManager trusts every certificate. */
  @Test
  void peerOfAnotherAuthorityIsRejected() {
    TestAuthority theirs = TestAuthority.create("theirs");
    TlsIdentity stranger = load(theirs.node(directory.resolve("theirs"), "b"));

    assertThatThrownBy(() -> sessionBetween(a, stranger))
        .hasMessageContaining("was not issued by this cluster's authority");
  }

  /** Turns red when ReloadingKeyManager.replaceIdentity does nothing. */
  @Test
  void replacedCertificateIsPresentedToTheNextConnection() throws SSLException {
    SSLSession before = sessionBetween(a, b);
    var next = authority.issue(Order.of("b"));
    authority.write(directory.resolve("b"), next);
    b.refresh();

    assertThat(before.getPeerCertificates()[0]).isNotEqualTo(next.certificate());
    assertThat(sessionBetween(a, b).getPeerCertificates()[0]).isEqualTo(next.certificate());
  }

  @Test
  void replacedAuthorityAppliesToTheNextConnection() throws SSLException {
    sessionBetween(a, b);
    TestAuthority newer = TestAuthority.create("newer");
    newer.node(directory, "b");
    assertThat(b.refresh()).isTrue();

    assertThatThrownBy(() -> sessionBetween(a, b))
        .hasMessageContaining("was not issued by this cluster's authority");
  }
}
