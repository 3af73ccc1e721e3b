package io.cusinart.files.internal.copy;

import static java.util.stream.Collectors.toSet;

import io.cusinart.files.ObjectInfo;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.internal.copy.LocalFiles.LocalFile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The objects in a folder of the store that the source of an upload lacks. Immutable.
 *
 * @param existing the objects that the folder had before the upload, by their keys
 */
record ExtraObjects(
    ObjectStore store,
    StorePath folder,
    Map<String, ObjectInfo> existing,
    LocalFiles.Listing source)
    implements ExtraFiles {

  @Override
  public List<String> find(int max) {
    Set<String> copied = source.files().stream().map(LocalFile::relative).collect(toSet());
    return existing.values().stream()
        .filter(each -> !Downloads.isFolderMarker(each))
        .map(each -> each.key().substring(folder.path().length()))
        .filter(path -> !copied.contains(path) && !isLeftOut(path))
        .sorted()
        .limit(max)
        .toList();
  }

  private boolean isLeftOut(String path) {
    return FileDownload.isPartialName(path.substring(path.lastIndexOf('/') + 1))
        || source.leftOut().stream().anyMatch(each -> path.startsWith(each + "/"));
  }

  /** Keeps an object that another client has written during the upload. */
  @Override
  public boolean delete(String path) {
    String key = folder.resolve(path).path();
    boolean unchanged =
        store.stat(folder.bucket(), key).equals(Optional.ofNullable(existing.get(key)));
    if (unchanged) {
      store.delete(folder.bucket(), key);
    }
    return unchanged;
  }
}
