package io.cusinart.core.storage.files;

import java.io.IOException;

/**
 * Thrown when a file could not be opened in order to write or force it, for example for lack of
 * descriptors. No data is harmed, so the operation may be repeated, unlike a failed fsync.
 */
public final class FileOpenException extends IOException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception with the failure of the system call. */
  public FileOpenException(IOException cause) {
    super(cause.getMessage(), cause);
  }
}
