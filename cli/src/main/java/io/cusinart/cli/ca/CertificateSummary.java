package io.cusinart.cli.ca;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** A summary of a certificate file for people and programs. Immutable. */
record CertificateSummary(
    String file,
    String name,
    List<String> roles,
    List<String> hosts,
    Instant from,
    Instant until,
    String fingerprint) {

  /**
   * Reads the first certificate in a file.
   *
   * @throws RuntimeFailure.Invalid if there is none
   */
  static CertificateSummary of(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      var certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      return of(file, certificate);
    } catch (GeneralSecurityException | IOException broken) {
      throw new RuntimeFailure.Invalid(
          "%s is not a PEM certificate: %s".formatted(file, broken.getMessage()));
    }
  }

  private static CertificateSummary of(Path file, X509Certificate certificate)
      throws GeneralSecurityException {
    boolean authority = certificate.getBasicConstraints() >= 0;
    String subject = certificate.getSubjectX500Principal().getName();
    List<String> roles = List.of(authority ? "authority" : "none");
    List<String> hosts = List.of();
    String name = subject;
    try {
      PeerIdentity owner = PeerIdentity.of(certificate);
      name = owner.name().value();
      roles = owner.roles().stream().sorted().map(Role::word).toList();
      hosts = owner.hosts().stream().sorted().toList();
    } catch (IllegalArgumentException _) {
      // The certificate of an authority, or of another issuer, has only a subject.
    }
    return new CertificateSummary(
        file.toString(),
        name,
        roles,
        hosts,
        certificate.getNotBefore().toInstant(),
        certificate.getNotAfter().toInstant(),
        HexFormat.ofDelimiter(":")
            .withUpperCase()
            .formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded())));
  }

  List<String> lines(Instant now) {
    return List.of(
        file,
        "  name         " + name,
        "  roles        " + String.join(", ", roles),
        "  hosts        " + (hosts.isEmpty() ? "none" : String.join(", ", hosts)),
        "  valid        %s to %s (%s)".formatted(from, until, remaining(now)),
        "  fingerprint  SHA-256 " + fingerprint);
  }

  private String remaining(Instant now) {
    return now.isAfter(until)
        ? "expired"
        : String.format(Locale.ROOT, "%d days left", Duration.between(now, until).toDays());
  }
}
