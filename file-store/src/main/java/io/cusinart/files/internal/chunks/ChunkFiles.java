package io.cusinart.files.internal.chunks;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.datadir.DiskSpace;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chunks as files named {@code DIRECTORY-XX/SERIAL-NONCE}, where XX is the last byte of the serial.
 * No name of a user is a part of a path, and links are not followed. Thread-safe.
 */
public final class ChunkFiles implements ChunkStore {

  private static final Logger LOG = LoggerFactory.getLogger(ChunkFiles.class);
  private static final HexFormat HEX = HexFormat.of();
  private static final Pattern FOLDER = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{2}");
  private static final Pattern FILE =
      Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})(|\\.upload|\\.repair)");
  private static final int PAGE_FILES = 1_000;
  private static final int MAX_DAMAGED = 10_000;

  private final Path root;
  private final Runnable onDamage;
  private final LongSupplier logReserve;
  private final Set<ChunkId> damaged = ConcurrentHashMap.newKeySet();
  private final Set<Path> durableFolders = ConcurrentHashMap.newKeySet();

  /** Creates a store on a node without a commit log. */
  public ChunkFiles(Path root, Runnable onDamage) {
    this(root, onDamage, () -> 0);
  }

  /**
   * Creates a store in a directory, which is created if necessary.
   *
   * @param onDamage called when a read finds a new damaged copy
   * @param logReserve returns the free bytes that the commit log needs on the same disk
   */
  public ChunkFiles(Path root, Runnable onDamage, LongSupplier logReserve) {
    this.logReserve = logReserve;
    this.root = root.toAbsolutePath();
    this.onDamage = onDamage;
    try {
      Files.createDirectories(root);
    } catch (IOException failed) {
      LOG.warn("[{}] cannot be created: {}", root, DiskFailure.of(failed, root).text());
    }
  }

  private Path folderOf(ChunkId id) {
    return root.resolve(
        HEX.toHexDigits(id.directory()) + "-" + HEX.toHexDigits((byte) id.serial()));
  }

  private Path pathOf(ChunkId id, Stage stage) {
    String name = HEX.toHexDigits(id.serial()) + "-" + HEX.toHexDigits(id.nonce());
    return folderOf(id).resolve(name + suffixOf(stage));
  }

  private static String suffixOf(Stage stage) {
    return switch (stage) {
      case UPLOADING -> ".upload";
      case REPAIRING -> ".repair";
      case SEALED -> "";
    };
  }

  @Override
  public void write(Copy copy, int offset, byte[] block) {
    try (FileChannel file = openForWriting(copy, block.length)) {
      ChunkFormat.write(file, copy.id(), offset, block);
    } catch (IOException failed) {
      throw writeFailure(failed);
    }
  }

  @Override
  public void seal(Copy copy, int offset, byte[] block) {
    ChunkId id = copy.id();
    try {
      try (FileChannel file = openForWriting(copy, block.length)) {
        if (offset > 0 && file.size() != ChunkFormat.HEADER_BYTES + offset) {
          throw new IOException("blocks of the chunk are missing");
        }
        ChunkFormat.write(file, id, offset, block);
        // A repair replaces a file, so it must be durable first. An upload is renamed first, which
        // lets one commit of the file system's journal cover both; no row names it before the end.
        if (copy.stage() == Stage.REPAIRING) {
          file.force(true);
        }
        Files.move(
            pathOf(id, copy.stage()), pathOf(id, Stage.SEALED), StandardCopyOption.ATOMIC_MOVE);
        file.force(true);
      }
      force(folderOf(id));
      damaged.remove(id);
    } catch (IOException failed) {
      throw writeFailure(failed);
    }
  }

  private FileChannel openForWriting(Copy copy, int bytes) throws IOException {
    Path path = pathOf(copy.id(), copy.stage());
    ChunkSpace space = measureSpace();
    if (space.bytes() < bytes || (space.lacksInodes() && !Files.exists(path, NOFOLLOW_LINKS))) {
      throw full("its disk is full: " + space.describeShortage());
    }
    Path folder = folderOf(copy.id());
    if (!Files.isDirectory(folder, NOFOLLOW_LINKS)) {
      durableFolders.remove(folder);
    }
    if (!durableFolders.contains(folder)) {
      Files.createDirectories(folder);
      if (Files.isSymbolicLink(folder)) {
        throw new IOException(folder + " is a link; remove it");
      }
      force(root);
      force(requireNonNull(root.getParent()));
      durableFolders.add(folder);
    }
    return FileChannel.open(
        path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, NOFOLLOW_LINKS);
  }

  private static void force(Path folder) throws IOException {
    try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private RuntimeException writeFailure(IOException failed) {
    if (failed instanceof ClosedByInterruptException) {
      return new CancellationException("the writing thread was interrupted");
    }
    DiskFailure failure = DiskFailure.of(failed, root);
    return switch (failure.kind()) {
      case FULL, NO_INODES, QUOTA -> full(failure.text());
      default -> new UncheckedIOException("a chunk cannot be written: " + failure.text(), failed);
    };
  }

  private static RefusedException full(String cause) {
    return new RefusedException(Reason.FULL, cause);
  }

  @Override
  public byte[] read(ChunkId id, int offset, int length) {
    Path path = pathOf(id, Stage.SEALED);
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ, NOFOLLOW_LINKS)) {
      return ChunkFormat.read(file, id, offset, length)
          .orElseThrow(() -> damage(id, "it does not match its checksums"));
    } catch (NoSuchFileException _) {
      throw new RuntimeFailure.Corrupt("its copy is missing");
    } catch (ClosedByInterruptException _) {
      throw new CancellationException("the reading thread was interrupted");
    } catch (IOException failed) {
      DiskFailure failure = DiskFailure.of(failed, root);
      if (failure.kind() == DiskFailure.Kind.NO_DESCRIPTORS) {
        throw new UncheckedIOException("a chunk cannot be read: " + failure.text(), failed);
      }
      throw damage(id, failure.text());
    }
  }

  private RuntimeFailure.Corrupt damage(ChunkId id, String reason) {
    if (damaged.size() < MAX_DAMAGED && damaged.add(id)) {
      LOG.warn(
          "The chunk [{}] is damaged and will be fetched from another node: {}",
          pathOf(id, Stage.SEALED),
          reason);
      onDamage.run();
    }
    return new RuntimeFailure.Corrupt("its copy is damaged");
  }

  @Override
  public boolean holds(ChunkId id, int length) {
    try {
      var file =
          Files.readAttributes(pathOf(id, Stage.SEALED), BasicFileAttributes.class, NOFOLLOW_LINKS);
      return file.isRegularFile()
          && file.size() == ChunkFormat.HEADER_BYTES + length
          && !damaged.contains(id);
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void forEachPage(Consumer<List<Copy>> action) {
    var pages = new HashMap<Integer, List<Copy>>();
    for (Path folder : list(root)) {
      if (FOLDER.matcher(nameOf(folder)).matches() && Files.isDirectory(folder, NOFOLLOW_LINKS)) {
        for (Copy copy : copiesIn(folder)) {
          List<Copy> page = pages.computeIfAbsent(copy.id().shard(), _ -> new ArrayList<>());
          page.add(copy);
          if (page.size() == PAGE_FILES) {
            pages.remove(copy.id().shard());
            action.accept(page);
          }
        }
      }
    }
    pages.values().forEach(action);
  }

  private List<Copy> copiesIn(Path folder) {
    long directory = HexFormat.fromHexDigitsToLong(nameOf(folder), 0, 16);
    var copies = new ArrayList<Copy>();
    for (Path file : list(folder)) {
      Matcher name = FILE.matcher(nameOf(file));
      if (name.matches()) {
        long serial = HexFormat.fromHexDigitsToLong(name.group(1));
        var id = new ChunkId(directory, serial, HexFormat.fromHexDigitsToLong(name.group(2)));
        Stream.of(Stage.values())
            .filter(stage -> suffixOf(stage).equals(name.group(3)))
            .forEach(stage -> copies.add(new Copy(id, stage)));
      }
    }
    return copies;
  }

  private static String nameOf(Path path) {
    return String.valueOf(path.getFileName());
  }

  private static List<Path> list(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (IOException failed) {
      throw new UncheckedIOException(folder + " cannot be listed", failed);
    }
  }

  @Override
  public void delete(Copy copy) {
    Path path = pathOf(copy.id(), copy.stage());
    try {
      Files.deleteIfExists(path);
    } catch (IOException failed) {
      throw new UncheckedIOException(path + " cannot be deleted", failed);
    }
    if (copy.stage() == Stage.SEALED) {
      damaged.remove(copy.id());
    }
  }

  @Override
  public long freeBytes() {
    return measureSpace().freeBytes();
  }

  /** Returns the space that is left for chunks, and the cause if there is none. */
  public ChunkSpace measureSpace() {
    Path existing = Files.isDirectory(root) ? root : requireNonNull(root.getParent());
    return DiskSpace.at(existing)
        .map(disk -> ChunkSpace.of(disk, Inodes.at(existing), logReserve.getAsLong()))
        .orElse(ChunkSpace.UNKNOWN);
  }
}
