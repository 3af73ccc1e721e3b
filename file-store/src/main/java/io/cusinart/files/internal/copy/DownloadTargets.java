package io.cusinart.files.internal.copy;

import io.cusinart.core.storage.files.OutputFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Follows the symbolic links among the targets of a download, which stay links. Stateless. */
final class DownloadTargets {

  private record Resolved(FileDownload download, boolean isLink) {}

  private DownloadTargets() {}

  /** Returns one download for each regular file that is written, and accounts for the others. */
  static List<FileDownload> resolve(List<FileDownload> named, CopyProgress progress) {
    var all = new ArrayList<Resolved>();
    for (FileDownload each : named) {
      try {
        all.add(resolve(each));
      } catch (IOException failed) {
        progress.reportProblem(
            each.name(), "[%s] cannot be written: %s".formatted(each.file(), failed.getMessage()));
      }
    }
    // A file gets the object of its own name rather than that of a link to it.
    all.sort(Comparator.comparing(Resolved::isLink));
    var byFile = new LinkedHashMap<Path, FileDownload>();
    all.forEach(each -> addOnce(each.download(), byFile, progress));
    return List.copyOf(byFile.values());
  }

  private static Resolved resolve(FileDownload named) throws IOException {
    OutputFile output = OutputFile.of(named.file());
    var download = new FileDownload(named.store(), named.bucket(), named.object(), output.path());
    boolean isLink = Files.isSymbolicLink(named.file());
    if (output.stream()) {
      throw new IOException(
          "it is a pipe, a socket or a device; move it away, or name it as the target of this object");
    } else if (isLink && !Files.isDirectory(download.folder())) {
      throw new IOException("it is a symbolic link into a missing folder; correct or remove it");
    }
    return new Resolved(download, isLink);
  }

  private static void addOnce(
      FileDownload next, Map<Path, FileDownload> byFile, CopyProgress progress) {
    FileDownload earlier = byFile.putIfAbsent(next.file(), next);
    if (earlier == null) {
      return;
    }
    if (earlier.object().etag().equals(next.object().etag())) {
      progress.expectFile(next.size());
      progress.countUnchanged(next.size());
    } else {
      progress.reportProblem(
          next.name(),
          "because of a symbolic link, [%s] is also the file for [%s]; remove the link"
              .formatted(next.file(), earlier.name()));
    }
  }
}
