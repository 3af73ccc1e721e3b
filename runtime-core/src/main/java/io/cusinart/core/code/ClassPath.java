package io.cusinart.core.code;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.jspecify.annotations.Nullable;

/**
 * The jars and folders from which a class loader and its parents load classes. Immutable.
 *
 * @param entries in the order in which they are searched; some may name a {@link NestedEntry}
 * @param problem the reason why the entries are not all known; empty if they are
 * @param stamp a hash of the host and of the paths, sizes and modification times; never 0. Nodes
 *     with equal stamps use the same files, and need not compare their contents
 * @param folders the {@link FolderStamp} of each folder when the entries were listed
 */
public record ClassPath(
    ClassLoader loader,
    String host,
    List<Path> entries,
    String problem,
    long stamp,
    Map<Path, Long> folders) {

  private static final int MANIFEST_HEAD_BYTES = 1 << 16;

  /** Lists the entries of a class loader, without reading their contents. Blocks. */
  public static ClassPath of(ClassLoader loader, String host) {
    var entries = new ArrayList<Path>();
    chainOf(loader).forEach(each -> entries.addAll(0, entriesOf(each).orElse(List.of())));
    return of(loader, host, entries);
  }

  /** Returns this class path with a folder before its entries, which are listed again. */
  ClassPath withFirst(Path folder) {
    var all = new ArrayList<>(entries);
    all.addFirst(folder);
    return of(loader, host, all);
  }

  private static ClassPath of(ClassLoader loader, String host, List<Path> entries) {
    String problem = findProblem(loader).orElse("");
    var folders = new HashMap<Path, Long>();
    entries.stream()
        .filter(Files::isDirectory)
        .forEach(each -> folders.put(each, FolderStamp.of(each)));
    return new ClassPath(
        loader,
        host,
        List.copyOf(entries),
        problem,
        stampOf(host + problem, entries, folders),
        Map.copyOf(folders));
  }

  /** Returns the reason why the entries of a class loader or of a parent cannot be listed. */
  static Optional<String> findProblem(@Nullable ClassLoader loader) {
    return chainOf(loader).reversed().stream()
        .filter(each -> entriesOf(each).isEmpty())
        .findFirst()
        .map(each ->
            "its class loader %s does not load from plain jars and folders; use `cusinart submit` or a class path"
                .formatted(each.getClass().getName()));
  }

  /** Returns a class loader and its parents, without those of the JDK. */
  static List<ClassLoader> chainOf(@Nullable ClassLoader loader) {
    var chain = new ArrayList<ClassLoader>();
    ClassLoader platform = ClassLoader.getPlatformClassLoader();
    for (ClassLoader each = loader;
        each != null && !each.equals(platform);
        each = each.getParent()) {
      chain.add(each);
    }
    return chain;
  }

  private static Optional<List<Path>> entriesOf(ClassLoader loader) {
    if (loader instanceof URLClassLoader urls) {
      List<Optional<Path>> paths = Arrays.stream(urls.getURLs()).map(ClassPath::pathOf).toList();
      return paths.contains(Optional.<Path>empty())
          ? Optional.empty()
          : Optional.of(paths.stream().map(Optional::orElseThrow).toList());
    }
    if (!loader.equals(ClassLoader.getSystemClassLoader())) {
      return Optional.empty();
    }
    Stream<Path> modules =
        ModuleLayer.boot().configuration().modules().stream()
            .flatMap(module -> module.reference().location().stream())
            .filter(location -> "file".equals(location.getScheme()))
            .map(Path::of)
            .sorted();
    Stream<Path> listed =
        Arrays.stream(System.getProperty("java.class.path", "").split(File.pathSeparator))
            .filter(entry -> !entry.isEmpty())
            .map(entry -> Path.of(entry).toAbsolutePath().normalize());
    return Optional.of(Stream.concat(modules, listed).toList());
  }

  static Optional<Path> pathOf(URL url) {
    try {
      return url.getProtocol().equals("file")
          ? Optional.of(Path.of(url.toURI()))
          : NestedEntry.pathOf(url);
    } catch (URISyntaxException | IllegalArgumentException _) {
      return Optional.of(Path.of(url.getPath()));
    }
  }

  static long stampOf(String prefix, List<Path> entries, Map<Path, Long> folders) {
    var text = new StringBuilder(prefix);
    for (Path entry : entries) {
      File file = NestedEntry.at(entry).map(NestedEntry::archive).orElse(entry).toFile();
      text.append('\n').append(entry).append(' ').append(folders.getOrDefault(entry, 0L));
      if (file.isFile()) {
        text.append(' ').append(file.length()).append(' ').append(file.lastModified());
      }
    }
    return ByteBuffer.wrap(CodeFile.newDigest().digest(text.toString().getBytes(UTF_8))).getLong()
        | 1;
  }

  /** Tests if a jar was replaced since the entries were listed. */
  boolean hasChanged() {
    return stampOf(host + problem, entries, folders) != stamp;
  }

  /** Returns the folders whose classes were compiled again since they were listed. Blocks. */
  Set<Path> findRecompiledFolders() {
    return folders.entrySet().stream()
        .filter(each -> FolderStamp.of(each.getKey()) != each.getValue())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Returns the entries that exist, with those that the manifests of jars add. Blocks. */
  public static List<Path> withManifestEntries(List<Path> entries) {
    var all = new LinkedHashSet<Path>();
    entries.forEach(entry -> add(entry, all));
    return List.copyOf(all);
  }

  private static void add(Path entry, Set<Path> all) {
    if (Files.isDirectory(entry) || NestedEntry.at(entry).isPresent()) {
      all.add(entry);
    } else if (!all.contains(entry)) {
      try (var jar = new JarFile(entry.toFile(), false)) {
        all.add(entry);
        String more = mainAttributesOf(jar).getValue(Attributes.Name.CLASS_PATH);
        for (String each :
            more == null || more.isBlank() ? new String[0] : more.strip().split("\\s+")) {
          URI location = entry.toUri().resolve(each);
          if ("file".equals(location.getScheme())) {
            add(Path.of(location), all);
          }
        }
      } catch (IOException | IllegalArgumentException _) {
        // The JVM also ignores entries that are missing or are not jars.
      }
    }
  }

  /** Parses only the first section if it can, because a signed jar has one more for each file. */
  private static Attributes mainAttributesOf(JarFile jar) throws IOException {
    ZipEntry entry = jar.getEntry(JarFile.MANIFEST_NAME);
    if (entry != null && entry.getSize() > MANIFEST_HEAD_BYTES) {
      try (InputStream in = jar.getInputStream(entry)) {
        byte[] head = in.readNBytes(MANIFEST_HEAD_BYTES);
        int end = new String(head, ISO_8859_1).indexOf("\r\n\r\n");
        if (end >= 0) {
          return new Manifest(new ByteArrayInputStream(head, 0, end + 2)).getMainAttributes();
        }
      }
    }
    return Objects.requireNonNullElseGet(jar.getManifest(), Manifest::new).getMainAttributes();
  }
}
