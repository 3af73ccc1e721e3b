package io.cusinart.cli.hosts;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.ca.ClusterAuthority;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.serialization.json.VersionedJson;
import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The directory of a profile that {@code up --hosts} manages. One command at a time can open it.
 * Not thread-safe.
 *
 * <pre>
 *   profile.json, tls   the {@link ClusterProfile}; tls is a link to the user's directory in ca
 *   hosts.json          the {@link HostInventory}
 *   cluster.toml        the settings of all nodes
 *   ca                  the authority, whose key never leaves this machine
 * </pre>
 */
final class ProfileStore implements AutoCloseable {

  private static final String INVENTORY = "hosts.json";
  private static final VersionedJson FORMAT = new VersionedJson(1);

  /** Nodes run the programs of users as clients that ship code. */
  private static final Set<Role> ROLES = Set.of(Role.NODE, Role.DEPLOY);

  private final Path directory;
  private final FileChannel lock;

  private ProfileStore(Path directory, FileChannel lock) {
    this.directory = directory;
    this.lock = lock;
  }

  /**
   * Opens a directory, and creates it if necessary.
   *
   * @throws RuntimeFailure.Invalid if another command has opened it
   */
  static ProfileStore open(Path directory) {
    try {
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      var lock =
          FileChannel.open(
              directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (lock.tryLock() == null) {
        lock.close();
        throw new RuntimeFailure.Invalid(
            "another `cusinart up` or `down` is using %s; wait until it has ended"
                .formatted(directory));
      }
      return new ProfileStore(directory, lock);
    } catch (IOException failed) {
      throw failure(directory, failed);
    }
  }

  /** Tests if a directory has the profile of {@code up --hosts}. */
  static boolean hasInventory(Path directory) {
    return Files.exists(directory.resolve(INVENTORY));
  }

  private static UncheckedIOException failure(Path file, IOException failed) {
    return new UncheckedIOException("%s cannot be used: %s".formatted(file, failed), failed);
  }

  Path directory() {
    return directory;
  }

  /** Returns the name of the profile. */
  String name() {
    return String.valueOf(directory.getFileName());
  }

  /**
   * Returns the inventory; empty for a new profile.
   *
   * @throws RuntimeFailure.Invalid if it is damaged, or the profile is not one of {@code up
   *     --hosts}
   */
  Optional<HostInventory> inventory() {
    if (!hasInventory(directory) && ClusterProfile.read(directory).isPresent()) {
      throw new RuntimeFailure.Invalid(
          "%s is the profile of a cluster that someone else manages; set %s to another name"
              .formatted(directory, ClusterProfile.VARIABLE));
    }
    return readInventory(directory);
  }

  /** Reads the inventory of a directory that another command may have opened. */
  static Optional<HostInventory> readInventory(Path directory) {
    Path file = directory.resolve(INVENTORY);
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(FORMAT.read(file, HostInventory.class));
    } catch (IOException damaged) {
      throw new RuntimeFailure.Invalid(
          "%s cannot be read (%s); correct or restore it".formatted(file, damaged.getMessage()));
    }
  }

  /** Saves an inventory with the files that follow from it, and returns the profile. */
  ClusterProfile save(HostInventory inventory, HostedSettings settings, boolean stopped) {
    return save(inventory, settings, stopped, _ -> false);
  }

  /** Saves an inventory so that commands and invited nodes try the absent hosts last. */
  ClusterProfile save(
      HostInventory inventory,
      HostedSettings settings,
      boolean stopped,
      Predicate<SshHost> isAbsent) {
    saveInventory(inventory);
    HostInventory ordered = inventory.withLast(isAbsent);
    write("cluster.toml", settings.fileOf(ordered));
    ClusterProfile profile = profileOf(ordered.hosts(), settings, stopped);
    profile.write();
    return profile;
  }

  /** Saves an inventory whose members and options have not changed. */
  void saveInventory(HostInventory inventory) {
    write(INVENTORY, FORMAT.write(inventory) + "\n");
  }

  ClusterProfile profileOf(List<SshHost> hosts, HostedSettings settings, boolean stopped) {
    return new ClusterProfile(
        directory,
        hosts.stream()
            .map(host ->
                new ClusterProfile.Node(
                    host.name(), host.endpoint(settings.nodePort()), host.ssh()))
            .toList(),
        stopped);
  }

  private void write(String name, String text) {
    new AtomicFile(directory.resolve(name)).replace(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the SHA-256 of the authority's certificate; empty if there is none yet. */
  String authorityDigest() {
    Path file = new ClusterAuthority(directory).certificateFile();
    return Files.exists(file) ? Sha256.of(read(file)) : "";
  }

  /**
   * Deletes the authority with all its certificates. The next certificate creates a new one. The
   * authority goes last, so that a run that is interrupted leaves it to be deleted by the next.
   */
  void deleteAuthority() {
    Path authority = new ClusterAuthority(directory).certificateFile().resolveSibling("");
    Path discarded = directory.resolve("discarded");
    TemporaryDirectory.delete(discarded);
    try {
      Files.createDirectory(discarded);
      // A backup may have turned the link into a directory.
      for (Path each : List.of(directory.resolve("tls"), authority)) {
        if (Files.exists(each, LinkOption.NOFOLLOW_LINKS)) {
          Files.move(each, discarded.resolve(each.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
      }
    } catch (IOException failed) {
      throw failure(authority, failed);
    }
    TemporaryDirectory.delete(discarded);
  }

  private Path certify(String name, List<String> addresses) {
    return new ClusterAuthority(directory)
        .certify(new NodeId(name), ROLES, addresses, Instant.now());
  }

  /** Issues or renews the user's certificate if necessary. */
  void certifyUser(String name, List<String> addresses) {
    Path folder = certify(name, addresses);
    Path link = directory.resolve("tls");
    try {
      if (Files.notExists(link, LinkOption.NOFOLLOW_LINKS)) {
        Files.createSymbolicLink(link, directory.relativize(folder));
      }
    } catch (IOException failed) {
      throw failure(link, failed);
    }
  }

  /**
   * Issues or renews the certificate of a node if necessary.
   *
   * @return the authority's certificate, the node's key and its certificate, in PEM
   */
  List<String> certifyNode(SshHost host) {
    Path folder = certify(host.name(), List.of(host.address()));
    return Stream.of(TlsIdentity.AUTHORITY_FILE, TlsIdentity.KEY_FILE, TlsIdentity.CERTIFICATE_FILE)
        .map(name -> read(folder.resolve(name)))
        .toList();
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException failed) {
      throw failure(file, failed);
    }
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException _) {
      // The lock ends with this process.
    }
  }
}
