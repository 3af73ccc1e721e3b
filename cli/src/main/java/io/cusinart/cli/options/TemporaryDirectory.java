package io.cusinart.cli.options;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory that belongs to this process and is deleted when it exits. Its name contains the
 * process id, so that a later process can delete what a killed one has left.
 */
public final class TemporaryDirectory {
  private static final Pattern NAME = Pattern.compile("cusinart-tmp-([0-9]{1,18})-.*");

  private TemporaryDirectory() {}

  /** Creates a directory in the system's directory for temporary files. */
  public static Path create() throws IOException {
    return createIn(Path.of(System.getProperty("java.io.tmpdir", "/tmp")));
  }

  /** Creates a directory in another one. */
  public static Path createIn(Path parent) throws IOException {
    Path directory =
        Files.createTempDirectory(
            Files.createDirectories(parent), "cusinart-tmp-" + ProcessHandle.current().pid() + "-");
    try (Stream<Path> siblings = Files.list(parent)) {
      siblings.filter(each -> isAbandoned(each, directory)).forEach(TemporaryDirectory::delete);
    }
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> delete(directory), "delete temporary files"));
    return directory;
  }

  /** Tests if a file is in such a directory. */
  static boolean contains(Path file) {
    Path parent = file.toAbsolutePath().getParent();
    return parent != null && NAME.matcher(String.valueOf(parent.getFileName())).matches();
  }

  private static boolean isAbandoned(Path other, Path own) {
    Matcher name = NAME.matcher(String.valueOf(other.getFileName()));
    try {
      return name.matches()
          && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()
          && Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own));
    } catch (IOException _) {
      return false;
    }
  }

  private static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException _) {
      // The next process that creates a directory here tries again.
    }
  }
}
