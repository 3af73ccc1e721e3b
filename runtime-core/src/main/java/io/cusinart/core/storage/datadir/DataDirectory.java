package io.cusinart.core.storage.datadir;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a node, locked while the node runs, against other processes and other nodes
 * of this one. Thread-safe.
 *
 * <p>The file {@code node.id} identifies the node. A directory of another node or cluster is
 * rejected. So is one that has files of a node but no {@code node.id}: it may be a copy or an
 * incomplete backup, and must not be taken for an empty directory. Any other directory is
 * initialized; its existing files are not changed.
 */
public final class DataDirectory implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  static final String ID_FILE = "node.id";
  static final String LOCK_FILE = "node.lock";
  static final String PROBE_FILE = "node.probe";

  /** Large enough that the file system has to allocate a block for it. */
  private static final int PROBE_BYTES = 4_096;

  /** The directory whose subdirectories belong to the parts of the node. */
  private static final String PARTS = "parts";

  /** Files and directories that only a node creates. The last three belong to the console. */
  private static final List<String> NODE_FILES =
      List.of(MembersFile.FILE, PARTS, "settings", "settings.history", "settings.shared");

  private final Path path;
  private volatile NodeIdFile identity;
  private final AtomicFile identityFile;
  private final ExclusiveLock lock;
  private final MembersFile members;

  private DataDirectory(Path path, NodeIdFile identity, ExclusiveLock lock) {
    this.path = path;
    this.identity = identity;
    this.identityFile = new AtomicFile(path.resolve(ID_FILE));
    this.lock = lock;
    this.members = new MembersFile(path);
  }

  /**
   * Opens the data directory of a node, creating it if necessary. Blocks for a few fsyncs.
   *
   * @throws RuntimeFailure.Invalid if the directory belongs to another node, is in use or cannot be
   *     written; the message says what to do
   */
  public static DataDirectory open(Path directory, String cluster, NodeId node) {
    Path path = directory.toAbsolutePath().normalize();
    try {
      create(path);
      requireWritableFiles(path);
      ExclusiveLock lock = lock(path);
      try {
        var opened = new DataDirectory(path, identify(path, cluster, node), lock);
        opened.startedAgain();
        // A directory that the user has created may be open to all.
        var _ = PrivateFiles.restrict(path.resolve(PARTS));
        return opened;
      } catch (IOException | RuntimeException failed) {
        lock.close();
        throw failed;
      }
    } catch (IOException | UncheckedIOException failed) {
      throw unusable(path, failed);
    }
  }

  /** Returns the node of a data directory; empty if it has none, or {@link #open} would fail. */
  public static Optional<NodeId> nodeOf(Path directory) {
    try {
      Optional<String> text = new AtomicFile(directory.resolve(ID_FILE)).read();
      return text.flatMap(NodeIdFile::parse).map(NodeIdFile::node);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static RuntimeFailure.Invalid unusable(Path path, Exception failed) {
    return new RuntimeFailure.Invalid(
        "the data directory %s cannot be used: %s, or choose another directory (--data)"
            .formatted(path, DiskFailure.of(failed, path).text()));
  }

  /**
   * Rejects a directory with files that this user cannot write, such as those left by a run with
   * sudo. Some are written only hours after the start, so all are checked now.
   */
  private static void requireWritableFiles(Path path) throws IOException {
    if (!Files.isWritable(path)) {
      // Creates a file as a test, because the exception tells whether permissions or a read-only
      // file system are the reason.
      Files.delete(Files.createTempFile(path, PROBE_FILE, AtomicFile.TEMPORARY_SUFFIX));
    }
    Stream<String> ours = Stream.concat(Stream.of(ID_FILE, LOCK_FILE), NODE_FILES.stream());
    Optional<Path> locked = FileOwner.firstInaccessible(ours.map(path::resolve));
    if (locked.isPresent()) {
      throw new AccessDeniedException(locked.get().toString());
    }
  }

  private static void create(Path path) throws IOException {
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw new RuntimeFailure.Invalid(
          "%s is not a directory; choose another one for the node's data (--data)".formatted(path));
    }
    if (!Files.isDirectory(path)) {
      Files.createDirectories(path);
      try {
        Files.setPosixFilePermissions(
            path,
            EnumSet.of(
                PosixFilePermission.OWNER_READ,
                PosixFilePermission.OWNER_WRITE,
                PosixFilePermission.OWNER_EXECUTE));
      } catch (UnsupportedOperationException _) {
        // Ignored, because the file system has no POSIX permissions.
      }
    }
  }

  private static ExclusiveLock lock(Path path) throws IOException {
    return ExclusiveLock.tryLock(path.resolve(LOCK_FILE))
        .orElseThrow(() ->
            new RuntimeFailure.Invalid(
                "the data directory %s is in use by a node that runs; stop that node, or choose another directory (--data)"
                    .formatted(path)));
  }

  private static NodeIdFile identify(Path path, String cluster, NodeId node) throws IOException {
    Optional<String> text = new AtomicFile(path.resolve(ID_FILE)).read();
    if (text.isEmpty()) {
      rejectUnidentifiedFiles(path);
      return new NodeIdFile(cluster, node, 0);
    }
    NodeIdFile found =
        NodeIdFile.parse(text.get())
            .orElseThrow(() ->
                new RuntimeFailure.Invalid(
                    "%s cannot be read: it is damaged, or was written by a newer version; restore it, or choose another directory (--data)"
                        .formatted(path.resolve(ID_FILE))));
    if (!found.cluster().equals(cluster) || !found.node().equals(node)) {
      throw new RuntimeFailure.Invalid(
          "the data directory %s is that of node %s of cluster %s, not of %s of %s; start that node with it, or choose another directory (--data)"
              .formatted(path, found.node(), found.cluster(), node, cluster));
    }
    return found;
  }

  private static void rejectUnidentifiedFiles(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      Optional<String> ours =
          files.map(each -> each.getFileName().toString()).filter(NODE_FILES::contains).findFirst();
      if (ours.isPresent()) {
        throw new RuntimeFailure.Invalid(
            "%s has %s of a node but no %s, which names the node; restore that file, or choose another directory (--data)"
                .formatted(path, ours.get(), ID_FILE));
      }
    }
  }

  /** Returns the node and cluster that the directory belongs to, as part of a sentence. */
  public String owner() {
    return "node %s of cluster %s".formatted(identity.node(), identity.cluster());
  }

  /** Returns the path of the directory. */
  public Path path() {
    return path;
  }

  /** Returns the names of the parts that have files in a data directory. Blocks briefly. */
  public static List<String> listUsedParts(Path data) {
    Path parts = data.resolve(PARTS);
    return namesIn(parts).stream().filter(each -> !namesIn(parts.resolve(each)).isEmpty()).toList();
  }

  private static List<String> namesIn(Path folder) {
    String[] names = folder.toFile().list();
    return names == null ? List.of() : List.of(names);
  }

  /**
   * Returns the directory of one part of the node, creating it if necessary.
   *
   * @param part the name of the part: lower-case letters, digits and -
   */
  public Path of(String part) {
    if (!part.matches("[a-z0-9-]{1,64}")) {
      throw new IllegalArgumentException(
          "the name of a part must be 1 to 64 of a-z 0-9 - but is [" + part + "]");
    }
    Path folder = path.resolve(PARTS).resolve(part);
    try {
      if (!Files.isDirectory(folder)) {
        PrivateFiles.createDirectories(folder);
        AtomicFile.force(path.resolve(PARTS));
        AtomicFile.force(path);
      }
      return folder;
    } catch (IOException failed) {
      throw unusable(path, failed);
    }
  }

  /**
   * Checks the disk by writing a small file, forcing it to disk and deleting it. Blocks, possibly
   * for long if the disk hangs.
   *
   * @throws IOException if the directory cannot be written or no longer exists
   */
  public void probe() throws IOException {
    if (!Files.exists(path.resolve(ID_FILE))) {
      throw new NoSuchFileException(path.resolve(ID_FILE).toString());
    }
    Path file = path.resolve(PROBE_FILE);
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE, TRUNCATE_EXISTING)) {
      channel.write(ByteBuffer.wrap(new byte[PROBE_BYTES]));
      channel.force(true);
    }
    Files.delete(file);
  }

  /**
   * Increments the number of starts, for a new process or a new incarnation in this one. Blocks for
   * an fsync. Must not be called concurrently. On a full disk the start is not counted, since the
   * node must run for data to be deleted.
   *
   * @throws UncheckedIOException if the number cannot be written for another reason, or at the
   *     first start; it is then unchanged
   */
  public void startedAgain() {
    NodeIdFile next = identity.withNextStart();
    try {
      identityFile.replace(next.text().getBytes(StandardCharsets.UTF_8));
      identity = next;
    } catch (UncheckedIOException failed) {
      if (identity.starts() == 0 || !DiskFailure.lacksSpace(failed)) {
        throw failed;
      }
      LOG.warn(
          "The node starts although [{}] cannot be written: {}",
          path,
          DiskFailure.of(failed, path).text());
    }
  }

  /**
   * Returns the number of starts with this directory, including the current one. It never
   * decreases.
   */
  public long starts() {
    return identity.starts();
  }

  /** Returns the file with the members that the node knew last. */
  public MembersFile members() {
    return members;
  }

  /** Releases the directory. Idempotent. */
  @Override
  public void close() {
    members.close();
    lock.close();
  }
}
