package io.cusinart.cli.ca;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.ca.AuthorityDirectory.TextFile;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.serialization.json.VersionedJson;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.DataDirectory;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A worker that has accepted an invitation, which it keeps in its data directory. Immutable.
 *
 * <pre>
 *   DATA/invitation/node.json      {"version":1,"name":…,"cluster":…,"host":…,"seeds":[…]}
 *   DATA/invitation/cluster.toml   the settings that the workers share
 *   DATA/invitation/               certificate.pem, key.pem, authority.pem
 * </pre>
 */
public final class InvitedNode {

  private static final String FOLDER = "invitation";
  private static final String NODE_FILE = "node.json";
  private static final VersionedJson FORMAT = new VersionedJson(1);
  private static final String SETTINGS_FILE = "cluster.toml";
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "[::]");

  private record Content(String name, String cluster, String host, List<String> seeds) {
    Content {
      requireNonNull(name, "name");
      requireNonNull(cluster, "cluster");
      requireNonNull(host, "host");
      seeds = List.copyOf(seeds);
    }
  }

  private final Path data;
  private final Content content;

  private InvitedNode(Path data, Content content) {
    this.data = data;
    this.content = content;
  }

  /**
   * Returns the node of a data directory; empty if it has accepted no invitation.
   *
   * @throws RuntimeFailure.Invalid if its files are damaged, or have a later version
   */
  public static Optional<InvitedNode> in(Path data) {
    Path file = data.resolve(FOLDER).resolve(NODE_FILE);
    if (!Files.exists(file) || !Files.exists(file.resolveSibling(TlsIdentity.CERTIFICATE_FILE))) {
      return Optional.empty();
    }
    try {
      return Optional.of(new InvitedNode(data, FORMAT.read(file, Content.class)));
    } catch (FileSystemException unreadable) {
      throw new UncheckedIOException(
          "%s cannot be read: %s"
              .formatted(file, DiskFailure.of(unreadable, file.toAbsolutePath()).text()),
          unreadable);
    } catch (IOException damaged) {
      throw new RuntimeFailure.Invalid(
          "%s is damaged (%s); correct it, or delete it and join with an invitation again"
              .formatted(file, damaged.getMessage()));
    }
  }

  /**
   * Stores an invitation in a data directory. If that has one already, the file may be missing, and
   * only a later invitation of the same node replaces it.
   *
   * @throws RuntimeFailure.Invalid if the file is unusable, or the directory is another node's
   */
  public static InvitedNode join(Path file, Path data, Instant now) {
    Optional<InvitedNode> stored = in(data);
    if (stored.isPresent() && Files.notExists(file)) {
      return stored.get();
    }
    Invitation invitation = InvitationFile.read(file);
    Invitation.Worker worker = invitation.worker();
    if (worker == null) {
      throw new RuntimeFailure.Invalid(
          "%s invites a user, not a machine; run `cusinart join %s`"
              .formatted(file, ShellWords.quote(file)));
    }
    if (stored.isPresent() && !stored.get().isRenewedBy(invitation, file)) {
      return stored.get();
    }
    invitation.requireValid(file, now);
    List<String> seeds = invitation.nodes().stream().map(ClusterProfile.Node::address).toList();
    var node =
        new InvitedNode(
            data, new Content(invitation.name(), worker.cluster(), worker.host(), seeds));
    node.store(invitation, worker.settings());
    return node;
  }

  private boolean isRenewedBy(Invitation invitation, Path file) {
    if (!invitation.name().equals(name()) || !invitation.isTrustedIn(folder())) {
      throw new RuntimeFailure.Invalid(
          "%s invites %s, but %s belongs to %s; choose another directory (--data)"
              .formatted(
                  file,
                  invitation.name(),
                  data,
                  invitation.name().equals(name()) ? "another cluster" : "node " + name()));
    }
    Path own = folder().resolve(TlsIdentity.CERTIFICATE_FILE);
    return !AuthorityDirectory.read(own).equals(invitation.certificate())
        && !invitation.validFrom().isBefore(CertificateSummary.of(own).from());
  }

  /** Opens the directory first, which refuses that of another node, and one that is in use. */
  private void store(Invitation invitation, String settings) {
    try (var _ = DataDirectory.open(data, content.cluster(), new NodeId(name()))) {
      var files = new ArrayList<TextFile>();
      files.add(TextFile.secret(settingsFile(), settings));
      files.add(TextFile.secret(folder().resolve(NODE_FILE), FORMAT.write(content) + "\n"));
      files.addAll(invitation.filesIn(folder()));
      AuthorityDirectory.createDirectory(folder());
      AuthorityDirectory.write(files);
    }
  }

  private Path folder() {
    return data.resolve(FOLDER);
  }

  /** Returns the name of the node. */
  public String name() {
    return content.name();
  }

  /** Returns the file with the settings that the workers share. */
  public Path settingsFile() {
    return folder().resolve(SETTINGS_FILE);
  }

  /** Returns the shared settings, with this node's in the place of those of another machine. */
  public NodeSettings applyTo(NodeSettings shared) {
    boolean isOwnBind = WILDCARDS.contains(shared.bind()) || shared.host().equals(content.host());
    return shared
        .withName(name())
        .withCluster(content.cluster())
        .withHost(content.host())
        .withBind(isOwnBind ? shared.bind() : "")
        .withSeeds(content.seeds())
        .withTls(folder().toString())
        .withData(data.toString());
  }
}
