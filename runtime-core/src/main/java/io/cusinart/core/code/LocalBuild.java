package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The build on this node's class path. It is read when a peer first asks for it, and hashed only if
 * it has to be shipped. Thread-safe; methods block.
 */
final class LocalBuild {
  private static final Logger LOG = LoggerFactory.getLogger(LocalBuild.class);

  private final ClassPath classPath;
  private final long maxFolderBytes;
  private final boolean mayBeShipped;
  private final Map<Path, CodeFile> hashed = new HashMap<>();
  private final Map<Path, String> checksums = new HashMap<>();

  /** The jars as they were last listed with a hash that a worker knew. */
  private final Map<Path, CodeFile> adopted = new HashMap<>();

  private @Nullable BuildScan outline;
  private @Nullable BuildScan scan;
  private Set<Path> recompiled = Set.of();
  private boolean listed;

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

  /** Returns the names of some class files, which takes much less time than the digest. */
  List<String> sampleClasses() {
    return outline().classes();
  }

  /** Names the build of a package by its jar or folder and its checksum. */
  String describe(String key) {
    BuildScan known = scan();
    return "%s with checksum %s"
        .formatted(
            known.sources().get(key),
            HexFormat.of().toHexDigits(known.digest().sums().getOrDefault(key, 0L), 8));
  }

  /** Makes the next comparison consider the folders that were compiled again meanwhile. */
  synchronized void checkFolders() {
    Set<Path> now = classPath.findRecompiledFolders();
    if (!now.equals(recompiled)) {
      recompiled = now;
      scan = null;
    }
  }

  private BuildScan.Options options() {
    return new BuildScan.Options(maxFolderBytes, mayBeShipped, recompiled);
  }

  private synchronized BuildScan outline() {
    if (outline == null) {
      if (classPath.hasChanged() || !classPath.findRecompiledFolders().isEmpty()) {
        throw changed();
      }
      try {
        outline = BuildScan.outline(classPath.entries(), options());
      } catch (IOException failed) {
        throw unreadable(failed);
      }
    }
    return outline;
  }

  private synchronized BuildScan scan() {
    if (scan == null) {
      // A client serves the entries that it can read; UnshippedClasses covers its other classes.
      if (!mayBeShipped && !classPath.problem().isEmpty()) {
        throw new RuntimeFailure.Invalid(classPath.problem());
      }
      if (classPath.hasChanged()) {
        throw changed();
      }
      try {
        scan =
            mayBeShipped
                ? outline().complete(options())
                : BuildScan.read(classPath.entries(), options());
      } catch (IOException failed) {
        throw unreadable(failed);
      }
    }
    return scan;
  }

  private static RuntimeFailure changed() {
    return new RuntimeFailure.Invalid(
        "a jar or class on its class path has changed since it started; start the program again");
  }

  private static RuntimeFailure unreadable(IOException failed) {
    return new RuntimeFailure.Invalid("its class path cannot be read: " + failed.getMessage());
  }

  /** Returns the files to ship, in the order of the class path, without the runtime's own jars. */
  List<CodeFile> files() {
    return files(Map.of());
  }

  /**
   * Like {@link #files()}, for a worker that knows the hashes of some jars. These are used only for
   * this list, so a wrong one affects no other worker, unless the jar can no longer be hashed.
   */
  synchronized List<CodeFile> files(Map<String, String> hashesByChecksum) {
    var files = new ArrayList<CodeFile>();
    var fresh = new HashMap<Path, CodeFile>();
    outline()
        .entries()
        .forEach((entry, packed) -> {
          Optional<CodeFile> known = Optional.ofNullable(hashed.get(entry));
          if (known.isEmpty() && packed.isEmpty()) {
            known = lookUp(entry, hashesByChecksum).or(() -> findReplaced(entry));
          }
          files.add(known.orElseGet(() -> fresh.computeIfAbsent(entry, _ -> hash(entry, packed))));
        });
    // A jar that was replaced after the scan would be shipped as if the program had loaded it.
    if (listed ? !areUnchanged(fresh.keySet()) : classPath.hasChanged()) {
      throw changed();
    }
    hashed.putAll(fresh);
    if (!listed && !outline().secrets().isEmpty()) {
      LOG.warn(
          "Private keys on the class path are not shipped, so tasks cannot read them, nor invitations, authorities and profiles: {}",
          outline().secrets());
    }
    listed = true;
    return List.copyOf(files);
  }

  private Optional<CodeFile> lookUp(Path jar, Map<String, String> hashesByChecksum) {
    if (Files.isDirectory(jar)) {
      return Optional.empty();
    }
    String hash = hashesByChecksum.get(checksums.computeIfAbsent(jar, LocalBuild::checksumOf));
    if (hash == null) {
      return Optional.empty();
    }
    CodeFile earlier = adopted.get(jar);
    long size = earlier == null ? OwnJars.sizeOf(jar) : earlier.size();
    var file = new CodeFile(String.valueOf(jar.getFileName()), hash, Math.max(0, size));
    adopted.put(jar, file);
    return Optional.of(file);
  }

  /** Returns a jar as it was before a rebuild or deletion, because workers may still have it. */
  private Optional<CodeFile> findReplaced(Path jar) {
    return Optional.ofNullable(adopted.get(jar))
        .filter(file -> OwnJars.sizeOf(jar) != file.size() || !areUnchanged(Set.of(jar)));
  }

  /** Returns the checksums of the jars that {@link #files} has hashed. */
  synchronized Map<String, String> checksumsByHash() {
    var byHash = new HashMap<String, String>();
    hashed.forEach((jar, file) -> byHash.computeIfAbsent(file.hash(), _ -> checksums.get(jar)));
    return byHash;
  }

  /** Checks jars that an earlier list had with a known hash. Others may have been rebuilt since. */
  private boolean areUnchanged(Set<Path> jars) {
    return jars.stream().allMatch(jar -> checksumOf(jar).equals(checksums.get(jar)));
  }

  private static String checksumOf(Path jar) {
    try {
      return CodeFile.checksumOf(jar);
    } catch (IOException failed) {
      throw unreadable(failed);
    }
  }

  private static CodeFile hash(Path entry, Optional<Payload> packed) {
    String name = String.valueOf(entry.getFileName());
    if (packed.isPresent()) {
      byte[] jar = packed.get().bytes();
      return new CodeFile(
          name, HexFormat.of().formatHex(CodeFile.newDigest().digest(jar)), jar.length);
    }
    try {
      NestedEntry nested = NestedEntry.at(entry).orElse(null);
      return nested == null
          ? new CodeFile(name, CodeFile.hashOf(entry), Files.size(entry))
          : new CodeFile(name, nested.readJar(CodeFile::hashOf), nested.jarSize().orElse(0L));
    } catch (IOException failed) {
      throw unreadable(failed);
    }
  }

  /** Returns the next chunk of one of the {@link #files}, which is empty at its end. */
  byte[] readChunk(String hash, long offset) {
    Path entry = entryOf(hash).getKey();
    Optional<Payload> packed = outline().entries().getOrDefault(entry, Optional.empty());
    if (packed.isPresent()) {
      byte[] jar = packed.get().bytes();
      int start = Math.clamp(offset, 0, jar.length);
      return Arrays.copyOfRange(
          jar, start, start + Math.min(CodeFile.CHUNK_BYTES, jar.length - start));
    }
    try {
      NestedEntry nested = NestedEntry.at(entry).orElse(null);
      return nested == null ? CodeFile.readChunk(entry, offset) : nested.readChunk(offset);
    } catch (IOException _) {
      throw new RuntimeFailure.Invalid(
          entry + " has changed since the program started; start the program again");
    }
  }

  /** Returns the one of the {@link #files} that has this hash. */
  CodeFile fileOf(String hash) {
    return entryOf(hash).getValue();
  }

  private synchronized Map.Entry<Path, CodeFile> entryOf(String hash) {
    if (findHashed(hash).isEmpty()) {
      // A worker may have lost a jar whose hash it knew.
      var _ = files();
    }
    return findHashed(hash)
        .orElseThrow(() ->
            classPath.hasChanged()
                ? changed()
                : new RuntimeFailure.Invalid("its build has no file with the requested hash"));
  }

  private Optional<Map.Entry<Path, CodeFile>> findHashed(String hash) {
    return hashed.entrySet().stream()
        .filter(each -> each.getValue().hash().equals(hash))
        .findFirst();
  }
}
