package io.cusinart.childjvms.driver;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lists and reads the files in a program's working directory, which after its end are those that it
 * has written or changed. Checks them against the manifest, and follows no symbolic link.
 * Stateless; methods block.
 */
record ProgramResults(WorkFiles work, ProgramStatus status, ResultManifest manifest) {

  /** The number of files that the end of a program's output names. */
  private static final int PREVIEW_FILES = 10;

  /** Limits the size of a reply, together with the length of the paths. */
  private static final int PAGE_FILES = 20_000;

  private static final int PAGE_CHARS = 1 << 20;

  static ProgramResults of(HostedProgram program) {
    return new ProgramResults(program.work(), program.status(), program.manifest());
  }

  /** Returns the first few files. */
  ResultFile.Listing preview() {
    return list(0, PREVIEW_FILES);
  }

  /** Returns as many files as fit into a reply, after skipping some. */
  ResultFile.Listing list(long offset) {
    return list(offset, PAGE_FILES);
  }

  private ResultFile.Listing list(long offset, int maxFiles) {
    List<WorkFiles.Entry> entries = work.list();
    List<ResultFile> regular =
        manifest.complete(
            entries.stream()
                .filter(WorkFiles.Entry::regular)
                .sorted(Comparator.comparing(WorkFiles.Entry::path))
                .map(this::describe)
                .toList());
    var page = new ArrayList<ResultFile>();
    int chars = 0;
    for (long i = offset; i < regular.size() && page.size() < maxFiles && chars < PAGE_CHARS; i++) {
      page.add(regular.get((int) i));
      chars += page.getLast().path().length();
    }
    long skipped =
        entries.stream()
            .filter(each ->
                !each.regular() && !Files.isDirectory(each.path(), LinkOption.NOFOLLOW_LINKS))
            .count();
    return new ResultFile.Listing(page, regular.size(), (int) skipped, status.runs());
  }

  private ResultFile describe(WorkFiles.Entry file) {
    String path = ResultFile.encode(work.directory(), file.path());
    return new ResultFile(path, file.size(), file.modified().toMillis());
  }

  /**
   * Returns the part of a file that begins at an offset.
   *
   * @param path as in a {@link ResultFile}; null if the request lacks it
   * @throws RuntimeFailure.Invalid if there is no such regular file, or it is unreadable or damaged
   */
  ResultFile.Part read(@Nullable String path, long offset) {
    if (path == null) {
      throw new RuntimeFailure.Invalid("the request names no file");
    }
    try {
      Path file = find(path);
      try (InputStream in = Channels.newInputStream(Files.newByteChannel(file).position(offset))) {
        var bytes = ByteBuffer.wrap(in.readNBytes(CodeFile.CHUNK_BYTES));
        BasicFileAttributes after = Files.readAttributes(file, BasicFileAttributes.class);
        var part =
            new ResultFile.Part(
                new ResultFile(path, after.size(), after.lastModifiedTime().toMillis()), bytes);
        Optional<String> damage = manifest.findDamage(part, offset);
        if (damage.isPresent()) {
          throw damaged(path, damage.get());
        }
        return part;
      }
    } catch (NoSuchFileException _) {
      if (manifest.files().containsKey(path)) {
        throw damaged(path, "it is missing");
      }
      throw new RuntimeFailure.Invalid(
          "%1$s has no regular file [%2$s]; `cusinart fetch --list %1$s` lists its files"
              .formatted(status.name(), path));
    } catch (IOException failed) {
      throw new RuntimeFailure.Invalid(
          "the worker cannot read [%s] of %s: %s"
              .formatted(path, status.name(), DriverDisk.describe(failed, work.directory())));
    }
  }

  private RuntimeFailure damaged(String path, String difference) {
    return new RuntimeFailure.Invalid(
        "[%s] has changed since %s ended: %s; check %s on worker %s, or submit the program again"
            .formatted(path, status.name(), difference, work.directory(), status.worker()));
  }

  private Path find(String path) throws IOException {
    // Only the folders above the working directory may be links.
    Path folder = work.directory().resolveSibling("").toRealPath();
    Path file = ResultFile.resolve(folder.resolve(work.directory().getFileName()), path);
    if (!Files.isRegularFile(file) || !file.toRealPath().equals(file)) {
      throw new NoSuchFileException(path);
    }
    return file;
  }
}
