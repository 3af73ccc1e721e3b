package io.cusinart.core.code;

import io.cusinart.core.serialization.Payload;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/**
 * The result of reading a class path. Immutable.
 *
 * @param classes the name of one class file of the digest from each entry that has one
 * @param sources the entry in which each key of the digest was found first
 * @param entries the entries to ship, which are all but those of the runtime; folders with their
 *     packed contents
 * @param secrets the {@link SecretFiles} of folders, which were left out
 */
record BuildScan(
    BuildDigest digest,
    List<String> classes,
    Map<String, Path> sources,
    Map<Path, Optional<Payload>> entries,
    List<Path> secrets) {

  /**
   * The way in which folders are read.
   *
   * @param pack true to keep a packed copy of each folder
   * @param recompiled folders whose classes this JVM may have loaded in an earlier version, so that
   *     they must equal no others
   */
  record Options(long maxFolderBytes, boolean pack, Set<Path> recompiled) {}

  /** Reads jars and folders, and those that the manifests of the jars name. Blocks. */
  static BuildScan read(List<Path> classPath, Options options) throws IOException {
    return read(classPath, new EntryReader(options, true));
  }

  /**
   * Like {@link #read}, but reads each jar only up to its first class, so that the digest and its
   * sources are incomplete. That is enough to ship the build.
   */
  static BuildScan outline(List<Path> classPath, Options options) throws IOException {
    return read(classPath, new EntryReader(options, false));
  }

  /** Reads the entries of an outline completely, and its folders from their packed copies. */
  BuildScan complete(Options options) throws IOException {
    var reader = new EntryReader(options, true);
    for (Map.Entry<Path, Optional<Payload>> each : entries.entrySet()) {
      Path entry = each.getKey();
      Optional<NestedEntry> nested = NestedEntry.at(entry);
      if (each.getValue().isPresent()) {
        var _ =
            reader.readJarStream(entry, new ByteArrayInputStream(each.getValue().get().bytes()));
      } else if (nested.isPresent()) {
        reader.readNested(entry, nested.get());
      } else {
        reader.readJar(entry);
      }
    }
    return new BuildScan(reader.digest.build(), classes, reader.sources, entries, secrets);
  }

  private static BuildScan read(List<Path> classPath, EntryReader reader) throws IOException {
    Set<Path> executable =
        classPath.stream()
            .flatMap(entry -> NestedEntry.at(entry).stream())
            .map(NestedEntry::archive)
            .collect(Collectors.toSet());
    long maxBytes = reader.options.maxFolderBytes();
    for (Path entry : ClassPath.withManifestEntries(classPath)) {
      Optional<NestedEntry> nested = NestedEntry.at(entry);
      if (Files.isDirectory(entry)) {
        reader.addFolder(entry, ClassFolder.read(entry, maxBytes));
      } else if (executable.contains(entry)) {
        reader.addFolder(entry, NestedEntry.readMetadata(entry, maxBytes));
      } else if (nested.isPresent()) {
        reader.readNested(entry, nested.get());
      } else {
        reader.readJar(entry);
      }
    }
    return new BuildScan(
        reader.digest.build(),
        List.copyOf(reader.classes.values()),
        reader.sources,
        reader.entries,
        List.copyOf(reader.secrets));
  }

  private static final class EntryReader {
    private final Options options;
    private final boolean wholeJars;
    private final Map<Path, String> classes = new LinkedHashMap<>();
    private final BuildDigest.Builder digest = new BuildDigest.Builder();
    private final Map<String, Path> sources = new HashMap<>();
    private final Map<Path, Optional<Payload>> entries = new LinkedHashMap<>();
    private final Set<Path> secrets = new TreeSet<>();

    EntryReader(Options options, boolean wholeJars) {
      this.options = options;
      this.wholeJars = wholeJars;
    }

    private Optional<String> add(Path entry, String name, long crc) {
      Optional<String> key = digest.add(name, crc);
      if (key.isPresent() && name.endsWith(".class")) {
        classes.putIfAbsent(entry, name);
      }
      return key;
    }

    private boolean needsMoreOf(Path jar) {
      return wholeJars || !classes.containsKey(jar);
    }

    void addFolder(Path folder, SortedMap<String, byte[]> files) throws IOException {
      var contents = new TreeMap<>(files);
      var search = new SecretFiles(folder);
      for (Map.Entry<String, byte[]> file : Map.copyOf(contents).entrySet()) {
        if (!file.getKey().endsWith(".class")) {
          search
              .findResource(folder.resolve(file.getKey()), file.getValue())
              .ifPresent(secret -> {
                contents.remove(file.getKey());
                secrets.add(secret);
              });
        }
      }
      var keys = new HashSet<String>();
      contents.forEach((name, bytes) -> {
        boolean unknown = name.endsWith(".class") && options.recompiled().contains(folder);
        Optional<String> key =
            name.equals(BuildDigest.APPLICATION_CONF)
                ? digest.addSettings(bytes)
                : add(folder, name, crcOf(bytes) ^ (unknown ? 1 : 0));
        key.ifPresent(keys::add);
      });
      boolean ofRuntime = contents.isEmpty() || Files.isDirectory(folder.resolve("io/cusinart"));
      if (isShipped(folder, keys, ofRuntime)) {
        entries.put(
            folder,
            options.pack()
                ? Optional.of(new Payload(ClassFolder.pack(contents)))
                : Optional.empty());
      }
    }

    private static long crcOf(byte[] bytes) {
      var crc = new CRC32();
      crc.update(bytes);
      return crc.getValue();
    }

    void readJar(Path file) throws IOException {
      var keys = new HashSet<String>();
      boolean ofRuntime;
      try (var jar = new ZipFile(file.toFile())) {
        ofRuntime = jar.size() == 0;
        for (var all = jar.entries(); all.hasMoreElements() && needsMoreOf(file); ) {
          ZipEntry entry = all.nextElement();
          String name = entry.getName();
          if (name.equals(BuildDigest.APPLICATION_CONF)) {
            try (InputStream in = jar.getInputStream(entry)) {
              digest.addSettings(in.readAllBytes()).ifPresent(keys::add);
            }
          } else if (!entry.isDirectory()) {
            add(file, name, entry.getCrc()).ifPresent(keys::add);
            ofRuntime |= keys.isEmpty() && BuildClassLoader.isApi(name.replace('/', '.'));
          }
        }
      }
      if (isShipped(file, keys, ofRuntime)) {
        entries.put(file, Optional.empty());
      }
    }

    void readNested(Path path, NestedEntry nested) throws IOException {
      if (nested.jarSize().isEmpty()) {
        addFolder(path, nested.readFolder(options.maxFolderBytes()));
      } else if (nested.readJar(in -> readJarStream(path, in))) {
        entries.put(path, Optional.empty());
      }
    }

    /** Reads a jar that is not a file, as {@link #readJar} does. Returns true if it is shipped. */
    private boolean readJarStream(Path path, InputStream bytes) throws IOException {
      var keys = new HashSet<String>();
      boolean ofRuntime = false;
      try (var jar = new ZipInputStream(new BufferedInputStream(bytes))) {
        for (ZipEntry entry = jar.getNextEntry();
            entry != null && needsMoreOf(path);
            entry = jar.getNextEntry()) {
          String name = entry.getName();
          if (name.equals(BuildDigest.APPLICATION_CONF)) {
            digest.addSettings(jar.readAllBytes()).ifPresent(keys::add);
          } else if (!entry.isDirectory()) {
            // The checksum may follow the contents.
            jar.closeEntry();
            add(path, name, entry.getCrc()).ifPresent(keys::add);
            ofRuntime |= BuildClassLoader.isApi(name.replace('/', '.'));
          }
        }
      }
      return isShipped(path, keys, ofRuntime);
    }

    /** Records the keys of an entry. It is shipped unless it has only the runtime's own files. */
    private boolean isShipped(Path entry, Set<String> keys, boolean ofRuntime) {
      keys.forEach(key -> sources.putIfAbsent(key, entry));
      return !keys.isEmpty() || !ofRuntime;
    }
  }
}
