package io.cusinart.core.storage.datadir;

import java.io.File;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The size and free space of a file system, in bytes. Immutable.
 *
 * @param total the size of the file system
 * @param free the unallocated space, part of which may be reserved for the system
 * @param usable the space that this process may still allocate
 */
public record DiskSpace(long total, long free, long usable) {

  /**
   * Queries the file system of this file or directory. Returns empty if the system does not report
   * it, which does not indicate a problem with the disk. Needs neither a file descriptor nor the
   * list of mounts, which is missing in a chroot.
   */
  public static Optional<DiskSpace> at(Path path) {
    File file = path.toFile();
    long total = file.getTotalSpace();
    return total <= 0
        ? Optional.empty()
        : Optional.of(new DiskSpace(total, file.getFreeSpace(), file.getUsableSpace()));
  }
}
