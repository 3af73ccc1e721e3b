package io.cusinart.cli.submit;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.ResultFile;
import io.cusinart.core.storage.files.OutputFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The local folder that receives the files of a program. A file gets its name only when it is
 * complete. Not thread-safe; methods block.
 */
final class ResultFolder {

  /** An incomplete file, with the id of the process that writes it. */
  private static final Pattern PART = Pattern.compile("\\.cusinart-fetch-(\\d{1,18})\\.part");

  private final Path folder;
  private final boolean replace;
  private final Set<Path> prepared = new HashSet<>();

  /**
   * Creates nothing yet.
   *
   * @param replace true if existing files may be replaced
   */
  ResultFolder(Path folder, boolean replace) throws IOException {
    this.folder = Files.exists(folder) ? folder.toRealPath() : folder.toAbsolutePath().normalize();
    this.replace = replace;
  }

  /**
   * Returns the files that have not been fetched before, which their size and time show.
   *
   * @throws RuntimeFailure.Invalid if one of them must not be written
   */
  List<ResultFile> selectMissing(List<ResultFile> files) throws IOException {
    var missing = new ArrayList<ResultFile>();
    var existing = new ArrayList<Path>();
    for (ResultFile file : files) {
      Path target = targetOf(file);
      boolean exists = Files.exists(target, LinkOption.NOFOLLOW_LINKS);
      if (replace || !exists) {
        missing.add(file);
      } else if (Files.size(target) != file.size()
          || Files.getLastModifiedTime(target).toMillis() != file.modifiedMillis()) {
        existing.add(target);
      }
    }
    if (!existing.isEmpty()) {
      String more = existing.size() == 1 ? "" : " and " + (existing.size() - 1) + " more";
      throw new RuntimeFailure.Invalid(
          "nothing was fetched, because it would replace %s%s; name another folder with --to, or add --force"
              .formatted(existing.getFirst(), more));
    }
    return missing;
  }

  /** Refuses symbolic links below the folder, because they may lead out of it. */
  private Path targetOf(ResultFile file) {
    Path target = ResultFile.resolve(folder, file.path());
    for (Path each = target; each != null && each.startsWith(folder); each = each.getParent()) {
      boolean last = each.equals(target);
      if (Files.exists(each, LinkOption.NOFOLLOW_LINKS)
          && !(last
              ? Files.isRegularFile(each, LinkOption.NOFOLLOW_LINKS)
              : Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS))) {
        throw new RuntimeFailure.Invalid(
            "%s cannot be fetched, because %s is %s; name another folder with --to"
                .formatted(
                    file.name(),
                    each,
                    Files.isSymbolicLink(each)
                        ? "a symbolic link"
                        : last ? "not a regular file" : "not a folder"));
      }
    }
    return target;
  }

  /**
   * Writes a file, and returns it as it was when it was read.
   *
   * @param parts returns the part of the file at an offset
   */
  ResultFile save(ResultFile file, LongFunction<ResultFile.Part> parts) throws IOException {
    Path target = targetOf(file);
    Path parent = Objects.requireNonNull(target.getParent());
    if (prepared.add(parent)) {
      deleteAbandonedParts(Files.createDirectories(parent));
    }
    Path part = parent.resolve(".cusinart-fetch-" + ProcessHandle.current().pid() + ".part");
    // Ctrl-C ends the JVM without running the finally block.
    part.toFile().deleteOnExit();
    try {
      var output = new OutputFile(target, false);
      ResultFile copied = copy(parts, output, part);
      Files.setLastModifiedTime(part, FileTime.fromMillis(copied.modifiedMillis()));
      if (replace) {
        output.replaceWith(part);
      } else {
        Files.move(part, target);
      }
      return copied;
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /** Deletes the incomplete files of commands that were killed. */
  private static void deleteAbandonedParts(Path parent) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(parent)) {
      for (Path each : files) {
        Matcher part = PART.matcher(String.valueOf(each.getFileName()));
        if (part.matches()
            && ProcessHandle.of(Long.parseLong(part.group(1)))
                .filter(writer -> !writer.equals(ProcessHandle.current()))
                .isEmpty()) {
          Files.deleteIfExists(each);
        }
      }
    }
  }

  private static ResultFile copy(
      LongFunction<ResultFile.Part> parts, OutputFile output, Path temporary) throws IOException {
    try (var out =
        output.openTemporary(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      ResultFile.Part part = parts.apply(0);
      ResultFile file = part.file();
      while (true) {
        ByteBuffer bytes = part.bytes();
        if (!part.file().equals(file) || (!bytes.hasRemaining() && file.size() > 0)) {
          throw new RuntimeFailure.Invalid(
              "%s has changed while it was fetched; repeat the command when the program has finished writing it"
                  .formatted(file.name()));
        }
        while (bytes.hasRemaining()) {
          out.write(bytes);
        }
        if (out.position() >= file.size()) {
          out.force(false);
          return file;
        }
        part = parts.apply(out.position());
      }
    }
  }
}
