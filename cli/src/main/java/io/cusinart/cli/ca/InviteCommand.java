package io.cusinart.cli.ca;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.ca.AuthorityDirectory.TextFile;
import io.cusinart.core.configuration.SettingsFile;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.HostName;
import io.cusinart.core.storage.files.OutputFile;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.core.support.text.TextDecoder;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Writes the secret file with which another machine or user joins a cluster.
 *
 * <p>The command does not contact the cluster. An invitation still works with changed line ends, or
 * as UTF-16 with a byte order mark. A damaged one is refused.
 */
@Command(
    name = "invite",
    mixinStandardHelpOptions = true,
    description = "Writes a secret file with which another machine or user joins the cluster.",
    footer = {
      "A machine needs --host; it joins with `cusinart node --join FILE`, and its roles are node",
      "and deploy. A user runs `cusinart join FILE`, and has the roles observe, submit and deploy."
    })
public final class InviteCommand implements Callable<Integer> {

  private static final Set<Role> WORKER_ROLES = Set.of(Role.NODE, Role.DEPLOY);
  private static final Set<Role> USER_ROLES = Set.of(Role.OBSERVE, Role.SUBMIT, Role.DEPLOY);

  @Parameters(paramLabel = "NAME", description = "Name of the new node or user.")
  private String name = "";

  @Option(names = "--user", description = "Invites a user instead of a machine.")
  private boolean user;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The cluster.toml that the workers share. Default: that of `up --hosts`.")
  private @Nullable Path config;

  @Option(
      names = "--seed",
      paramLabel = "HOST:PORT",
      description =
          "Node port of a worker; may be repeated. Default: the hosts of `up --hosts`, or"
              + " node.seeds of --config.")
  private List<String> seeds = new ArrayList<>();

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description = "The file to write. Default: NAME.invitation.")
  private @Nullable Path output;

  @Mixin private CertificateOptions certificate = new CertificateOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    var id = new NodeId(name);
    if (!user && certificate.hosts().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "give --host with the address of the new machine, or --user to invite a user");
    }
    if (user) {
      certificate.requireNoMachine(id);
    }
    Path file = output == null ? Path.of(name + ".invitation") : output;
    Path resolved = followLinks(file);
    requireWritable(resolved);
    Invitation invitation = issue(id);
    AuthorityDirectory.write(List.of(TextFile.secret(resolved, InvitationFile.format(invitation))));
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%s is secret: it lets its holder act as %s until %s%n",
        file, certificate.describe(id), invitation.validUntil());
    out.printf(
        "copy it over a secure channel, and run there: %s %s%n",
        InvitationFile.commandFor(invitation), ShellWords.quote(file.getFileName()));
    return 0;
  }

  private static Path followLinks(Path file) {
    try {
      OutputFile target = OutputFile.of(file);
      if (target.stream()) {
        throw notAFile(file);
      }
      return Files.isSymbolicLink(file) ? target.path() : file;
    } catch (IOException _) {
      throw notAFile(file);
    }
  }

  private static IllegalArgumentException notAFile(Path file) {
    return new IllegalArgumentException(
        "--output must be a file in an existing directory but is [%s]".formatted(file));
  }

  private void requireWritable(Path file) {
    Path parent = file.toAbsolutePath().getParent();
    if (parent == null
        || !Files.isDirectory(parent)
        || (Files.exists(file) && !Files.isRegularFile(file))) {
      throw notAFile(file);
    }
    if (Files.exists(file) && !certificate.force()) {
      throw new RuntimeFailure.Invalid("%s already exists; --force replaces it".formatted(file));
    }
  }

  /** Checks all other input before it issues the certificate, so that a failure leaves nothing. */
  private Invitation issue(NodeId id) {
    AuthorityDirectory authority = AuthorityDirectory.open(certificate.directory());
    Optional<ClusterProfile> profile = certificate.profile();
    Optional<Path> shared =
        Optional.ofNullable(config)
            .or(() -> profile.map(each -> each.directory().resolve("cluster.toml")));
    ClusterToml toml = shared.map(SettingsFile::read).orElse(ClusterToml.parse("defaults", ""));
    List<ClusterProfile.Node> nodes = findNodes(profile, toml);
    Invitation.Worker worker =
        user
            ? null
            : new Invitation.Worker(
                toml.of(all -> all.getString("cusinart.cluster.name")),
                HostName.normalize(certificate.hosts().getFirst()),
                shared.map(InviteCommand::textOf).orElse(""));
    CertificateRequest request = certificate.request(id, user ? USER_ROLES : WORKER_ROLES);
    if (!user && !request.roles().contains(Role.NODE)) {
      throw new IllegalArgumentException("a machine needs the role node; add --role node");
    }
    Path folder = authority.issue(request, Instant.now(), certificate.force());
    return new Invitation(
        name,
        nodes,
        worker,
        textOf(folder.resolve(TlsIdentity.CERTIFICATE_FILE)),
        textOf(folder.resolve(TlsIdentity.KEY_FILE)),
        textOf(folder.resolve(TlsIdentity.AUTHORITY_FILE)));
  }

  private List<ClusterProfile.Node> findNodes(Optional<ClusterProfile> profile, ClusterToml toml) {
    if (seeds.isEmpty() && profile.isPresent()) {
      return profile.get().nodes().stream().map(InviteCommand::withoutSshUser).toList();
    }
    List<String> addresses =
        seeds.isEmpty() ? toml.of(all -> all.getStringList("cusinart.node.seeds")) : seeds;
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException(
          "the workers of the authority in %s are unknown; give --seed HOST:PORT, or --config with node.seeds"
              .formatted(certificate.directory()));
    }
    return IntStream.range(0, addresses.size())
        .mapToObj(i -> new ClusterProfile.Node("seed-" + (i + 1), addresses.get(i), null))
        .toList();
  }

  /** The invited user logs in under a name of their own. */
  private static ClusterProfile.Node withoutSshUser(ClusterProfile.Node node) {
    String ssh = node.ssh();
    return new ClusterProfile.Node(
        node.name(), node.address(), ssh == null ? null : ssh.substring(ssh.lastIndexOf('@') + 1));
  }

  private static String textOf(Path file) {
    if (!Files.isRegularFile(file)) {
      throw new IllegalArgumentException("%s must be a regular file".formatted(file));
    }
    try {
      return TextDecoder.decodeFile(file.toString(), Files.readAllBytes(file));
    } catch (IOException broken) {
      throw new UncheckedIOException("%s cannot be read: %s".formatted(file, broken), broken);
    }
  }
}
