package io.cusinart.cli.ca;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The authority in the profile of {@code up --hosts}, which renews certificates before they expire.
 * Not thread-safe.
 */
public final class ClusterAuthority {

  private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3_653);
  private static final Duration VALIDITY = Duration.ofDays(365);
  private static final Duration RENEWAL_PERIOD = Duration.ofDays(30);

  private final Path directory;

  /** Selects the authority of the profile in this directory. It need not exist yet. */
  public ClusterAuthority(Path profile) {
    this.directory = profile.resolve(CertificateOptions.IN_PROFILE);
  }

  /** Returns the file with the authority's certificate. */
  public Path certificateFile() {
    return directory.resolve(TlsIdentity.AUTHORITY_FILE);
  }

  /**
   * Issues a certificate, unless the present one has these roles and hosts and is valid for 30 more
   * days. It keeps earlier roles and hosts. The first call creates the authority.
   *
   * @return the directory of the certificate
   */
  public Path certify(NodeId name, Set<Role> roles, List<String> hosts, Instant now) {
    AuthorityDirectory authority =
        Files.exists(certificateFile())
            ? AuthorityDirectory.open(directory)
            : AuthorityDirectory.create(directory, "cusinart", AUTHORITY_VALIDITY, now, true);
    Path folder = directory.resolve(name.value());
    Optional<TlsIdentity> present = load(folder, now);
    if (present.isPresent()
        && roles.stream().allMatch(present.get().self()::may)
        && hosts.stream().allMatch(present.get().self()::isAt)
        && present.get().expires().isAfter(now.plus(RENEWAL_PERIOD))) {
      return folder;
    }
    var allRoles = new HashSet<>(roles);
    var allHosts = new ArrayList<>(hosts);
    summaryOf(folder)
        .ifPresent(former -> {
          former.roles().forEach(word -> Role.of(word).ifPresent(allRoles::add));
          allHosts.addAll(former.hosts());
        });
    Duration left = Duration.between(now, authority.certificate().getNotAfter().toInstant());
    Duration validity = left.isPositive() && left.compareTo(VALIDITY) < 0 ? left : VALIDITY;
    return authority.issue(CertificateRequest.of(name, allRoles, allHosts, validity), now, true);
  }

  /** Returns the identity in a directory; empty if it is missing, incomplete or expired. */
  private static Optional<TlsIdentity> load(Path folder, Instant now) {
    try {
      return Optional.of(TlsIdentity.load(folder, InstantSource.fixed(now)));
    } catch (RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  private static Optional<CertificateSummary> summaryOf(Path folder) {
    try {
      return Optional.of(CertificateSummary.of(folder.resolve(TlsIdentity.CERTIFICATE_FILE)));
    } catch (RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }
}
