package io.cusinart.core.storage.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Keeps files from the other accounts of the machine. Stateless; methods block. */
public final class PrivateFiles {

  private static final String DIRECTORY = "rwx------";
  private static final String FILE = "rw-------";

  private PrivateFiles() {}

  /** Creates a directory and its parents for their owner. Those that exist keep their modes. */
  public static Path createDirectories(Path directory) throws IOException {
    return Files.isDirectory(directory)
        ? directory
        : Files.createDirectories(
            directory,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(DIRECTORY)));
  }

  /** Creates an empty file for its owner, also behind a link. One that exists is not changed. */
  public static void createFile(Path file) throws IOException {
    Files.newByteChannel(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(FILE)))
        .close();
  }

  /**
   * Makes a file or directory private. Returns false if it is missing, belongs to another account,
   * or is on a file system that is read-only or has fixed modes.
   */
  public static boolean restrict(Path path) {
    try {
      Files.setPosixFilePermissions(
          path, PosixFilePermissions.fromString(Files.isDirectory(path) ? DIRECTORY : FILE));
      return true;
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }
}
