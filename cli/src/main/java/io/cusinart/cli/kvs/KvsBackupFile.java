package io.cusinart.cli.kvs;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.BackupFile;
import java.nio.file.Path;

/** A {@link BackupFile} of a key-value store. Stateless; methods block. */
public final class KvsBackupFile {

  private static final BackupFile FORMAT = new BackupFile("kvs");

  private KvsBackupFile() {}

  /**
   * Writes a copy of the store. The file appears, or replaces an older one, when it is complete.
   * Returns the number of bytes.
   */
  public static long write(KvsStore store, Path file) {
    return FORMAT.write(file, store::backup);
  }

  /**
   * Sets all keys of the copy in the store; other keys stay. Reads the whole file first, so that
   * nothing is changed if it is damaged. Returns the number of bytes.
   *
   * @throws RuntimeFailure.Corrupt if the file is damaged or incomplete
   * @throws RuntimeFailure.Invalid if the file is not a backup
   * @throws RuntimeFailure.Indeterminate if the store fails, or refuses a key
   */
  public static long restore(Path file, KvsStore store) {
    return FORMAT.restore(file, store::restore);
  }
}
