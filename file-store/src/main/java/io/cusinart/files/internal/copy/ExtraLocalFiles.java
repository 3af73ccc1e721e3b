package io.cusinart.files.internal.copy;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.SecretFiles;
import io.cusinart.core.storage.datadir.DiskFailure;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.text.Normalizer;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The files and symbolic links in a local folder that the source of a download lacks. The search
 * follows no link, and enters no folder with the data of a cluster. Not thread-safe.
 */
final class ExtraLocalFiles implements ExtraFiles {

  /** A name in a folder, in a form that is equal also on file systems that ignore case. */
  private record Entry(Object folder, String name) {
    static Entry of(Path file) {
      String name = Normalizer.normalize(String.valueOf(file.getFileName()), Normalizer.Form.NFC);
      return new Entry(identityOf(file.resolveSibling(".")), name.toLowerCase(Locale.ROOT));
    }
  }

  private final Path root;
  private final CopyProgress progress;
  private final SecretFiles secrets;
  private final SortedMap<String, Path> found = new TreeMap<>();

  /** Names do not suffice, because of links and of file systems that ignore case. */
  private final Set<Object> neededIdentities = new HashSet<>();

  private final Set<Entry> neededEntries = new HashSet<>();

  /**
   * Prepares a search after a download.
   *
   * @param root the real path of the folder
   * @param downloads those of all objects, both before and after their links were followed
   */
  ExtraLocalFiles(Path root, List<FileDownload> downloads, CopyProgress progress) {
    this.root = root;
    this.progress = progress;
    this.secrets = new SecretFiles(root);
    var seen = new HashSet<Path>();
    for (FileDownload download : downloads) {
      for (Path each = download.file(); each != null && seen.add(each); each = each.getParent()) {
        neededIdentities.add(identityOf(each));
        neededEntries.add(Entry.of(each));
      }
    }
  }

  /** Returns what all paths of a file have in common; its folder and name for a broken link. */
  private static Object identityOf(Path file) {
    try {
      Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
      return key == null ? file.toRealPath() : key;
    } catch (IOException _) {
      Path folder = file.toAbsolutePath().getParent();
      return folder == null
          ? file
          : List.of(identityOf(folder), String.valueOf(file.getFileName()));
    }
  }

  @Override
  public List<String> find(int max) {
    try {
      Files.walkFileTree(root, new Search(max));
    } catch (IOException failed) {
      reportUnreadable(root, failed);
    }
    return List.copyOf(found.keySet());
  }

  private void reportUnreadable(Path path, IOException failed) {
    progress.printNotice(
        "[%s] was not compared with the source: %s"
            .formatted(path, LocalFiles.explainReadFailure(failed)));
  }

  @Override
  public boolean delete(String path) {
    Path file = requireNonNull(found.get(path));
    if (neededIdentities.contains(identityOf(file))) {
      // Another link may lead through this one.
      progress.printNotice(
          "[%s] is kept, because it is a link to a copied file or folder; remove it if it must not count twice"
              .formatted(path));
      return false;
    }
    try {
      if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && secrets.find(file).isPresent()) {
        progress.printNotice(
            "[%s] is kept, because it is a private key or belongs to a profile".formatted(path));
        return false;
      }
      Files.deleteIfExists(file);
    } catch (IOException failed) {
      throw new RuntimeFailure.Invalid(
          "[%s] cannot be deleted: %s"
              .formatted(file, DiskFailure.of(failed, requireNonNull(file.getParent())).text()));
    }
    deleteEmptyFolders(file.getParent());
    return true;
  }

  private void deleteEmptyFolders(@Nullable Path folder) {
    if (folder != null && !folder.equals(root) && folder.toFile().delete()) {
      deleteEmptyFolders(folder.getParent());
    }
  }

  private final class Search extends SimpleFileVisitor<Path> {
    private final int max;

    Search(int max) {
      this.max = max;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
      return ClusterFolders.hasClusterData(folder) || ClusterFolders.isIncidental(root, folder)
          ? FileVisitResult.SKIP_SUBTREE
          : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      if (!attributes.isOther()
          && !FileDownload.isPartialFile(file)
          && !(neededIdentities.contains(identityOf(file))
              && neededEntries.contains(Entry.of(file)))) {
        found.put(root.relativize(file).toString(), file);
      }
      return found.size() < max ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failed) {
      reportUnreadable(file, failed);
      return FileVisitResult.CONTINUE;
    }
  }
}
