package io.cusinart.files;

import io.cusinart.api.RuntimeFailure;
import java.io.InputStream;
import java.nio.ByteBuffer;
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

  /** Begins to write an object, which is created or replaced by {@link ObjectWriter#commit}. */
  ObjectWriter create(String bucket, String key);

  /** Creates or replaces an object. */
  ObjectInfo put(String bucket, String key, byte[] content);

  /** Deletes an object, if it exists. */
  void delete(String bucket, String key);

  /**
   * Fills the rest of a buffer from a position of an object.
   *
   * @return the number of bytes, which is smaller only at the end of the object; -1 behind its end
   */
  int read(String bucket, String key, long offset, ByteBuffer target);

  /**
   * Writes the rest of a buffer at a position of an object, atomically. The object is created if
   * necessary, and a gap before the position is filled with zeros. The chunks that are touched are
   * rewritten, so a single byte may cost 16 MiB.
   */
  ObjectInfo write(String bucket, String key, long offset, ByteBuffer source);

  /**
   * Divides the objects whose keys begin with a prefix into splits of at most 16 MiB. An object
   * whose key ends in {@code .gz} is one split, and an empty one has none.
   */
  List<Split> splits(String bucket, String prefix);

  /**
   * Returns the lines that begin in a split, so that the splits of an object yield each line once.
   * The text must be valid UTF-8, and gzip if the key ends in {@code .gz}. A line ends with LF,
   * CRLF or the object, and has at most 16 MiB. A byte order mark is dropped.
   */
  Stream<String> lines(Split split);
}
