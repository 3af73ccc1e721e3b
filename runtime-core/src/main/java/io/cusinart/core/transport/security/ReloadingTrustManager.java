package io.cusinart.core.transport.security;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts certificates that the current identity's authority has issued and that have a name and a
 * role. Explains in one line why others are rejected. Thread-safe.
 */
final class ReloadingTrustManager extends X509ExtendedTrustManager {

  /** A check that is performed by the current trust manager. */
  @FunctionalInterface
  private interface Check {
    void run(X509ExtendedTrustManager trust) throws CertificateException;
  }

  private final Supplier<LoadedIdentity> current;

  ReloadingTrustManager(Supplier<LoadedIdentity> current) {
    this.current = current;
  }

  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    try {
      check.run(current.get().trust());
    } catch (CertificateException refused) {
      throw new CertificateException(explain(chain, refused), refused);
    }
    try {
      PeerIdentity.of(chain[0]);
    } catch (IllegalArgumentException nameless) {
      throw new CertificateException(nameless.getMessage(), nameless);
    }
  }

  private static String explain(X509Certificate[] chain, CertificateException refused) {
    if (chain.length == 0) {
      return "the peer has not presented a certificate";
    }
    X509Certificate shown = chain[0];
    String subject = shown.getSubjectX500Principal().getName();
    Instant now = Instant.now();
    if (now.isAfter(shown.getNotAfter().toInstant())) {
      return "the certificate of [%s] expired at %s; replace it on its node"
          .formatted(subject, shown.getNotAfter().toInstant());
    }
    if (now.isBefore(shown.getNotBefore().toInstant())) {
      return "the certificate of [%s] is not valid before %s, but it is %s here; set the clocks"
          .formatted(subject, shown.getNotBefore().toInstant(), now);
    }
    return "the certificate of [%s] was not issued by this cluster's authority (%s)"
        .formatted(subject, refused.getMessage());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, trust -> trust.checkClientTrusted(chain, authType, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, trust -> trust.checkServerTrusted(chain, authType, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, trust -> trust.checkClientTrusted(chain, authType, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, trust -> trust.checkServerTrusted(chain, authType, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, trust -> trust.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, trust -> trust.checkServerTrusted(chain, authType));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return current.get().trust().getAcceptedIssuers();
  }
}
