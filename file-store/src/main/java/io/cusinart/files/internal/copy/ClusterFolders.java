package io.cusinart.files.internal.copy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the folders in which clusters keep their own data and keys. Stateless; blocks. */
final class ClusterFolders {

  private static final Pattern DEFAULT_NAME =
      Pattern.compile("cusinart-(?:data|ca|node|files|kvs|log|chat)");

  private ClusterFolders() {}

  /** Tests for the directory of {@code up}, a node or an authority, or for a copy of one. */
  static boolean hasClusterData(Path folder) {
    return Stream.of("up.lock", "node.lock", "authority-key.pem")
        .map(folder::resolve)
        .anyMatch(Files::exists);
  }

  /**
   * Tests whether a folder is below the source of an upload only because a command has run there:
   * it has a default name such as {@code cusinart-data}, or its {@code up} is running. Others may
   * be backups that the user means to copy.
   */
  static boolean isIncidental(Path source, Path folder) {
    if (folder.equals(source)) {
      return false;
    }
    return hasRunningUp(folder)
        || (DEFAULT_NAME.matcher(source.relativize(folder).toString()).matches()
            && (hasClusterData(folder) || hasNodes(folder)));
  }

  private static boolean hasRunningUp(Path folder) {
    Path holder = folder.resolve("up.pid");
    try {
      return Files.isRegularFile(holder)
          && hasClusterData(folder)
          && ProcessHandle.of(Long.parseLong(Files.readString(holder).strip())).isPresent();
    } catch (IOException | NumberFormatException _) {
      return false;
    }
  }

  private static boolean hasNodes(Path folder) {
    try (Stream<Path> children = Files.list(folder)) {
      return children.anyMatch(each -> Files.exists(each.resolve("node.lock")));
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }
}
