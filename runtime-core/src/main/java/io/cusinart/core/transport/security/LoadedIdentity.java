package io.cusinart.core.transport.security;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.text.ShellWords;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** An identity parsed from its files, whose contents have been checked to match. Immutable. */
final class LoadedIdentity {

  private final PemFiles files;
  private final PeerIdentity self;
  private final CertifiedKey own;
  private final X509ExtendedTrustManager trust;

  private LoadedIdentity(PemFiles files, Instant now) {
    this.files = files;
    Path chainFile = PemFiles.find(files.directory(), TlsIdentity.CERTIFICATE_FILE);
    Path authorityFile = PemFiles.find(files.directory(), TlsIdentity.AUTHORITY_FILE);
    this.own = own(certificates(chainFile, files.chain()), chainFile);
    this.self = identityIn(chainFile);
    requireValidAt(chainFile, now);
    this.trust = trustManagerOf(certificates(authorityFile, files.authority()));
    requireIssuedBy(chainFile, authorityFile);
  }

  /**
   * Parses the files.
   *
   * @throws RuntimeFailure.Invalid if a file is malformed, or the files do not match
   */
  static LoadedIdentity of(PemFiles files, Instant now) {
    return new LoadedIdentity(files, now);
  }

  private static RuntimeFailure.Invalid invalid(Path file, String what) {
    return new RuntimeFailure.Invalid("%s %s".formatted(file, what));
  }

  private static List<X509Certificate> certificates(Path file, String text) {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      var found = new ArrayList<X509Certificate>();
      for (PemBlock block : PemBlock.read(text)) {
        if (block.isCertificate()) {
          found.add(certificate(factory, block.bytes()));
        }
      }
      if (found.isEmpty()) {
        // Some programs export the certificate in binary form (DER).
        found.add(certificate(factory, text.getBytes(StandardCharsets.ISO_8859_1)));
      }
      return found;
    } catch (CertificateException | IllegalArgumentException broken) {
      throw invalid(
          file,
          "has no certificate in PEM format (%s); `cusinart ca issue` makes it"
              .formatted(broken.getMessage()));
    }
  }

  private static X509Certificate certificate(CertificateFactory factory, byte[] bytes)
      throws CertificateException {
    return (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(bytes));
  }

  private CertifiedKey own(List<X509Certificate> certificates, Path chainFile) {
    Path file = PemFiles.find(files.directory(), TlsIdentity.KEY_FILE);
    List<PemBlock> keys = PemBlock.read(files.key()).stream().filter(PemBlock::isKey).toList();
    if (keys.isEmpty() || keys.stream().allMatch(PemBlock::isEncrypted)) {
      throw invalid(
          file,
          "has no private key in PEM format that is readable without a password; `openssl pkcs8 -topk8 -nocrypt -in %s -out plain.pem` makes one to put in its place, `cusinart ca issue` a new one"
              .formatted(ShellWords.quote(file)));
    }
    return CertifiedKey.find(keys, certificates)
        .orElseThrow(() ->
            invalid(
                file,
                "does not match %s; replace both files by those of one `cusinart ca issue`"
                    .formatted(chainFile)));
  }

  private PeerIdentity identityIn(Path chainFile) {
    try {
      return PeerIdentity.of(certificate());
    } catch (IllegalArgumentException nameless) {
      throw invalid(chainFile, "names no node: " + nameless.getMessage());
    }
  }

  private void requireValidAt(Path chainFile, Instant now) {
    X509Certificate shown = certificate();
    if (now.isAfter(shown.getNotAfter().toInstant())) {
      throw invalid(
          chainFile,
          "expired at %s; replace it: `cusinart ca issue %s --force`"
              .formatted(shown.getNotAfter().toInstant(), self.name()));
    }
    if (now.isBefore(shown.getNotBefore().toInstant())) {
      throw invalid(
          chainFile,
          "is not valid before %s, but it is %s here; set the clock"
              .formatted(shown.getNotBefore().toInstant(), now));
    }
  }

  private static X509ExtendedTrustManager trustManagerOf(List<X509Certificate> authorities) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (int i = 0; i < authorities.size(); i++) {
        store.setCertificateEntry("authority-" + i, authorities.get(i));
      }
      var factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return Arrays.stream(factory.getTrustManagers())
          .filter(X509ExtendedTrustManager.class::isInstance)
          .map(X509ExtendedTrustManager.class::cast)
          .findFirst()
          .orElseThrow();
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException("this JDK cannot check certificates", impossible);
    }
  }

  private void requireIssuedBy(Path chainFile, Path authorityFile) {
    try {
      trust.checkClientTrusted(chain(), certificate().getPublicKey().getAlgorithm());
    } catch (CertificateException notOurs) {
      throw invalid(
          chainFile,
          "was not issued by the authority of %s; take both from one `cusinart ca` (%s)"
              .formatted(authorityFile, notOurs.getMessage()));
    }
  }

  PemFiles files() {
    return files;
  }

  PeerIdentity self() {
    return self;
  }

  X509Certificate certificate() {
    return own.chain().getFirst();
  }

  X509Certificate[] chain() {
    return own.chain().toArray(X509Certificate[]::new);
  }

  PrivateKey key() {
    return own.key();
  }

  X509ExtendedTrustManager trust() {
    return trust;
  }
}
