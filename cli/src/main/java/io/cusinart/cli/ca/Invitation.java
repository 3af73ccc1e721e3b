package io.cusinart.cli.ca;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.ca.AuthorityDirectory.TextFile;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that a machine or a user needs to join a cluster, including a private key. Immutable.
 *
 * @param name the name in the certificate
 * @param nodes the workers to connect to; at least one
 * @param worker the settings of the invited worker; null if a user is invited
 * @param certificate in PEM format, like the key and the authority's certificate
 */
record Invitation(
    String name,
    List<ClusterProfile.Node> nodes,
    @Nullable Worker worker,
    String certificate,
    String key,
    String authority) {

  /**
   * The settings of an invited worker.
   *
   * @param settings the text of the {@code cluster.toml} that the workers share
   */
  record Worker(String cluster, String host, String settings) {
    Worker {
      requireNonNull(cluster, "cluster");
      requireNonNull(host, "host");
      requireNonNull(settings, "settings");
    }
  }

  Invitation {
    name = new NodeId(name).value();
    nodes = List.copyOf(nodes);
    requireNonNull(key, "key");
    requireNonNull(authority, "authority");
    var _ = parse(certificate);
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("it names no node");
    }
  }

  private static X509Certificate parse(String pem) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(pem.getBytes(US_ASCII)));
    } catch (CertificateException broken) {
      throw new IllegalArgumentException("its certificate is invalid", broken);
    }
  }

  /** Returns the start of the certificate's validity. */
  Instant validFrom() {
    return parse(certificate).getNotBefore().toInstant();
  }

  /** Returns the end of the certificate's validity. */
  Instant validUntil() {
    return parse(certificate).getNotAfter().toInstant();
  }

  /**
   * Checks that the certificate can be used now.
   *
   * @throws RuntimeFailure.Invalid if not
   */
  void requireValid(Path file, Instant now) {
    if (now.isAfter(validUntil())) {
      throw new RuntimeFailure.Invalid(
          "the invitation %s expired at %s; ask for a new one (`cusinart invite %s --force`)"
              .formatted(file, validUntil(), name));
    }
    if (now.isBefore(validFrom())) {
      throw new RuntimeFailure.Invalid(
          "the invitation %s is not valid before %s, but it is %s here; set the clock"
              .formatted(file, validFrom(), now));
    }
  }

  /** Tests if a folder holds the certificate of the authority that has issued this invitation. */
  boolean isTrustedIn(Path folder) {
    String trusted = AuthorityDirectory.read(folder.resolve(TlsIdentity.AUTHORITY_FILE));
    return trusted.replaceAll("\\s", "").contains(authority.replaceAll("\\s", ""));
  }

  /** Returns the files of the identity in a folder, with the certificate last. */
  List<TextFile> filesIn(Path folder) {
    return List.of(
        TextFile.secret(folder.resolve(TlsIdentity.AUTHORITY_FILE), authority),
        TextFile.secret(folder.resolve(TlsIdentity.KEY_FILE), key),
        TextFile.secret(folder.resolve(TlsIdentity.CERTIFICATE_FILE), certificate));
  }

  /** Omits the key and the settings, which may contain passwords. */
  @Override
  public String toString() {
    return "Invitation[" + name + "]";
  }
}
