package io.cusinart.core.storage.files;

import static java.nio.file.attribute.PosixFilePermission.GROUP_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.GROUP_READ;
import static java.nio.file.attribute.PosixFilePermission.GROUP_WRITE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import io.cusinart.api.Stages;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The local file that a download or a backup is written to. Immutable; methods block.
 *
 * @param path the absolute path at which its symbolic links end
 * @param stream true for a pipe, a device or an open descriptor, which is written to; a regular
 *     file is replaced atomically
 */
public record OutputFile(Path path, boolean stream) {

  /** The standard output of this process. */
  public static final OutputFile STANDARD_OUTPUT = new OutputFile(Path.of("/dev/fd/1"), true);

  /** Such a link stands for an open file, which a file of the same name would not replace. */
  private static final Pattern DESCRIPTOR = Pattern.compile("/(?:dev|proc/\\d+)/fd/\\d+");

  private static final Path OWN_DESCRIPTOR_1 =
      Path.of("/proc/" + ProcessHandle.current().pid() + "/fd/1");
  private static final int MAX_LINKS = 40;
  private static final int OPEN_TIMEOUT_SECONDS = 10;

  /** Follows the links of a path, which may lead to a file that does not exist yet. */
  public static OutputFile of(Path file) throws IOException {
    Path path = inRealFolder(file.toAbsolutePath());
    for (int links = 0; !DESCRIPTOR.matcher(path.toString()).matches(); links++) {
      if (!Files.isSymbolicLink(path)) {
        return new OutputFile(
            path, Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path));
      } else if (links == MAX_LINKS) {
        throw new IOException("too many levels of symbolic links");
      }
      path = inRealFolder(path.resolveSibling(Files.readSymbolicLink(path)));
    }
    return path.equals(OWN_DESCRIPTOR_1) ? STANDARD_OUTPUT : new OutputFile(path, true);
  }

  private static Path inRealFolder(Path path) throws IOException {
    Path folder = path.getParent();
    return folder == null
        ? path
        : (Files.exists(folder) ? folder.toRealPath() : inRealFolder(folder))
            .resolve(path.getFileName());
  }

  /** Tests whether a path leads to standard output, on which a command must then print nothing. */
  public static boolean isStandardOutput(Path file) {
    try {
      return of(file).equals(STANDARD_OUTPUT);
    } catch (IOException _) {
      return false;
    }
  }

  /** Opens the file for {@link #replaceWith}. It is private if it will get other permissions. */
  public FileChannel openTemporary(Path temporary, OpenOption... options) throws IOException {
    return hasPermissions()
        ? FileChannel.open(
            temporary,
            Set.of(options),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
        : FileChannel.open(temporary, options);
  }

  /**
   * Renames a file of the same folder to this one. It gets the permissions of the file that it
   * replaces, and its owner and group as far as the user may set them.
   */
  public void replaceWith(Path finished) throws IOException {
    if (hasPermissions()) {
      copyAttributes(
          Files.getFileAttributeView(
              finished, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS));
    }
    Files.move(finished, path, StandardCopyOption.ATOMIC_MOVE);
  }

  private boolean hasPermissions() {
    return Files.isRegularFile(path)
        && path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private void copyAttributes(PosixFileAttributeView finished) throws IOException {
    PosixFileAttributes old = Files.readAttributes(path, PosixFileAttributes.class);
    // In a folder such as /tmp, anybody could have created the file in order to get the content.
    if (!old.owner().equals(finished.getOwner())
        && Files.getPosixFilePermissions(path.resolveSibling(".")).contains(OTHERS_WRITE)) {
      return;
    }
    var permissions = new HashSet<>(old.permissions());
    try {
      finished.setGroup(old.group());
    } catch (FileSystemException _) {
      permissions.removeAll(Set.of(GROUP_READ, GROUP_WRITE, GROUP_EXECUTE));
    }
    try {
      finished.setPermissions(permissions);
      finished.setOwner(old.owner());
    } catch (FileSystemException _) {
      // Only root may give a file away, and file systems such as FAT have fixed permissions.
    }
  }

  /** Opens a {@link #stream}, and waits for a limited time until a named pipe has a reader. */
  public OutputStream openStream() throws IOException {
    if (equals(STANDARD_OUTPUT)) {
      return new StandardOutput();
    }
    // The shell may have opened the file behind a descriptor with >>.
    OpenOption mode =
        Files.isRegularFile(path) ? StandardOpenOption.APPEND : StandardOpenOption.WRITE;
    var opened = new CompletableFuture<OutputStream>();
    Thread.ofPlatform().daemon().name("cusinart-output").start(() -> open(mode, opened));
    if (Stages.join(
        opened
            .orTimeout(OPEN_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .handle((_, failure) -> failure == null))) {
      return opened.resultNow();
    }
    throw opened.exceptionNow() instanceof IOException failed
        ? failed
        : new IOException("no reader opened the pipe within " + OPEN_TIMEOUT_SECONDS + " s");
  }

  private void open(OpenOption mode, CompletableFuture<OutputStream> opened) {
    try {
      OutputStream target = Files.newOutputStream(path, mode);
      if (!opened.complete(target)) {
        target.close();
      }
    } catch (IOException failed) {
      opened.completeExceptionally(failed);
    }
  }

  /** Unlike {@link System#out}, it reports errors, and closing it has no effect. */
  private static final class StandardOutput extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      System.out.write(bytes, offset, length);
      if (System.out.checkError()) {
        throw new IOException("standard output is closed or full");
      }
    }
  }
}
