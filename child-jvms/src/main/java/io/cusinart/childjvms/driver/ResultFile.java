package io.cusinart.childjvms.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.ControlCharacters;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A regular file in the working directory of a program. Immutable.
 *
 * @param path its relative path, encoded as in a URI, which preserves the bytes of a name even if
 *     the worker or the command runs in a locale that cannot represent them
 */
public record ResultFile(String path, long size, long modifiedMillis) {

  /**
   * Some of the files of a program, ordered by path, with the damaged ones last.
   *
   * @param total the number of all its regular files
   * @param skipped the number of symbolic links and special files, which cannot be fetched
   * @param running true if the program may still change the files
   */
  public record Listing(List<ResultFile> files, int total, int skipped, boolean running) {}

  /**
   * A part of a file.
   *
   * @param file the file as it was after the part had been read
   * @param bytes the content, which is empty at the end of the file
   */
  public record Part(ResultFile file, ByteBuffer bytes) {}

  /** Rejects a missing path. */
  public ResultFile {
    requireNonNull(path, "path");
  }

  /** Returns the path for a person, without control characters. */
  public String name() {
    return ControlCharacters.mask(URLDecoder.decode(path.replace("+", "%2B"), UTF_8));
  }

  /** Returns the encoded path of a file relative to a folder that contains it. */
  static String encode(Path folder, Path file) {
    return file.toUri().toASCIIString().substring(prefixOf(folder).length());
  }

  /**
   * Returns the file that an encoded path names in a folder.
   *
   * @param folder an absolute and normalized path
   * @throws RuntimeFailure.Invalid if the path is malformed or leaves the folder
   */
  public static Path resolve(Path folder, String path) {
    try {
      Path file = Path.of(URI.create(prefixOf(folder) + path));
      if (file.startsWith(folder) && !file.equals(folder) && file.normalize().equals(file)) {
        return file;
      }
    } catch (IllegalArgumentException _) {
      // Reported below, like a path that leaves the folder.
    }
    throw new RuntimeFailure.Invalid(
        "[%s] is not a valid path of a file within %s"
            .formatted(ControlCharacters.mask(path), folder));
  }

  private static String prefixOf(Path folder) {
    String uri = folder.toUri().toASCIIString();
    return uri.endsWith("/") ? uri : uri + "/";
  }
}
