package io.cusinart.cli.up;

import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.datadir.ExclusiveLock;
import io.cusinart.core.storage.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An exclusive lock on a supervisor's directory, which the operating system releases when the
 * process ends. The lock file is never deleted: otherwise two supervisors could lock different
 * files of the same name.
 */
final class DirectoryLock implements AutoCloseable {

  private static final String NAME = "up.lock";

  /**
   * File with the process id of the lock's holder. It is separate, because closing the locked file
   * after reading it would release the lock.
   */
  private static final String HOLDER = "up.pid";

  private final ExclusiveLock lock;

  private DirectoryLock(ExclusiveLock lock) {
    this.lock = lock;
  }

  /** Locks the directory, which is private if it has to be created. */
  static DirectoryLock acquire(Path directory) {
    Path holder = directory.resolve(HOLDER);
    try {
      PrivateFiles.createDirectories(directory);
      ExclusiveLock lock =
          ExclusiveLock.tryLock(directory.resolve(NAME))
              .orElseThrow(() -> new DirectoryInUseException(directory, pidIn(holder)));
      writePid(holder);
      return new DirectoryLock(lock);
    } catch (IOException broken) {
      throw new UncheckedIOException(
          "cannot use %s: %s; or choose another --dir"
              .formatted(directory, DiskFailure.of(broken, directory).text()),
          broken);
    }
  }

  /** The id is only for messages, so a full disk does not keep the cluster from starting. */
  private static void writePid(Path holder) throws IOException {
    try {
      Files.writeString(holder, Long.toString(ProcessHandle.current().pid()));
    } catch (IOException failed) {
      if (!DiskFailure.lacksSpace(failed)) {
        throw failed;
      }
      Files.deleteIfExists(holder);
    }
  }

  private static String pidIn(Path holder) {
    try {
      return " (pid " + Files.readString(holder).strip() + ")";
    } catch (IOException _) {
      return "";
    }
  }

  @Override
  public void close() {
    lock.close();
  }
}
