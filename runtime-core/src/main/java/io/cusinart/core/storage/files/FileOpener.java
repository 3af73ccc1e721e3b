package io.cusinart.core.storage.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/** Opens files for callers that must tell a failure to open from a failure to write. Stateless. */
public final class FileOpener {

  private FileOpener() {}

  /**
   * Opens a file or directory.
   *
   * @throws NoSuchFileException if it does not exist
   * @throws FileOpenException after any other failure
   */
  public static FileChannel open(Path path, OpenOption... options) throws IOException {
    try {
      return FileChannel.open(path, options);
    } catch (NoSuchFileException missing) {
      throw missing;
    } catch (IOException failed) {
      throw new FileOpenException(failed);
    }
  }
}
