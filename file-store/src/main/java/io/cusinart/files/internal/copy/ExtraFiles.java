package io.cusinart.files.internal.copy;

import java.util.List;

/** The files that only the target of a folder's copy has. Its methods block. */
interface ExtraFiles {

  /** The target may be a home directory, which a mere warning must not search completely. */
  int MAX_COUNTED = 1_000;

  /** Returns the paths below the target of up to this number of files, in order. */
  List<String> find(int max);

  /**
   * Deletes a file that was found, unless it must stay after all.
   *
   * @return whether it was deleted
   */
  boolean delete(String path);

  /** Deletes the files if that is wanted and the copy is complete; otherwise warns of them. */
  default void deleteOrReport(boolean delete, CopyProgress progress) {
    if (delete && progress.counts().failed() == 0) {
      for (String each : find(Integer.MAX_VALUE)) {
        if (delete(each)) {
          progress.countDeleted(each);
        }
      }
      return;
    }
    List<String> paths = find(MAX_COUNTED);
    if (!paths.isEmpty()) {
      progress.printNotice(
          "warning: the target has %s%s that the source lacks: %s; %s"
              .formatted(
                  paths.size() == MAX_COUNTED ? "at least " : "",
                  paths.size() == 1 ? "1 file" : paths.size() + " files",
                  CopyProgress.abbreviate(paths),
                  delete
                      ? "nothing was deleted, because the copy is incomplete"
                      : "--delete removes such files"));
    }
  }

  /** Returns the message for {@code --delete} with a source that is one file. */
  static String describeSingleSource(Object source) {
    return "--delete needs a folder as the source, but [%s] is one file; leave the option out"
        .formatted(source);
  }
}
