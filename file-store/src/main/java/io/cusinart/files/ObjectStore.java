package io.cusinart.files;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.objects.ContentStream;
import io.cusinart.files.internal.text.ObjectRanges;
import io.cusinart.files.internal.text.SplitText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The objects of a cluster's file store, which S3 clients see too. Programs get it from {@link
 * ObjectStores#open}, and tasks from {@code task.service(ObjectStore.class)}. Thread-safe; all
 * methods block. Operations on one key are linearizable.
 *
 * <p>Methods and streams throw {@link RuntimeFailure}: {@code Invalid} for a missing bucket or
 * object, {@code Unavailable} if nodes are down or full, {@code Indeterminate} if a write may have
 * been applied, and {@code Corrupt} if data has no intact copy.
 *
 * <p>A stream reads the version that it has opened, even if the object is replaced or deleted. It
 * must be closed; those of a task are closed when its attempt ends.
 */
public interface ObjectStore {

  /** Creates a bucket unless it exists. Its name has 3 to 63 of {@code a-z 0-9 . -}. */
  void createBucket(String bucket);

  /** Deletes a bucket that has no objects. */
  void deleteBucket(String bucket);

  /** Returns the names of all buckets, sorted. */
  List<String> buckets();

  /** Returns the attributes of an object; empty if the bucket has none with this key. */
  Optional<ObjectInfo> stat(String bucket, String key);

  /** Returns the objects whose keys begin with a prefix, in the order of their UTF-8 bytes. */
  List<ObjectInfo> list(String bucket, String prefix);

  /** Opens an object for reading. */
  InputStream open(String bucket, String key);

  /** Opens the bytes of a split, as they are stored. */
  InputStream open(Split split);

  /**
   * Begins to write an object, which is created or replaced by {@link ObjectWriter#commit}. Prefer
   * {@link #write(String, String, ObjectContent)} if one function can write all bytes.
   */
  ObjectWriter create(String bucket, String key);

  /** Creates or replaces an object. */
  ObjectInfo put(String bucket, String key, byte[] content);

  /**
   * Creates or replaces an object with the bytes that a function writes, atomically and when the
   * function returns. The object stays as it was if the function throws, or if a write to the
   * stream has failed; such a failure is thrown even if the function or a wrapper has caught it.
   *
   * @throws IOException if the function throws it
   */
  default ObjectInfo write(String bucket, String key, ObjectContent content) throws IOException {
    ObjectWriter writer = create(bucket, key);
    return ContentStream.writeAndCommit(content, writer, writer::commit);
  }

  /** Deletes an object, if it exists. */
  void delete(String bucket, String key);

  /**
   * Returns the writes that change an object only if it has a version. Does not block. An object
   * never gets one of its earlier versions again, even if it is deleted in between.
   *
   * @param version an {@link ObjectInfo#version}, or 0 if the object must not exist
   * @throws UnsupportedOperationException if an implementation other than the cluster's lacks them
   */
  default ConditionalWrite ifVersion(String bucket, String key, long version) {
    throw new UnsupportedOperationException(
        getClass().getName() + " has no conditional writes; implement ObjectStore.ifVersion");
  }

  /** Returns the writes that are applied only if the object does not exist. Does not block. */
  default ConditionalWrite ifAbsent(String bucket, String key) {
    return ifVersion(bucket, key, 0);
  }

  /**
   * Fills the rest of a buffer from a position of an object.
   *
   * @return the number of bytes, which is smaller only at the end of the object; -1 behind its end
   */
  int read(String bucket, String key, long offset, ByteBuffer target);

  /**
   * Fills the rest of a buffer from any position of the object that a split belongs to, also
   * outside the split. Like {@link #open(Split)}, it fails if the object has been replaced with
   * other content, so several reads never mix two versions.
   *
   * @param offset the position in the object, not in the split
   * @return the number of bytes, which is smaller only at the end of the object; -1 behind its end
   */
  default int read(Split object, long offset, ByteBuffer target) {
    return new ObjectRanges(this::open, object).read(offset, target);
  }

  /**
   * Writes the rest of a buffer at a position of an object, atomically. The object is created if
   * necessary, and a gap before the position is filled with zeros. Writes of different ranges may
   * run at the same time. The first change of a stored chunk copies the rest of it, up to 16 MiB.
   */
  ObjectInfo write(String bucket, String key, long offset, ByteBuffer source);

  /** Divides the objects that {@link SplitOptions#ofPrefix} selects, which omits hidden files. */
  default List<Split> splits(String bucket, String prefix) {
    return splits(bucket, SplitOptions.ofPrefix(prefix));
  }

  /**
   * Divides the objects that the options select into splits of at most 16 MiB. An object whose key
   * ends in {@code .gz} is one split, and an empty one has none. Logs a warning if there is no
   * split.
   */
  List<Split> splits(String bucket, SplitOptions options);

  /** Returns the lines of a split as {@link #lines(Split, Charset)} does for UTF-8. */
  Stream<String> lines(Split split);

  /**
   * Returns the lines that begin in a split, so that the splits of an object yield each line once.
   * A line ends with LF, CRLF, CR or the object, and has at most 16 MiB. The stream throws {@code
   * Invalid} for bytes that are not text in the charset.
   *
   * <p>An object that begins like gzip is decompressed. Such an object, and one in a multi-byte
   * charset other than UTF-8, is read whole by its first split, and its other splits are empty.
   *
   * <p>All members of a gzip object are decompressed, and zeros between them are skipped. A cut-off
   * member or other trailing data is an error.
   *
   * <p>A byte order mark selects UTF-8, UTF-16 or UTF-32. It is also dropped at the start of a
   * later line, as in joined files. A zero in the first line, as in tar, zip or UTF-16 without a
   * mark, is an error, unless it is in a quoted CSV field or beyond byte 256. So is UTF-16 that was
   * appended to UTF-8, as by {@code >>} in Windows PowerShell.
   *
   * <p>The message of a failure has the key, the position and the cause.
   *
   * @param charset applies unless the text begins with a byte order mark, which is dropped
   */
  default Stream<String> lines(Split split, Charset charset) {
    return new SplitText(this::open, split).lines(charset);
  }

  /** Returns the records of a CSV table with {@link CsvFormat#DEFAULT}. */
  default Stream<CsvRecord> records(Split split) {
    return records(split, CsvFormat.DEFAULT);
  }

  /**
   * Returns the records of a CSV table (RFC 4180), which is decoded like {@link #lines(Split,
   * Charset) lines}. Empty lines are skipped. The stream throws {@code Invalid} for a malformed
   * quote, for a record with another number of fields than the first, for an evident title, and for
   * a table with tabs or {@code |} that seems to be written without quoting. If a title or a stray
   * quote is merely possible, the table is read, and the program logs one warning. Each message
   * names the line and the option that reads such a table.
   *
   * <p>Whether a line break is quoted depends on all text before it. So the first split of an
   * object yields all of its records, and the other splits none. {@link FileDatasets#records} can
   * read such an object in parallel.
   */
  default Stream<CsvRecord> records(Split split, CsvFormat format) {
    return SplitText.of(this, split).records(format.dialect());
  }
}
