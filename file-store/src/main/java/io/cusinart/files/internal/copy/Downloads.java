package io.cusinart.files.internal.copy;

import static java.util.stream.Collectors.toSet;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.storage.files.OutputFile;
import io.cusinart.files.ObjectInfo;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.internal.text.NeighbourSource;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The copy of a folder or an object of the store to this machine. Immutable.
 *
 * @param target the folder for the files. For one object it is the file, unless it is an existing
 *     folder or {@code intoFolder} is set
 * @param delete whether to delete the files that only the target has
 */
public record Downloads(StorePath source, Path target, boolean intoFolder, boolean delete) {

  private static final int MAX_SHOWN_CHARS = 200;

  /** Creates a copy that deletes nothing. */
  public Downloads(StorePath source, Path target, boolean intoFolder) {
    this(source, target, intoFolder, false);
  }

  /**
   * Copies the objects that this machine does not have yet. Blocks.
   *
   * @return the folder or the file that was written
   */
  public Path run(ObjectStore store, TransferPool pool) {
    requireBucket(store.buckets());
    List<ObjectInfo> listed = store.list(source.bucket(), source.path());
    Map<String, ObjectInfo> below = filesBelow(listed);
    Optional<ObjectInfo> exact =
        listed.stream()
            .filter(each -> !source.isFolder() && each.key().equals(source.path()))
            .findFirst();
    if (exact.isEmpty()) {
      requireAny(below, listed);
      copyFolder(select(below, store, pool.progress()), pool);
      return target;
    } else if (delete) {
      throw new RuntimeFailure.Invalid(ExtraFiles.describeSingleSource(source));
    }
    if (!below.isEmpty()) {
      pool.progress()
          .printNotice(
              "[%s] is both an object and a folder; this copies the object, and [%s] the folder"
                  .formatted(source, source.asFolder()));
    }
    if (intoFolder || Files.isDirectory(target)) {
      String name = source.path().substring(source.path().lastIndexOf('/') + 1);
      copy(select(Map.of(name, exact.get()), store, pool.progress()), pool);
    } else {
      copyToTarget(exact.get(), store, pool);
    }
    return target;
  }

  private void copyFolder(List<FileDownload> named, TransferPool pool) {
    if (delete && ClusterFolders.hasClusterData(target)) {
      throw new RuntimeFailure.Invalid(
          "[%s] has the data or the keys of a cluster; name another folder, or leave --delete out"
              .formatted(target));
    }
    boolean existed = Files.isDirectory(target);
    List<FileDownload> resolved = copy(named, pool);
    try {
      if (existed) {
        List<FileDownload> all = Stream.concat(named.stream(), resolved.stream()).toList();
        new ExtraLocalFiles(target.toRealPath(), all, pool.progress())
            .deleteOrReport(delete, pool.progress());
      }
    } catch (IOException failed) {
      throw unusableTarget(failed);
    }
  }

  private void copyToTarget(ObjectInfo object, ObjectStore store, TransferPool pool) {
    try {
      OutputFile output = OutputFile.of(target);
      if (output.stream()) {
        pool.run(List.of(new StreamDownload(store, source, object.size(), output)));
      } else {
        copy(
            List.of(new FileDownload(store, source.bucket(), object, target.toAbsolutePath())),
            pool);
      }
    } catch (IOException failed) {
      throw unusableTarget(failed);
    }
  }

  private RuntimeFailure unusableTarget(IOException failed) {
    return new RuntimeFailure.Invalid(
        "[%s] cannot be used (%s); name another target".formatted(target, failed.getMessage()));
  }

  static boolean isFolderMarker(ObjectInfo object) {
    return object.key().endsWith("/") && object.size() == 0;
  }

  private void requireBucket(List<String> buckets) {
    if (!buckets.contains(source.bucket())) {
      throw new RuntimeFailure.Invalid(
          "the bucket [%s] does not exist; the store has %s"
              .formatted(source.bucket(), buckets.isEmpty() ? "none" : shown(buckets.toString())));
    }
  }

  /** Returns the objects by their relative keys, without the markers of empty folders. */
  private Map<String, ObjectInfo> filesBelow(List<ObjectInfo> listed) {
    String prefix = source.asFolder().path();
    var below = new LinkedHashMap<String, ObjectInfo>();
    for (ObjectInfo each : listed) {
      if (each.key().startsWith(prefix) && !isFolderMarker(each)) {
        below.put(each.key().substring(prefix.length()), each);
      }
    }
    return below;
  }

  private void requireAny(Map<String, ObjectInfo> below, List<ObjectInfo> listed) {
    if (below.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "[%s] is neither an object nor a folder with objects; %s"
              .formatted(
                  source,
                  listed.isEmpty()
                      ? "check the path, which has no wildcards"
                      : "a similar key is [%s]".formatted(shown(listed.getFirst().key()))));
    }
  }

  private static String shown(String text) {
    return HealthIssue.oneLine(text, MAX_SHOWN_CHARS);
  }

  /** Returns the downloads into the target folder, and reports the keys that cannot be files. */
  private List<FileDownload> select(
      Map<String, ObjectInfo> objects, ObjectStore store, CopyProgress progress) {
    if (Files.exists(target) && !Files.isDirectory(target)) {
      throw new RuntimeFailure.Invalid(
          "[%s] is not a folder; name a folder for [%s]".formatted(target, source));
    }
    Path root = target.toAbsolutePath();
    var names = new FileNames(root, objects.keySet());
    var downloads = new ArrayList<FileDownload>();
    objects.forEach((relative, object) ->
        names
            .findProblem(relative)
            .ifPresentOrElse(
                problem ->
                    progress.reportProblem(
                        new StorePath(source.bucket(), object.key()),
                        problem + "; copy it by itself to a file with another name"),
                () ->
                    downloads.add(
                        new FileDownload(store, source.bucket(), object, root.resolve(relative)))));
    return downloads;
  }

  /** Returns the downloads with the files that their links lead to. */
  private static List<FileDownload> copy(List<FileDownload> named, TransferPool pool) {
    List<FileDownload> downloads = DownloadTargets.resolve(named, pool.progress());
    pool.run(withSharedLookups(downloads));
    Set<String> stems =
        downloads.stream().map(each -> FileDownload.stemOf(each.partialFile())).collect(toSet());
    downloads.stream()
        .map(FileDownload::folder)
        .distinct()
        .filter(Files::isDirectory)
        .forEach(folder -> deletePartialFiles(folder, stems, pool.progress()));
    return downloads;
  }

  private static List<FileDownload> withSharedLookups(List<FileDownload> downloads) {
    int small = (int) downloads.stream().filter(TransferPool::isSmall).count();
    if (small == 0) {
      return downloads;
    }
    var opener = NeighbourSource.openerOf(downloads.getFirst().store(), small);
    return downloads.stream()
        .map(each -> TransferPool.isSmall(each) ? each.withOpener(opener) : each)
        .toList();
  }

  /** Deletes what interrupted copies of other versions have left. */
  private static void deletePartialFiles(Path folder, Set<String> stems, CopyProgress progress) {
    try (DirectoryStream<Path> partials =
        Files.newDirectoryStream(folder, FileDownload::isPartialFile)) {
      for (Path each : partials) {
        if (stems.contains(FileDownload.stemOf(each))) {
          Files.deleteIfExists(each);
        }
      }
    } catch (IOException failed) {
      progress.printNotice("[%s] may still have partial files: %s".formatted(folder, failed));
    }
  }
}
