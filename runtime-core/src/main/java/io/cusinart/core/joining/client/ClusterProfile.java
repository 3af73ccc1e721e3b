package io.cusinart.core.joining.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.json.VersionedJson;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.core.support.text.ShellWords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a cluster on other machines, and the certificate with which this user connects
 * to it. Immutable.
 *
 * <pre>
 *   DIRECTORY/profile.json   {"version":1,"nodes":[{"name":…,"address":…,"ssh":…}]}
 *   DIRECTORY/tls/           certificate.pem, key.pem, authority.pem
 * </pre>
 *
 * @param nodes at least one worker
 * @param stopped whether {@code cusinart down} has stopped the nodes
 */
public record ClusterProfile(Path directory, List<Node> nodes, boolean stopped) {

  /** The environment variable with the name of the profile to use. */
  public static final String VARIABLE = "CUSINART_PROFILE";

  private static final String FILE = "profile.json";
  private static final VersionedJson FORMAT = new VersionedJson(1);
  private static final int MAX_REPORTED = 3;

  /**
   * A worker.
   *
   * @param address its node port, as the other workers reach it
   * @param ssh the SSH destination of its host; null if its port can only be reached directly
   */
  public record Node(String name, String address, @Nullable String ssh) {

    /** Validates the name and normalizes the address. */
    public Node {
      name = new NodeId(name).value();
      address = HostPort.of(address).toString();
    }
  }

  private record Content(@Nullable List<Node> nodes, boolean stopped) {}

  /** Copies the list. */
  public ClusterProfile {
    nodes = List.copyOf(nodes);
  }

  /** Returns the directory of the profile that {@link #VARIABLE} names, or of "default". */
  public static Path directoryOfUser() {
    String name = variable(VARIABLE).orElse("default");
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
      throw new IllegalArgumentException(
          "%s must be 1 to 64 of A-Z a-z 0-9 . _ - and begin with a letter or digit but is [%s]"
              .formatted(VARIABLE, name));
    }
    return variable("XDG_CONFIG_HOME")
        .map(Path::of)
        .orElseGet(() -> Path.of(System.getProperty("user.home", ""), ".config"))
        .resolve(Path.of("cusinart", "profiles", name));
  }

  /** Tests if the user has chosen a profile by its name. */
  public static boolean isNamed() {
    return variable(VARIABLE).isPresent();
  }

  private static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
  }

  /**
   * Returns the user's profile; empty if there is none and none is named.
   *
   * @throws RuntimeFailure.Invalid if it is damaged, or named but missing
   */
  public static Optional<ClusterProfile> ofUser() {
    Optional<ClusterProfile> profile = read(directoryOfUser());
    if (profile.isEmpty() && isNamed()) {
      throw new RuntimeFailure.Invalid(
          "%s names a profile, but there is none in %s; create it with `cusinart up --hosts`, or unset the variable"
              .formatted(VARIABLE, directoryOfUser()));
    }
    return profile;
  }

  /**
   * Returns the profile in a directory, if there is one.
   *
   * @throws RuntimeFailure.Invalid if it is damaged, or has a later version
   */
  public static Optional<ClusterProfile> read(Path directory) {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      Content content = FORMAT.readPlain(file, Content.class);
      List<Node> nodes = content.nodes();
      if (nodes == null || nodes.isEmpty() || nodes.stream().anyMatch(node -> node == null)) {
        throw new IOException("it lists no nodes");
      }
      return Optional.of(new ClusterProfile(directory, nodes, content.stopped()));
    } catch (IOException damaged) {
      throw new RuntimeFailure.Invalid(
          "the profile %s cannot be read (%s); correct it, or run `cusinart up --hosts` again"
              .formatted(file, damaged.getMessage()));
    }
  }

  /**
   * Writes {@code profile.json} atomically, into a directory that only its owner can open.
   *
   * @throws UncheckedIOException if that fails
   */
  public void write() {
    try {
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "%s cannot be created: %s".formatted(directory, failed), failed);
    }
    String json = FORMAT.write(new Content(nodes, stopped)) + "\n";
    new AtomicFile(directory.resolve(FILE)).replace(json.getBytes(UTF_8));
  }

  /** Returns the directory of the user's certificate. */
  public Path tls() {
    return directory.resolve("tls");
  }

  /** Returns the addresses of the nodes. */
  public List<String> addresses() {
    return nodes.stream().map(Node::address).toList();
  }

  /**
   * Returns the message for the case that no node has replied.
   *
   * @param host the node to suggest for {@code up --hosts}
   * @param failures the reason for each node that was tried
   */
  public String describeSilence(String host, List<String> failures) {
    String start = "`cusinart up --hosts %s`".formatted(ShellWords.quote(host));
    return stopped
        ? "`cusinart down` has stopped the cluster; %s starts all its nodes".formatted(start)
        : "no node of the cluster replies (%s); check the network, or start the nodes with %s"
            .formatted(String.join("; ", failures.stream().limit(MAX_REPORTED).toList()), start);
  }

  /** Returns the settings with the user's certificate, unless they have a certificate. */
  public NodeSettings withCertificate(NodeSettings settings) {
    return settings.kernel().tls().enabled() ? settings : settings.withTls(tls().toString());
  }
}
