package io.cusinart.core.code;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A jar or class folder inside an executable jar of Spring Boot. It is read in place, because a
 * container may have no writable directory. A {@link ClassPath} lists it as a path that continues
 * below the archive, such as {@code /app.jar/BOOT-INF/classes}. Immutable; methods block.
 *
 * @param name the name in the archive, without a final slash
 */
record NestedEntry(Path archive, String name) {
  private static final Pattern BOOT_URL = Pattern.compile("jar:nested:(.+)/!(.+)!/");

  /** The registration of a class of Boot's launcher, which is not shipped. */
  private static final String LAUNCHER_SERVICE =
      "META-INF/services/java.nio.file.spi.FileSystemProvider";

  /** Reads a stream, which the caller closes. */
  interface StreamReader<T> {
    T read(InputStream in) throws IOException;
  }

  /** Returns the path for a URL of Boot's class loader; empty for any other URL. */
  static Optional<Path> pathOf(URL url) {
    Matcher parts = BOOT_URL.matcher(url.toString());
    if (!parts.matches()) {
      return Optional.empty();
    }
    // URLDecoder is meant for forms, in which a plus sign is a space.
    String archive = URLDecoder.decode(parts.group(1).replace("+", "%2B"), UTF_8);
    return Optional.of(new File(archive, parts.group(2)).toPath());
  }

  /** Returns the entry that a path names; empty unless one of its ancestors is a regular file. */
  static Optional<NestedEntry> at(Path path) {
    Path existing = path;
    while (existing != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    if (existing == null || existing.equals(path) || !Files.isRegularFile(existing)) {
      return Optional.empty();
    }
    String name = existing.relativize(path).toString().replace(File.separatorChar, '/');
    return Optional.of(new NestedEntry(existing, name));
  }

  /** Returns the application's files in {@code META-INF}, which Boot leaves at the top level. */
  static SortedMap<String, byte[]> readMetadata(Path archive, long maxBytes) throws IOException {
    var contents = new TreeMap<String, byte[]>();
    new NestedEntry(archive, "META-INF")
        .readFolder(maxBytes)
        .forEach((file, bytes) -> contents.put("META-INF/" + file, bytes));
    contents.remove(LAUNCHER_SERVICE);
    return contents;
  }

  /** Returns the size of a jar; empty if this is a folder. */
  Optional<Long> jarSize() throws IOException {
    try (var zip = new ZipFile(archive.toFile())) {
      return Optional.ofNullable(zip.getEntry(name))
          .filter(entry -> !entry.isDirectory())
          .map(ZipEntry::getSize);
    }
  }

  /** Reads the bytes of a jar. */
  <T> T readJar(StreamReader<T> reader) throws IOException {
    try (var zip = new ZipFile(archive.toFile())) {
      ZipEntry entry = zip.getEntry(name);
      if (entry == null) {
        throw new IOException("%s has no entry %s".formatted(archive, name));
      }
      try (InputStream in = zip.getInputStream(entry)) {
        return reader.read(in);
      }
    }
  }

  /** Returns the next chunk of a jar, which is empty at its end. */
  byte[] readChunk(long offset) throws IOException {
    return readJar(in -> {
      in.skipNBytes(offset);
      return in.readNBytes(CodeFile.CHUNK_BYTES);
    });
  }

  /** Returns the files of a folder by their names below it. */
  SortedMap<String, byte[]> readFolder(long maxBytes) throws IOException {
    var contents = new TreeMap<String, byte[]>();
    String prefix = name + "/";
    long bytes = 0;
    try (var zip = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (entry.isDirectory() || !entry.getName().startsWith(prefix)) {
          continue;
        }
        bytes += entry.getSize();
        if (bytes > maxBytes) {
          throw new IOException(
              "%s of %s has more than %s bytes (%s); remove large resources, or raise the limit"
                  .formatted(name, archive, maxBytes, CodeSettings.MAX_BUILD_BYTES));
        }
        try (InputStream in = zip.getInputStream(entry)) {
          contents.put(entry.getName().substring(prefix.length()), in.readAllBytes());
        }
      }
    }
    return contents;
  }

  /** Reads a jar that is either nested or a file. */
  static <T> T readAnyJar(Path jar, StreamReader<T> reader) throws IOException {
    Optional<NestedEntry> nested = at(jar);
    if (nested.isPresent()) {
      return nested.get().readJar(reader);
    }
    try (InputStream in = Files.newInputStream(jar)) {
      return reader.read(in);
    }
  }
}
