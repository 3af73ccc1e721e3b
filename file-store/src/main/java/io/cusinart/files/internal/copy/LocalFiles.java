package io.cusinart.files.internal.copy;

import io.cusinart.core.code.SecretFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Lists the files that an upload copies, following symbolic links. Not thread-safe; used once. */
final class LocalFiles extends SimpleFileVisitor<Path> {

  /**
   * A regular file.
   *
   * @param relative its path below the listed folder with slashes, or else its name
   */
  record LocalFile(Path path, String relative, long size) {}

  /**
   * The result of a search.
   *
   * @param leftOut the relative paths of the folders that are left out on purpose
   */
  record Listing(List<LocalFile> files, List<String> leftOut) {}

  /** Keys are small, and searching all data for them would slow the upload down. */
  private static final int MAX_SECRET_BYTES = 8 << 10;

  private final Path root;
  private final CopyProgress progress;
  private final List<LocalFile> found = new ArrayList<>();
  private final List<String> leftOut = new ArrayList<>();

  private LocalFiles(Path root, CopyProgress progress) {
    this.root = root;
    this.progress = progress;
  }

  /** Returns the files of a folder, or one file, and reports all that cannot be copied. */
  static Listing list(Path root, CopyProgress progress) {
    var visitor = new LocalFiles(root, progress);
    try {
      Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, visitor);
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "[%s] cannot be listed: %s".formatted(root, explainReadFailure(failed)), failed);
    }
    visitor.found.sort(Comparator.comparing(LocalFile::relative));
    visitor.warnOfSecrets();
    return new Listing(visitor.found, visitor.leftOut);
  }

  private void warnOfSecrets() {
    var search = new SecretFiles(root);
    var secrets = new TreeSet<String>();
    for (LocalFile each : found) {
      try {
        if (each.size() <= MAX_SECRET_BYTES && !each.path().equals(root)) {
          search.find(each.path()).ifPresent(secret -> secrets.add(secret.toString()));
        }
      } catch (IOException _) {
        // Its upload reports that.
      }
    }
    if (!secrets.isEmpty()) {
      progress.printNotice(
          "the copy includes private keys or the data of nodes, which every user of the store can read: "
              + CopyProgress.abbreviate(List.copyOf(secrets)));
    }
  }

  private String relativePathOf(Path file) {
    return String.valueOf(file.equals(root) ? file.getFileName() : root.relativize(file))
        .replace(file.getFileSystem().getSeparator(), "/");
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
    if (!ClusterFolders.isIncidental(root, folder)) {
      return FileVisitResult.CONTINUE;
    }
    leftOut.add(relativePathOf(folder));
    progress.printNotice(
        "[%s] is left out, because it has the data or the keys of a cluster; to copy it, name it as the source"
            .formatted(folder));
    return FileVisitResult.SKIP_SUBTREE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    String relative = relativePathOf(file);
    if (attributes.isSymbolicLink()) {
      progress.reportProblem(file, "it is a symbolic link to nothing; correct or remove it");
    } else if (!attributes.isRegularFile()) {
      progress.reportProblem(file, "it is a pipe, a socket or a device; copy its data to a file");
    } else if (relative.indexOf('\uFFFD') >= 0 && !file.toFile().exists()) {
      // The JDK has replaced bytes of the name, so two files might get the same key.
      progress.reportProblem(
          file, "its name is not valid in the charset of the locale; rename it, or set LC_ALL");
    } else if (!FileDownload.isPartialFile(file)) {
      found.add(new LocalFile(file, relative, attributes.size()));
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failed) {
    progress.reportProblem(file, explainReadFailure(failed));
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failed) {
    return failed == null ? FileVisitResult.CONTINUE : visitFileFailed(folder, failed);
  }

  static String explainReadFailure(IOException failed) {
    return switch (failed) {
      case FileSystemLoopException _ -> "it is a symbolic link to a folder above it; remove it";
      case AccessDeniedException _ -> "you may not read it; change its permissions";
      case NoSuchFileException _ -> "it was deleted during the copy";
      case FileSystemException other -> "it cannot be read (%s)".formatted(other.getReason());
      default -> "it cannot be read (%s)".formatted(failed.getMessage());
    };
  }
}
