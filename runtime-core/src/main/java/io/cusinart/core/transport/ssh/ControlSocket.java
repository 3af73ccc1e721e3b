package io.cusinart.core.transport.ssh;

import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** The socket through which other {@code ssh} processes use a master connection. Immutable. */
public record ControlSocket(Path path) {

  /** SSH first binds the socket under a name with a dot and 16 further characters. */
  private static final int NAME_BYTES = 18;

  /** Creates a temporary directory for a socket, which only this user can enter. */
  public static Path createDirectory() {
    try {
      return TemporaryDirectory.createForSocket(NAME_BYTES);
    } catch (IOException failed) {
      throw new UncheckedIOException("SSH needs a temporary directory: " + failed, failed);
    }
  }

  /** Returns the socket in a directory of {@link #createDirectory}. */
  public static ControlSocket in(Path directory) {
    return new ControlSocket(directory.resolve("s"));
  }

  /** Returns the options of an {@code ssh} that is the master for as long as it runs. */
  public List<String> masterOptions() {
    return List.of("-o", "ControlMaster=yes", "-o", "ControlPersist=no", "-S", argument());
  }

  /** Returns the value of the option {@code -S}. */
  public String argument() {
    return path.toString().replace("%", "%%");
  }
}
