package io.cusinart.core.storage.datadir;

import io.cusinart.core.support.text.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds files that this process may not write, for example after a run with sudo. Stateless. */
final class FileOwner {

  private static final Path OWN_PROCESS = Path.of("/proc/self");
  private static final String UNKNOWN = "?";

  private FileOwner() {}

  /**
   * Returns the name of the user of this process, or the numeric id if there is no name, as in many
   * containers.
   */
  static String self() {
    String name = System.getProperty("user.name", UNKNOWN);
    return name.equals(UNKNOWN) ? attribute(OWN_PROCESS, "unix:uid").orElse(UNKNOWN) : name;
  }

  private static Optional<String> attribute(Path path, String name) {
    try {
      return Optional.of(String.valueOf(Files.getAttribute(path, name)));
    } catch (IOException | RuntimeException _) {
      // There is no such file, this user may not read its attributes, or the file system has no
      // owners.
      return Optional.empty();
    }
  }

  /**
   * Searches these files and directories, with all their contents, for the first one that this
   * process cannot both read and write.
   */
  static Optional<Path> firstInaccessible(Stream<Path> roots) throws IOException {
    for (Path root : roots.filter(Files::exists).toList()) {
      Optional<Path> found = firstInaccessible(root);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private static Optional<Path> firstInaccessible(Path root) throws IOException {
    if (isInaccessible(root)) {
      return Optional.of(root);
    }
    if (!Files.isDirectory(root)) {
      return Optional.empty();
    }
    try (Stream<Path> below = Files.list(root)) {
      return firstInaccessible(below);
    }
  }

  private static boolean isInaccessible(Path path) {
    return !Files.isWritable(path)
        || !Files.isReadable(path)
        || (Files.isDirectory(path) && !Files.isExecutable(path));
  }

  /**
   * Describes a denied access, with the owner of the file and the command that makes this user the
   * owner of the directory.
   */
  static DiskFailure denied(String user, String file, Path directory) {
    Optional<String> owner = attribute(Path.of(file), "owner:owner");
    return new DiskFailure(
        DiskFailure.Kind.PERMISSIONS,
        "user %s may not write %s%s; %s"
            .formatted(
                user,
                file,
                owner.map(each -> ", which belongs to " + each).orElse(""),
                cure(user, owner, directory)));
  }

  private static String cure(String user, Optional<String> owner, Path directory) {
    if (!Files.exists(directory)) {
      return "`sudo install -d -o %s %s`"
          .formatted(ShellWords.quote(user), ShellWords.quote(directory));
    }
    return owner.equals(Optional.of(user))
        ? "`chmod -R u+rwX %s`".formatted(ShellWords.quote(directory))
        : "`sudo chown -R %s %s`".formatted(ShellWords.quote(user), ShellWords.quote(directory));
  }
}
