package io.cusinart.core.storage;

/** A service's storage that also has directories for large files. Thread-safe. */
public interface DiskAccess {

  /**
   * Returns a directory of the service, which the first write creates. The disk is thread-safe, and
   * a name on it may have one folder, as in {@code 7/0.store}.
   *
   * @param name lower-case letters, digits and hyphens
   */
  Disk disk(String name);
}
