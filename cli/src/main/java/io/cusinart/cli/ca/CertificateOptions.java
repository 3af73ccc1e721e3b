package io.cusinart.cli.ca;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that issue a certificate. */
final class CertificateOptions {

  /** The directory of the authority within a profile. */
  static final String IN_PROFILE = "ca";

  private static final int YEAR = 365;
  private static final int MAX_DAYS = 3_653;

  @Option(
      names = "--host",
      description =
          "A host name or address of the node; may be repeated. 127.0.0.1 and localhost are always"
              + " included.")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--role",
      description = "node, submit, operate, observe, deploy or debug; may be repeated.")
  private List<String> roles = new ArrayList<>();

  @Option(
      names = "--days",
      defaultValue = "" + YEAR,
      description = "Validity in days; default: ${DEFAULT-VALUE}.")
  private int days = YEAR;

  @Option(
      names = "--dir",
      description =
          "Directory of the authority. Default: "
              + CaCommand.DEFAULT_DIRECTORY
              + ", or else that of `up --hosts`.")
  private @Nullable Path directory;

  @Option(
      names = "--force",
      description =
          "Renews an existing certificate, which keeps its hosts without --host, and its roles"
              + " without --role.")
  private boolean force;

  List<String> hosts() {
    return hosts;
  }

  boolean force() {
    return force;
  }

  /** Returns the directory of the authority. */
  Path directory() {
    return directory != null
        ? directory
        : profile()
            .map(each -> each.directory().resolve(IN_PROFILE))
            .orElse(Path.of(CaCommand.DEFAULT_DIRECTORY));
  }

  /** Returns the user's profile, if its authority is the selected one. */
  Optional<ClusterProfile> profile() {
    boolean isLocal = Files.exists(Path.of(CaCommand.DEFAULT_DIRECTORY));
    return directory != null || (isLocal && !ClusterProfile.isNamed())
        ? Optional.empty()
        : ClusterProfile.ofUser()
            .filter(each -> Files.isDirectory(each.directory().resolve(IN_PROFILE)));
  }

  /**
   * Returns the request. Hosts and roles that are not given are those of the certificate that it
   * renews.
   *
   * @param defaultRoles the roles of a new certificate
   */
  CertificateRequest request(NodeId name, Set<Role> defaultRoles) {
    Optional<CertificateSummary> former = force ? issuedTo(name) : Optional.empty();
    List<Role> chosen =
        roles.isEmpty()
            ? former.stream()
                .flatMap(each -> each.roles().stream())
                .flatMap(word -> Role.of(word).stream())
                .toList()
            : roles.stream().map(CertificateOptions::role).toList();
    return CertificateRequest.of(
        name,
        chosen.isEmpty() ? defaultRoles : chosen,
        hosts.isEmpty() ? former.map(CertificateSummary::hosts).orElse(hosts) : hosts,
        Duration.ofDays(CaCommand.requireDays(days, MAX_DAYS)));
  }

  /**
   * Checks that a user's certificate would not replace that of a machine. A user may have the role
   * {@code node} too, but then the options must say so.
   *
   * @throws RuntimeFailure.Invalid if it would
   */
  void requireNoMachine(NodeId name) {
    if (profile().stream()
        .flatMap(each -> each.nodes().stream())
        .anyMatch(node -> node.name().equals(name.value()))) {
      throw new RuntimeFailure.Invalid(
          "%s is a worker of the cluster; give the user another name".formatted(name));
    }
    if (issuedTo(name).filter(each -> each.roles().contains(Role.NODE.word())).isPresent()
        && roles.stream().map(CertificateOptions::role).noneMatch(Role.NODE::equals)) {
      throw new RuntimeFailure.Invalid(
          "%s has a machine's certificate, with the role node; give the user another name, or list all roles with --role to renew a user who has that role"
              .formatted(name));
    }
  }

  /** Returns the name with the roles and hosts of its certificate, for messages. */
  String describe(NodeId name) {
    return issuedTo(name)
        .map(each ->
            "%s (roles %s; hosts %s)"
                .formatted(name, String.join(", ", each.roles()), String.join(", ", each.hosts())))
        .orElse(name.value());
  }

  /** Returns the names of the issued certificates that begin with this prefix. */
  List<String> issuedWithPrefix(String prefix) {
    try (Stream<Path> folders = Files.list(directory())) {
      return folders
          .filter(each -> Files.exists(each.resolve(TlsIdentity.CERTIFICATE_FILE)))
          .map(each -> each.getFileName().toString())
          .filter(each -> each.startsWith(prefix))
          .sorted()
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot list " + directory(), unreadable);
    }
  }

  /** Returns the certificate of a name; empty if there is none, or it is damaged. */
  private Optional<CertificateSummary> issuedTo(NodeId name) {
    try {
      Path folder = directory().resolve(name.value());
      return Optional.of(CertificateSummary.of(folder.resolve(TlsIdentity.CERTIFICATE_FILE)));
    } catch (RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  private static Role role(String word) {
    return Role.of(word)
        .filter(role -> role != Role.REPLICAS)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--role must be one of %s but is [%s]"
                    .formatted(
                        Arrays.stream(Role.values())
                            .filter(role -> role != Role.REPLICAS)
                            .map(Role::word)
                            .collect(Collectors.joining(", ")),
                        word)));
  }
}
