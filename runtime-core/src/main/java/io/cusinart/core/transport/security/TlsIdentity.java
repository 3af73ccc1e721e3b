package io.cusinart.core.transport.security;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.text.ShellWords;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate, private key and trusted authority of a node, loaded from files and reloaded when
 * they change. Thread-safe.
 *
 * <p>All connections use TLS 1.3, and both sides present a certificate. Open connections are not
 * affected by a reload; new ones use the new certificate.
 */
public final class TlsIdentity {

  /** The name of the file with the certificate, followed by intermediate ones. */
  public static final String CERTIFICATE_FILE = "certificate.pem";

  /** The name of the file with the private key. */
  public static final String KEY_FILE = "key.pem";

  /**
   * The name of the file with the certificates of the trusted authority: usually one, but several
   * while one is being replaced by another.
   */
  public static final String AUTHORITY_FILE = "authority.pem";

  private static final Logger LOG = LoggerFactory.getLogger(TlsIdentity.class);

  private static final String[] PROTOCOLS = {"TLSv1.3"};
  private static final String[] CIPHER_SUITES = {
    "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"
  };

  /** Time before the end of the certificate at which reminders start. */
  private static final Duration REMINDER_PERIOD = Duration.ofDays(14);

  private final Path directory;
  private final InstantSource clock;
  private final ReloadingKeyManager keys;
  private final ReloadingTrustManager trust;
  private volatile LoadedIdentity current;
  private String lastFailure = "";
  private Instant nextReminder = Instant.MIN;
  private Optional<String> requiredHost = Optional.empty();

  private TlsIdentity(Path directory, InstantSource clock) {
    this.directory = directory;
    this.clock = clock;
    LoadedIdentity first = LoadedIdentity.of(PemFiles.read(directory), clock.instant());
    this.current = first;
    this.keys = new ReloadingKeyManager(first);
    this.trust = new ReloadingTrustManager(() -> current);
  }

  /**
   * Loads the identity from {@code certificate.pem}, {@code key.pem} and {@code authority.pem} in
   * this directory.
   *
   * @throws RuntimeFailure.Invalid if a file is missing, unreadable or malformed, or the
   *     certificate is not valid now
   */
  public static TlsIdentity load(Path directory, InstantSource clock) {
    return new TlsIdentity(directory, clock);
  }

  /**
   * Loads the identity of this node: from the subdirectory with its name, which {@code cusinart ca}
   * creates, or else from the directory itself.
   *
   * @throws RuntimeFailure.Invalid as for {@link #load}, and if the certificate is another node's
   */
  public static TlsIdentity of(NodeId node, Path directory, InstantSource clock) {
    TlsIdentity identity = load(directoryOf(node, directory), clock);
    if (!identity.self().mayBeNamed(node)) {
      throw identity.wrongName(node);
    }
    return identity;
  }

  /** Returns the subdirectory with the node's name if there is one, or else the directory. */
  static Path directoryOf(NodeId node, Path directory) {
    Path own = directory.resolve(node.value());
    return Files.isDirectory(own) ? own : directory;
  }

  /** Returns the failure for a node whose name the certificate does not allow. */
  RuntimeFailure.Invalid wrongName(NodeId node) {
    NodeId certified = self().name();
    String remedy =
        self().isOfReplicas()
            ? "use a name that begins with %s-, or remove the setting".formatted(certified)
            : "start it under that name, or `cusinart ca issue %s`".formatted(node);
    return new RuntimeFailure.Invalid(
        "cusinart.node.name is %s but %s is of %s; %s"
            .formatted(node, directory.resolve(CERTIFICATE_FILE), certified, remedy));
  }

  /** Returns the identity that this node presents to its peers. */
  public PeerIdentity self() {
    return current.self();
  }

  /** Returns the end of the certificate's validity. */
  public Instant expires() {
    return current.certificate().getNotAfter().toInstant();
  }

  /**
   * Reloads the files if they have changed. If the new ones are invalid, the current identity stays
   * in use and the reason is logged once. Blocks while it reads.
   *
   * @return whether a new identity is now in use
   */
  public synchronized boolean refresh() {
    remindOfExpiry();
    try {
      PemFiles files = PemFiles.read(directory);
      if (files.equals(current.files())) {
        lastFailure = "";
        return false;
      }
      LoadedIdentity next = LoadedIdentity.of(files, clock.instant());
      requireSameName(next);
      requiredHost.filter(self()::isAt).ifPresent(host -> requireHost(next.self(), host));
      keys.replaceIdentity(next);
      current = next;
      lastFailure = "";
      nextReminder = Instant.MIN;
      LOG.info(
          "Certificate of [{}] replaced; the new one is valid until [{}]",
          self().name(),
          expires());
      return true;
    } catch (RuntimeFailure.Invalid broken) {
      String failure = String.valueOf(broken.getMessage());
      if (!failure.equals(lastFailure)) {
        LOG.warn("The current certificate stays in use, valid until [{}]: {}", expires(), failure);
      }
      lastFailure = failure;
      return false;
    }
  }

  private void requireSameName(LoadedIdentity next) {
    if (!next.self().name().equals(self().name())) {
      throw new RuntimeFailure.Invalid(
          "%s is now the certificate of %s, but this node is %s; replace it by one of this node"
              .formatted(directory.resolve(CERTIFICATE_FILE), next.self().name(), self().name()));
    }
    if (self().isOfReplicas() && !next.self().isOfReplicas()) {
      throw new RuntimeFailure.Invalid(
          "%s no longer has the role replicas; replace it: `cusinart ca issue %s --force --replicas`"
              .formatted(directory.resolve(CERTIFICATE_FILE), self().name()));
    }
  }

  /**
   * Sets the node's host. A certificate that has it is not replaced by one that lacks it.
   *
   * @throws RuntimeFailure.Invalid if the current one lacks it
   */
  synchronized void requireHost(String host) {
    requiredHost = Optional.of(host);
    requireHost(self(), host);
  }

  private void requireHost(PeerIdentity owner, String host) {
    if (!owner.isAt(host)) {
      String options =
          Stream.concat(owner.hosts().stream().sorted(), Stream.of(host))
              .filter(each -> !each.equals("127.0.0.1") && !each.equals("localhost"))
              .map(each -> " --host " + ShellWords.quote(each.replaceAll("[\\[\\]]", "")))
              .collect(Collectors.joining());
      throw new RuntimeFailure.Invalid(
          "%s lacks the host %s, at which the other nodes connect to this one; replace it: `cusinart ca issue %s --force%s`"
              .formatted(PemFiles.find(directory, CERTIFICATE_FILE), host, owner.name(), options));
    }
  }

  /** Logs a reminder once a day when the certificate is about to expire, or has expired. */
  private void remindOfExpiry() {
    Instant now = clock.instant();
    Instant end = expires();
    if (now.isBefore(end.minus(REMINDER_PERIOD)) || now.isBefore(nextReminder)) {
      return;
    }
    nextReminder = now.plus(Duration.ofDays(1));
    if (now.isAfter(end)) {
      LOG.error(
          "The certificate of [{}] expired at [{}]: new connections fail; replace {}",
          self().name(),
          end,
          directory.resolve(CERTIFICATE_FILE));
    } else {
      LOG.warn(
          "The certificate of [{}] expires at [{}]; replace {} before",
          self().name(),
          end,
          directory.resolve(CERTIFICATE_FILE));
    }
  }

  /**
   * Returns a key manager that presents the current certificate, for code that creates its own
   * engines.
   */
  public X509ExtendedKeyManager keys() {
    return keys;
  }

  /** Returns a trust manager for the current authority, for code that creates its own engines. */
  public X509ExtendedTrustManager trust() {
    return trust;
  }

  /** Creates an engine for an inbound connection, whose peer must present a certificate. */
  public SSLEngine serverEngine() {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return restrict(engine);
  }

  /** Creates an engine for an outbound connection. The caller has to check the peer's identity. */
  public SSLEngine clientEngine(String host, int port) {
    SSLEngine engine = context().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    return restrict(engine);
  }

  private static SSLEngine restrict(SSLEngine engine) {
    engine.setEnabledProtocols(PROTOCOLS);
    engine.setEnabledCipherSuites(CIPHER_SUITES);
    return engine;
  }

  /**
   * Creates a context for a single connection, so that no session is resumed without the
   * certificates being checked.
   */
  SSLContext context() {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("this JDK has no TLS 1.3", impossible);
    }
  }
}
