package io.cusinart.core.internal.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The build on this node's class path. It is read when a peer first asks for it, and hashed only if
 * it has to be shipped. Thread-safe; methods block.
 */
final class LocalBuild {
  /** The digest, the entry in which each of its keys was found first, and the entries to ship. */
  private record Scan(
      BuildDigest digest,
      String sample,
      Map<String, Path> sources,
      Map<Path, Optional<Payload>> entries) {}

  private final ClassPath classPath;
  private final long maxFolderBytes;
  private final boolean mayBeShipped;
  private final Map<String, Path> entriesByHash = new HashMap<>();
  private @Nullable Scan scan;
  private @Nullable List<CodeFile> files;

  /**
   * Creates a build without reading it.
   *
   * @param mayBeShipped true to keep a packed copy of class folders, which an IDE may rebuild
   */
  LocalBuild(ClassPath classPath, long maxFolderBytes, boolean mayBeShipped) {
    this.classPath = classPath;
    this.maxFolderBytes = maxFolderBytes;
    this.mayBeShipped = mayBeShipped;
  }

  long stamp() {
    return classPath.stamp();
  }

  /**
   * Returns the checksums of the contents.
   *
   * @throws RuntimeFailure.Invalid if the class path cannot be read; also from the other methods
   */
  BuildDigest digest() {
    return scan().digest();
  }

  /** Returns the name of one file, by which a worker can often tell that it lacks the build. */
  String sample() {
    return scan().sample();
  }

  /** Names the build of a package by its jar or folder and its checksum. */
  String describe(String key) {
    Scan known = scan();
    return "%s with checksum %s"
        .formatted(
            known.sources().get(key),
            HexFormat.of().toHexDigits(known.digest().sums().getOrDefault(key, 0L), 8));
  }

  private synchronized Scan scan() {
    if (scan == null) {
      if (!classPath.problem().isEmpty()) {
        throw new RuntimeFailure.Invalid(classPath.problem());
      }
      if (classPath.hasChanged()) {
        throw new RuntimeFailure.Invalid(
            "a jar on its class path has changed since it started; start the program again");
      }
      try {
        scan = readEntries();
      } catch (IOException failed) {
        throw unreadable(failed);
      }
    }
    return scan;
  }

  private static RuntimeFailure unreadable(IOException failed) {
    return new RuntimeFailure.Invalid("its class path cannot be read: " + failed.getMessage());
  }

  private Scan readEntries() throws IOException {
    var digest = new BuildDigest.Builder();
    var sources = new HashMap<String, Path>();
    var entries = new LinkedHashMap<Path, Optional<Payload>>();
    for (Path entry : ClassPath.withManifestEntries(classPath.entries())) {
      var keys = new HashSet<String>();
      Optional<Payload> packed = Optional.empty();
      if (Files.isDirectory(entry)) {
        SortedMap<String, byte[]> contents = ClassFolder.read(entry, maxFolderBytes);
        contents.forEach((name, bytes) -> digest.add(name, crcOf(bytes)).ifPresent(keys::add));
        packed = mayBeShipped ? Optional.of(new Payload(ClassFolder.pack(contents))) : packed;
      } else {
        try (var jar = new ZipFile(entry.toFile())) {
          jar.stream()
              .filter(Predicate.not(ZipEntry::isDirectory))
              .forEach(file -> digest.add(file.getName(), file.getCrc()).ifPresent(keys::add));
        }
      }
      keys.forEach(key -> sources.putIfAbsent(key, entry));
      if (!keys.isEmpty()) {
        entries.put(entry, packed);
      }
    }
    return new Scan(digest.build(), digest.sample(), sources, entries);
  }

  private static long crcOf(byte[] bytes) {
    var crc = new CRC32();
    crc.update(bytes);
    return crc.getValue();
  }

  /** Returns the files to ship, in the order of the class path, without the runtime's own jars. */
  synchronized List<CodeFile> files() {
    if (files == null) {
      var hashed = new ArrayList<CodeFile>();
      scan()
          .entries()
          .forEach((entry, packed) -> {
            CodeFile file = hash(entry, packed);
            entriesByHash.put(file.hash(), entry);
            hashed.add(file);
          });
      files = List.copyOf(hashed);
    }
    return files;
  }

  private static CodeFile hash(Path entry, Optional<Payload> packed) {
    String name = String.valueOf(entry.getFileName());
    if (packed.isPresent()) {
      byte[] jar = packed.get().bytes();
      return new CodeFile(
          name, HexFormat.of().formatHex(CodeFile.newDigest().digest(jar)), jar.length);
    }
    try {
      return new CodeFile(name, CodeFile.hashOf(entry), Files.size(entry));
    } catch (IOException failed) {
      throw unreadable(failed);
    }
  }

  /** Returns the next chunk of one of the {@link #files}, which is empty at its end. */
  byte[] readChunk(String hash, long offset) {
    Path entry = entryOf(hash);
    Optional<Payload> packed = scan().entries().getOrDefault(entry, Optional.empty());
    if (packed.isPresent()) {
      byte[] jar = packed.get().bytes();
      int start = Math.clamp(offset, 0, jar.length);
      return Arrays.copyOfRange(
          jar, start, start + Math.min(CodeFile.CHUNK_BYTES, jar.length - start));
    }
    try {
      return CodeFile.readChunk(entry, offset);
    } catch (IOException _) {
      throw new RuntimeFailure.Invalid(
          entry + " has changed since the program started; start the program again");
    }
  }

  private synchronized Path entryOf(String hash) {
    Path entry = entriesByHash.get(hash);
    if (entry == null) {
      throw new RuntimeFailure.Invalid("its build has no file with the requested hash");
    }
    return entry;
  }
}
