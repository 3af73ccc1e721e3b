package io.cusinart.core.transport.artery;

import com.typesafe.config.Config;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import scala.Option;

/**
 * Provides the TLS engines for the actor system's connections, with the node's identity.
 * Thread-safe.
 *
 * <p>The opening side knows only the peer's host, so the peer's certificate must be valid for that
 * host. The accepting side checks that the peer has a certificate of this cluster.
 */
public final class ArteryTls implements SSLEngineProvider {

  private final TlsIdentity identity;
  private final AuditLog audit;
  private final ArteryHandshakeLimiter handshakes;

  private ArteryTls(TlsIdentity identity, AuditLog audit, ArteryHandshakeLimiter handshakes) {
    this.identity = identity;
    this.audit = audit;
    this.handshakes = handshakes;
  }

  /** Returns the setup for an actor system with this configuration. */
  public static ActorSystemSetup setup(
      Optional<TlsIdentity> identity, AuditLog audit, Config config) {
    var bootstrap = BootstrapSetup.create(config).withClassloader(PekkoManifests.create());
    return identity
        .map(own ->
            SSLEngineProviderSetup.create(
                system -> new ArteryTls(own, audit, new ArteryHandshakeLimiter(system))))
        .map(tls -> ActorSystemSetup.create(bootstrap, tls))
        .orElseGet(() -> ActorSystemSetup.create(bootstrap));
  }

  /** Returns the name of the Artery transport to configure. */
  public static String transport(Optional<TlsIdentity> identity) {
    return identity.isPresent() ? "tls-tcp" : "tcp";
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return handshakes.onAccepted(identity.serverEngine());
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return identity.clientEngine(hostname, port);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    try {
      PeerIdentity peer = PeerIdentity.of(session);
      return peer.isAt(hostname)
          ? requireNode(peer, hostname)
          : reject(
              peer.described() + " at " + hostname,
              "the certificate of %s is not for host %s but for %s; issue it with --host %s"
                  .formatted(peer.name(), hostname, peer.hosts(), ShellWords.quote(hostname)));
    } catch (IllegalArgumentException nameless) {
      return reject("an unnamed peer at " + hostname, String.valueOf(nameless.getMessage()));
    }
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    try {
      return requireNode(PeerIdentity.of(session), hostname);
    } catch (IllegalArgumentException nameless) {
      return reject("an unnamed peer at " + hostname, String.valueOf(nameless.getMessage()));
    }
  }

  /**
   * Rejects peers that are not nodes, since messages on these connections can reach every actor.
   */
  private Option<Throwable> requireNode(PeerIdentity peer, String hostname) {
    return peer.may(Role.NODE)
        ? Option.empty()
        : reject(
            peer.described() + " at " + hostname,
            "it takes the role %s to be a member".formatted(Role.NODE.word()));
  }

  private Option<Throwable> reject(String who, String why) {
    audit.refused(who, "a connection of actors", why);
    return Option.apply(new SSLException(why));
  }
}
