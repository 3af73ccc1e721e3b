package io.cusinart.files.internal.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.files.OutputFile;
import io.cusinart.files.ObjectInfo;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.Split;
import io.cusinart.files.internal.directory.ETags;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * The copy of an object to a local file. The bytes go to a hidden partial file, which gets the
 * file's name once it is complete. Its name depends on the content, so only a copy of the same
 * content continues it. Immutable.
 *
 * @param opener opens the bytes of the object
 * @param file an absolute path. A symbolic link would be replaced, so {@link DownloadTargets}
 *     follows it first
 */
record FileDownload(
    ObjectStore store,
    Function<Split, InputStream> opener,
    String bucket,
    ObjectInfo object,
    Path file)
    implements Transfer {

  /** A partial file is forced to disk at each multiple of this size, before it grows beyond it. */
  static final long FORCED_BYTES = 16 << 20;

  private static final int BUFFER_BYTES = 256 << 10;
  private static final int HASH_BYTES = 8;
  private static final Pattern PARTIAL_NAME =
      Pattern.compile("\\.cusinart-[0-9a-f]{16}-[0-9a-f]{16}\\.part");

  FileDownload(ObjectStore store, String bucket, ObjectInfo object, Path file) {
    this(store, store::open, bucket, object, file);
  }

  FileDownload withOpener(Function<Split, InputStream> other) {
    return new FileDownload(store, other, bucket, object, file);
  }

  static boolean isPartialFile(Path path) {
    return isPartialName(String.valueOf(path.getFileName()));
  }

  static boolean isPartialName(String name) {
    return PARTIAL_NAME.matcher(name).matches();
  }

  /** Returns what the paths of all partial files of one file have in common. */
  static String stemOf(Path partial) {
    String path = partial.toString();
    return path.substring(0, path.lastIndexOf('-'));
  }

  Path partialFile() {
    return file.resolveSibling(
        ".cusinart-"
            + hash(String.valueOf(file.getFileName()))
            + "-"
            + hash(object.etag())
            + ".part");
  }

  private static String hash(String text) {
    return HexFormat.of()
        .formatHex(ETags.digest("MD5").digest(text.getBytes(UTF_8)), 0, HASH_BYTES);
  }

  Path folder() {
    return requireNonNull(file.getParent());
  }

  @Override
  public String name() {
    return new StorePath(bucket, object.key()).toString();
  }

  @Override
  public long size() {
    return object.size();
  }

  /**
   * The ETag of an object that another client has uploaded in parts cannot be computed. Such a file
   * is unchanged if it still has the time that {@link #copy} has given it.
   */
  @Override
  public boolean isUnchanged(LongConsumer compared) throws IOException {
    if (!Files.isRegularFile(file) || Files.size(file) != size()) {
      return false;
    }
    boolean sameTime = Files.getLastModifiedTime(file).toInstant().equals(object.modified());
    return (sameTime && object.etag().contains("-"))
        || new FileParts(file, size()).matches(object.etag(), compared);
  }

  @Override
  public void copy(CopyProgress.Attempt attempt) throws IOException {
    if (Files.isDirectory(file)) {
      throw new RuntimeFailure.Invalid("[%s] is a folder; move it away".formatted(file));
    }
    if (!Files.isDirectory(folder())) {
      Files.createDirectories(folder());
    }
    Path partial = partialFile();
    var output = new OutputFile(file, false);
    try (FileChannel target =
        output.openTemporary(
            partial,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            LinkOption.NOFOLLOW_LINKS)) {
      // After a power failure, only the bytes that were forced are reliable.
      long kept = Math.max(0, Math.min(target.size(), size()) - 1) / FORCED_BYTES * FORCED_BYTES;
      attempt.addKept(kept);
      receive(target.position(kept), attempt);
      target.truncate(size()).force(false);
    } catch (RuntimeFailure.Invalid refused) {
      if (store.stat(bucket, object.key()).equals(Optional.of(object))) {
        throw refused;
      }
      Files.deleteIfExists(partial);
      throw new RuntimeFailure.Invalid("it was replaced or deleted meanwhile; repeat the copy");
    }
    Files.setLastModifiedTime(partial, FileTime.from(object.modified()));
    output.replaceWith(partial);
  }

  private void receive(FileChannel target, CopyProgress.Attempt attempt) throws IOException {
    long from = target.position();
    var block = new byte[Math.clamp(size(), 1, BUFFER_BYTES)];
    var rest = new Split(bucket, object.key(), object.version(), from, size() - from, List.of());
    try (InputStream source = opener.apply(rest)) {
      for (int count; (count = source.readNBytes(block, 0, block.length)) > 0; ) {
        for (ByteBuffer bytes = ByteBuffer.wrap(block, 0, count); bytes.hasRemaining(); ) {
          target.write(bytes);
        }
        attempt.addCopied(count);
        if (target.position() % FORCED_BYTES == 0) {
          target.force(false);
        }
      }
    }
  }

  @Override
  public String explain(IOException failed) {
    if (failed instanceof FileAlreadyExistsException obstacle) {
      return "[%s] is not a folder; move it away".formatted(obstacle.getFile());
    }
    String text =
        "[%s] cannot be written: %s".formatted(file, DiskFailure.of(failed, folder()).text());
    if (DiskFailure.lacksSpace(failed)) {
      // The disk must not stay full, but the text above depends on its state.
      var _ = partialFile().toFile().delete();
      throw new RuntimeFailure.Unavailable(text, Duration.ZERO);
    }
    return text;
  }
}
