package io.cusinart.files;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The writes to one object that are applied only if it has an expected version, which {@link
 * ObjectStore#ifVersion} sets. The check and the write are one atomic step. Thread-safe; all
 * methods block.
 *
 * <p>An empty result, or false, means that the object has another version and that this call has
 * changed nothing: read the object again, and repeat the write. If a lost reply leaves the result
 * unknown, the call throws {@link RuntimeFailure.Indeterminate}.
 */
public interface ConditionalWrite {

  /** Creates or replaces the object; empty if it has another version. */
  Optional<ObjectInfo> put(byte[] content);

  /**
   * Writes the object as {@link ObjectStore#write(String, String, ObjectContent)} does; empty if it
   * has another version after the function has returned.
   */
  Optional<ObjectInfo> write(ObjectContent content) throws IOException;

  /**
   * Writes a range as {@link ObjectStore#write(String, String, long, ByteBuffer)} does; empty if
   * the object has another version, in which case the buffer keeps its position.
   */
  Optional<ObjectInfo> write(long offset, ByteBuffer source);

  /** Deletes the object; false if it has another version. */
  boolean delete();
}
