package io.cusinart.files.internal.copy;

import static java.util.stream.Collectors.toMap;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.ObjectInfo;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.internal.copy.LocalFiles.LocalFile;
import io.cusinart.files.internal.objects.ClusterObjectStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The copy of a local folder or file into the store. Immutable.
 *
 * @param target the folder for the files. For one file it is the key, unless it ends with a slash
 *     or has objects below it
 * @param delete whether to delete the files that only the target has
 */
public record Uploads(Path source, StorePath target, boolean delete) {

  /** Creates a copy that deletes nothing. */
  public Uploads(Path source, StorePath target) {
    this(source, target, false);
  }

  /**
   * Checks the arguments.
   *
   * @throws IllegalArgumentException if the source is missing, or the target is not a plain path
   */
  public Uploads {
    if (Files.notExists(source, LinkOption.NOFOLLOW_LINKS)) {
      throw new IllegalArgumentException(
          "[%s] does not exist; name a local folder or file".formatted(source.toAbsolutePath()));
    }
    if (delete && !Files.isDirectory(source)) {
      throw new IllegalArgumentException(ExtraFiles.describeSingleSource(source));
    }
    if (!FileNames.isPlainPath(target.resolve("file").path())) {
      throw new IllegalArgumentException(
          "[%s] has an empty part, . or .., which would become a part of the keys; remove it"
              .formatted(target));
    }
  }

  /**
   * Copies the files that the store does not have yet, and creates the bucket if necessary. Blocks.
   *
   * @return the folder or the object that was written
   */
  public StorePath run(ObjectStore store, TransferPool pool) {
    CopyProgress progress = pool.progress();
    LocalFiles.Listing listing = LocalFiles.list(source, progress);
    List<LocalFile> files = listing.files();
    if (files.isEmpty()) {
      throw new RuntimeFailure.Invalid("[%s] has no files that can be copied".formatted(source));
    }
    if (!store.buckets().contains(target.bucket())) {
      store.createBucket(target.bucket());
      progress.printNotice("created the bucket " + target.bucket());
    }
    StorePath folder = target.asFolder();
    Map<String, ObjectInfo> existing =
        store.list(folder.bucket(), folder.path()).stream()
            .collect(toMap(ObjectInfo::key, each -> each));
    var objects = (ClusterObjectStore) store;
    if (!Files.isDirectory(source) && !target.isFolder() && existing.isEmpty()) {
      Optional<ObjectInfo> earlier = store.stat(target.bucket(), target.path());
      pool.run(List.of(new FileUpload(objects, source, files.getFirst().size(), target, earlier)));
      return target;
    }
    var uploads = new ArrayList<FileUpload>();
    for (LocalFile each : files) {
      StorePath place = folder.resolve(each.relative());
      Optional<ObjectInfo> earlier = Optional.ofNullable(existing.get(place.path()));
      uploads.add(new FileUpload(objects, each.path(), each.size(), place, earlier));
    }
    pool.run(uploads, FileUpload::copyTogether);
    if (!Files.isDirectory(source)) {
      return uploads.getFirst().target();
    }
    new ExtraObjects(store, folder, existing, listing).deleteOrReport(delete, progress);
    return folder;
  }
}
