package io.cusinart.sharding;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/**
 * The append-only files of one replica of a {@link DiskStateMachine}. Thread-safe, but only {@code
 * apply} may append and delete.
 *
 * <p>A name consists of letters, digits and {@code ._-}, and may have one folder, as in {@code
 * 7/0.store}. It must not be used again after its file was deleted.
 */
public interface ShardFiles {

  /**
   * Appends to a file, which is created if necessary. The write is only queued; the bytes must not
   * be changed afterwards.
   */
  void append(String file, ByteBuffer bytes);

  /** Returns the length of a file including queued writes; 0 if there is no such file. */
  long length(String file);

  /** Deletes a file. Its space is freed within seconds, after the next snapshot. */
  void delete(String file);

  /**
   * Returns false while this node's disk is nearly full. Replicas may differ in this, so only
   * {@code prepare} may act on it.
   */
  boolean hasSpace();

  /** Returns how many more bytes may be written before {@link #hasSpace} becomes false. */
  default long spareBytes() {
    return hasSpace() ? Long.MAX_VALUE : 0;
  }

  /** Runs an action that reads files on a thread that may block. */
  <T> CompletionStage<T> submit(Callable<T> action);

  /**
   * Fills a buffer from a file, including queued writes. Blocks. Bytes that the disk has lost read
   * as zeros, so the content needs checksums of its own.
   *
   * @throws NoSuchFileException if the file was deleted, or ends before the buffer is full
   */
  void read(String file, long position, ByteBuffer target) throws IOException;

  /**
   * Like {@link #read}, but through a memory mapping: for small reads of a file that is complete.
   */
  void readMapped(String file, long position, ByteBuffer target) throws IOException;

  /** Reports that a file seems damaged. It is checked and repaired in the background. */
  void repair(String file);
}
