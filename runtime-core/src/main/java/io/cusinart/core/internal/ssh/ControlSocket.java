package io.cusinart.core.internal.ssh;

import io.cusinart.core.datadir.TemporaryDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** The socket through which other {@code ssh} processes use a master connection. Immutable. */
public record ControlSocket(Path path) {

  /** The path of a socket has at most 103 bytes, of which the names below take up to 65. */
  private static final int MAX_PARENT_LENGTH = 30;

  /** Creates a temporary directory for a socket, which only this user can enter. */
  public static Path createDirectory() {
    String parent = System.getProperty("java.io.tmpdir", "/tmp");
    try {
      return TemporaryDirectory.createIn(
          Path.of(parent.length() > MAX_PARENT_LENGTH ? "/tmp" : parent));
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
