package io.cusinart.cli.hosts;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The files that a host needs to run a node: the launcher, the jars of this process, and the
 * user's. Not thread-safe.
 */
final class Release {

  private static final String LAUNCHER = "libexec/launcher.sh";
  private static final String LIBRARIES = "user/";
  private static final int ID_LENGTH = 16;

  /** The files by their paths in the release, in the order of their class paths. */
  private final Map<String, Path> files;

  private final String checksums;
  private final long bytes;

  private Release(Map<String, Path> files) throws IOException {
    this.files = files;
    var sums = new StringBuilder();
    long total = 0;
    for (Map.Entry<String, Path> each : files.entrySet()) {
      sums.append(CodeFile.hashOf(each.getValue())).append("  ").append(each.getKey()).append('\n');
      total += Files.size(each.getValue());
    }
    this.checksums = sums.toString();
    this.bytes = total;
  }

  /** Returns the release of this process, with the jars of {@code --lib}. Reads all files. */
  static Release ofThisProcess(List<Path> libraries) {
    return of(classPath(), libraries);
  }

  static Release of(List<Path> jars, List<Path> libraries) {
    Path home = homeOf(jars.getFirst());
    var files = new LinkedHashMap<String, Path>();
    Stream.of("bin/cusinart", LAUNCHER, "libexec/training.sh")
        .forEach(name -> files.put(name, home.resolve(name)));
    jars.forEach(jar -> files.put("lib/" + nameOf(jar), jar));
    libraries.forEach(jar -> files.put(LIBRARIES + files.size() + "-" + nameOf(jar), jar));
    try {
      return new Release(files);
    } catch (IOException failed) {
      throw new UncheckedIOException("this installation cannot be read: " + failed, failed);
    }
  }

  private static List<Path> classPath() {
    return Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1))
        .map(entry -> Path.of(entry).toAbsolutePath())
        .toList();
  }

  private static String nameOf(Path jar) {
    return String.valueOf(jar.getFileName()).replaceAll("[^\\w.-]", "_");
  }

  /** Returns the directory with the launcher, in an unpacked archive or a checkout. */
  private static Path homeOf(Path jar) {
    return Stream.iterate(jar.getParent(), Objects::nonNull, Path::getParent)
        .flatMap(parent -> Stream.of(parent, parent.resolve("dist/files")))
        .filter(home -> Files.isRegularFile(jar) && Files.exists(home.resolve(LAUNCHER)))
        .findFirst()
        .orElseThrow(() ->
            new RuntimeFailure.Invalid(
                "%s is not a jar of an installation; run bin/cusinart of the archive, or ./cusinart of a checkout"
                    .formatted(jar)));
  }

  /** Returns the functions of the launcher, with which a host finds its Java. */
  String launcher() {
    Path file = Objects.requireNonNull(files.get(LAUNCHER));
    try {
      return Files.readString(file);
    } catch (IOException failed) {
      throw new UncheckedIOException("%s cannot be read: %s".formatted(file, failed), failed);
    }
  }

  /** Returns a name that depends on the contents of all files. */
  String id() {
    return Sha256.of(checksums).substring(0, ID_LENGTH);
  }

  long bytes() {
    return bytes;
  }

  /** Returns the paths of the user's jars in the release. */
  List<String> libraries() {
    return files.keySet().stream().filter(name -> name.startsWith(LIBRARIES)).toList();
  }

  /**
   * Writes a temporary archive of the files and their {@code SHA256SUMS}, with the system's tar.
   */
  Path pack() throws InterruptedException {
    try {
      Path directory = TemporaryDirectory.deleteOnExit(TemporaryDirectory.create());
      Path links = Files.createDirectory(directory.resolve("links"));
      for (Map.Entry<String, Path> each : files.entrySet()) {
        Path link = links.resolve(each.getKey());
        Files.createDirectories(link.resolveSibling(""));
        Files.createSymbolicLink(link, each.getValue());
      }
      Files.writeString(links.resolve("SHA256SUMS"), checksums);
      LocalTool.run(links, List.of("tar", "-chf", "../release.tar", "."));
      return directory.resolve("release.tar");
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "the installation cannot be packed in %s (%s); check that tar is installed and the disk has space"
              .formatted(System.getProperty("java.io.tmpdir"), failed.getMessage()),
          failed);
    }
  }
}
