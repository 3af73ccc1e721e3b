package io.cusinart.core.storage.datadir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Directories for the temporary files of this process. Their names contain the process id, so that
 * a later process can delete what a killed one has left.
 */
public final class TemporaryDirectory {
  private static final Pattern NAME = Pattern.compile("cusinart-tmp-([0-9]{1,18})-.*");

  /** The longest name of a directory, between its separators. */
  private static final int NAME_BYTES = "/cusinart-tmp-4194304-18446744073709551615/".length();

  /** {@code sockaddr_un} holds 108 bytes on Linux and 104 on macOS. The JDK reserves two. */
  public static final int MAX_SOCKET_PATH_BYTES =
      System.getProperty("os.name", "").equals("Linux") ? 106 : 102;

  private TemporaryDirectory() {}

  /** Creates a directory in the system's directory for temporary files. */
  public static Path create() throws IOException {
    return createIn(ofSystem());
  }

  /**
   * Creates a directory in which a Unix domain socket can have a name of this length. It is in
   * {@code /tmp} if the path of the system's directory is too long.
   */
  public static Path createForSocket(int nameBytes) throws IOException {
    Path parent = ofSystem().toAbsolutePath();
    int bytes = parent.toString().getBytes(StandardCharsets.UTF_8).length + NAME_BYTES + nameBytes;
    return createIn(bytes > MAX_SOCKET_PATH_BYTES ? Path.of("/tmp") : parent);
  }

  /** Returns the path of a directory for a caller that creates it only if it is needed. */
  public static Path newPath() {
    return ofSystem().resolve(prefix() + UUID.randomUUID());
  }

  private static Path ofSystem() {
    return Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
  }

  private static String prefix() {
    return "cusinart-tmp-" + ProcessHandle.current().pid() + "-";
  }

  /** Creates a directory in another one. */
  public static Path createIn(Path parent) throws IOException {
    Path directory = Files.createTempDirectory(Files.createDirectories(parent), prefix());
    try (Stream<Path> siblings = Files.list(parent)) {
      siblings.filter(each -> isAbandoned(each, directory)).forEach(TemporaryDirectory::delete);
    }
    return directory;
  }

  /** Tests if a file is in such a directory. */
  public static boolean contains(Path file) {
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

  /** Returns a directory, which is deleted when this JVM exits, after all its shutdown hooks. */
  public static Path deleteOnExit(Path directory) {
    // The JDK deletes the registered files in reverse order, and only after the hooks.
    Runnable register = () -> filesIn(directory).forEach(file -> file.toFile().deleteOnExit());
    Runtime.getRuntime().addShutdownHook(new Thread(register, "delete temporary files"));
    return directory;
  }

  /** Deletes as much of a directory as possible. */
  public static void delete(Path directory) {
    filesIn(directory).reversed().forEach(file -> file.toFile().delete());
  }

  private static List<Path> filesIn(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.toList();
    } catch (IOException | UncheckedIOException _) {
      // The next process that creates a directory beside this one tries again.
      return List.of();
    }
  }
}
