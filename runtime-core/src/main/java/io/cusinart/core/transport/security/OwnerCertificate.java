package io.cusinart.core.transport.security;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.HostPort;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * The private certificate of the user, which takes the place of the check of accounts where the
 * kernel does not tell them. Stateless; methods block.
 *
 * <p>All nodes, commands and programs of the user share this one self-signed certificate, and trust
 * no other. It protects only the ports of the transport and of the actor system. The settings still
 * say that TLS is off, so nodes stay on the loopback address, and may have any name.
 */
public final class OwnerCertificate {

  private OwnerCertificate() {}

  /**
   * Returns the certificate if these accounts cannot be checked, and creates it on first use.
   *
   * @throws RuntimeFailure.Invalid if it cannot be created or read
   */
  public static Optional<TlsIdentity> inPlaceOf(AllowedAccounts accounts) {
    return accounts.cannotBeChecked()
        ? Optional.of(load(CertificateFolder.ofUser().findOrCreate()))
        : Optional.empty();
  }

  /**
   * Returns the certificate if the first of these nodes that replies uses it. The client's own
   * system does not tell, because a node may run in a container, or behind a tunnel. If none
   * replies, returns what a node would use here.
   */
  static Optional<TlsIdentity> forClientOf(List<HostPort> nodes, AllowedAccounts accounts) {
    Optional<TlsIdentity> own =
        CertificateFolder.ofUser().find().map(OwnerCertificate::load).or(() -> inPlaceOf(accounts));
    if (own.isEmpty()) {
      return own;
    }
    for (HostPort node : nodes) {
      try {
        var _ = NodeIdentity.certificateOfPeer(own.get(), node);
        return own;
      } catch (ConnectException | SocketTimeoutException _) {
        // The next node may tell.
      } catch (IOException _) {
        return Optional.empty();
      }
    }
    return own.filter(_ -> accounts.cannotBeChecked());
  }

  /** Acts like {@link #forClientOf}, but costs nothing if no node has created the certificate. */
  static Optional<TlsIdentity> forToolOf(HostPort node) {
    return CertificateFolder.ofUser()
        .find()
        .flatMap(_ -> forClientOf(List.of(node), AllowedAccounts.own()));
  }

  private static TlsIdentity load(Path folder) {
    try {
      return TlsIdentity.load(folder, InstantSource.system());
    } catch (RuntimeFailure.Invalid damaged) {
      throw new RuntimeFailure.Invalid(
          "your certificate cannot be used: %s; delete %s, and restart your nodes"
              .formatted(String.valueOf(damaged.getMessage()).split(";", 2)[0], folder));
    }
  }
}
