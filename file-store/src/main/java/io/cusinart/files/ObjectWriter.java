package io.cusinart.files;

import java.io.OutputStream;

/**
 * The content of a new object. Only {@link #commit} publishes it, so a task that fails or runs
 * twice leaves no partial object. Not thread-safe.
 *
 * <p>Close all wrappers first, and then commit. Never commit in a {@code finally} block, because
 * the writer cannot tell whether an exception has closed it. {@link ObjectStore#write(String,
 * String, ObjectContent)} takes care of both.
 *
 * <p>A writer that is neither committed nor discarded fails its task, or the {@code close} of its
 * actor or node, unless another write has committed the same object since.
 */
public abstract class ObjectWriter extends OutputStream {

  /** Creates a writer; for implementations of {@link ObjectStore}. */
  protected ObjectWriter() {}

  /**
   * Makes the written bytes the content of the object, atomically and durably. Fails if a write has
   * failed. Blocks.
   */
  public abstract ObjectInfo commit();

  /**
   * Ends the writing, and publishes nothing. The cluster's store keeps the bytes for a {@link
   * #commit} until the task ends or their lease ({@code files.lease}) runs out.
   */
  @Override
  public abstract void close();

  /** Closes the writer, and drops the bytes at once unless they were committed. */
  public void discard() {
    close();
  }
}
