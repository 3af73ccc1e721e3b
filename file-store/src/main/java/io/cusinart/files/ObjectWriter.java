package io.cusinart.files;

import java.io.OutputStream;

/**
 * The content of a new object. Only {@link #commit} publishes it, and closing without that discards
 * it, so a task that fails or runs twice leaves no partial object. Not thread-safe.
 */
public abstract class ObjectWriter extends OutputStream {

  /** Creates a writer; for implementations of {@link ObjectStore}. */
  protected ObjectWriter() {}

  /** Makes the written bytes the content of the object, atomically and durably. Blocks. */
  public abstract ObjectInfo commit();

  /** Discards the bytes unless they were committed. */
  @Override
  public abstract void close();
}
