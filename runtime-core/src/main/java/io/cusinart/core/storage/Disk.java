package io.cusinart.core.storage;

import io.cusinart.core.storage.files.FileOpenException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * The file operations that a journal needs in its directory. Written bytes survive a power failure
 * after {@link #force}, and changes to file names after {@link #forceNames}. Not thread-safe,
 * except for reading a part of a file.
 */
public interface Disk extends AutoCloseable {

  /** Returns the names of all files. */
  Set<String> names() throws IOException;

  /** Returns the content of a file. */
  byte[] read(String name) throws IOException;

  /**
   * Reads a part of a file, up to the end of the buffer or of the file. Can be called by any
   * thread.
   *
   * @throws java.nio.file.NoSuchFileException if the file was deleted
   */
  void read(String name, long position, ByteBuffer target) throws IOException;

  /** Returns the length of a file; 0 if there is none. */
  default long length(String name) throws IOException {
    return names().contains(name) ? read(name).length : 0;
  }

  /**
   * Returns a read-only view of a whole file, which is valid until the arena is closed. A real disk
   * maps the file into memory.
   */
  default MemorySegment map(String name, Arena arena) throws IOException {
    return MemorySegment.ofArray(read(name)).asReadOnly();
  }

  /** Writes into a file, which is created if necessary. */
  void write(String name, long position, ByteBuffer bytes) throws IOException;

  /**
   * Forces the content of a file to the disk. This and {@link #forceNames} may be repeated after a
   * {@link FileOpenException}, but after no other failure.
   */
  void force(String name) throws IOException;

  /** Renames a file. */
  void rename(String from, String to) throws IOException;

  /** Deletes a file. */
  void delete(String name) throws IOException;

  /** Forces the creation, renaming and deletion of files to the disk. */
  void forceNames() throws IOException;

  /**
   * Moves all files to another directory, named after {@code label}, and continues with an empty
   * one.
   */
  void setAside(String label) throws IOException;

  /** Returns the free space in bytes; {@link Long#MAX_VALUE} if it is unknown. */
  long freeBytes();

  /** Describes a failure, and what to do if that is known, as part of a sentence. */
  default String reasonOf(IOException failed) {
    return String.valueOf(failed.getMessage());
  }

  /** Releases the directory. */
  @Override
  void close();
}
