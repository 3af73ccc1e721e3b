package io.cusinart.core.code;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Reads the classes and resources of a folder on a class path, and packs them as a jar. */
final class ClassFolder extends SimpleFileVisitor<Path> {
  private static final int MAX_FILES = 200_000;
  private static final int MAX_DEPTH = 64;

  /** A fixed time, so that equal folders give equal jars. */
  private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private final Path root;
  private final long maxBytes;
  private final SortedMap<String, Path> files = new TreeMap<>();
  private long bytes;

  private ClassFolder(Path root, long maxBytes) {
    this.root = root;
    this.maxBytes = maxBytes;
  }

  /**
   * Returns the contents by their names in a jar. Leaves out hidden files, jars and the data of
   * nodes, because the working directory is often on the class path.
   */
  static SortedMap<String, byte[]> read(Path root, long maxBytes) throws IOException {
    var folder = new ClassFolder(root, maxBytes);
    Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), MAX_DEPTH, folder);
    var contents = new TreeMap<String, byte[]>();
    for (Map.Entry<String, Path> each : folder.files.entrySet()) {
      contents.put(each.getKey(), Files.readAllBytes(each.getValue()));
    }
    return contents;
  }

  private String nameOf(Path path) {
    return root.relativize(path).toString().replace(root.getFileSystem().getSeparator(), "/");
  }

  /** Tests if a directory holds a package that builds take from the node. */
  static boolean isApiPackage(Path root, Path directory) {
    String name = root.relativize(directory).toString();
    return BuildClassLoader.isApi(name.replace(root.getFileSystem().getSeparator(), ".") + ".");
  }

  private static boolean isHidden(Path path) {
    return String.valueOf(path.getFileName()).startsWith(".");
  }

  @Override
  public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
    boolean skipped =
        isHidden(directory)
            || isApiPackage(root, directory)
            || Files.exists(directory.resolve("cluster.json"))
            || Files.exists(directory.resolve("node.lock"));
    return skipped && !directory.equals(root)
        ? FileVisitResult.SKIP_SUBTREE
        : FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
    if (attributes.isRegularFile() && !isHidden(file) && !file.toString().endsWith(".jar")) {
      files.put(nameOf(file), file);
      bytes += attributes.size();
    }
    if (bytes > maxBytes || files.size() > MAX_FILES) {
      throw new IOException(
          "the folder %s has more than %s bytes (%s) or %s files; keep only classes and resources in it"
              .formatted(root, maxBytes, CodeSettings.MAX_BUILD_BYTES, MAX_FILES));
    }
    return FileVisitResult.CONTINUE;
  }

  /** Skips an unreadable file or a cycle of links, from which no class can be loaded either. */
  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) {
    return FileVisitResult.CONTINUE;
  }

  /** Returns a jar with these contents, and with the entries of directories that scanners need. */
  static byte[] pack(SortedMap<String, byte[]> contents) throws IOException {
    var all = new TreeMap<>(contents);
    for (String name : contents.keySet()) {
      for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
        all.put(name.substring(0, slash + 1), new byte[0]);
      }
    }
    var jar = new ByteArrayOutputStream();
    try (var out = new ZipOutputStream(jar)) {
      out.setLevel(Deflater.BEST_SPEED);
      for (Map.Entry<String, byte[]> each : all.entrySet()) {
        var entry = new ZipEntry(each.getKey());
        entry.setTimeLocal(TIME);
        out.putNextEntry(entry);
        out.write(each.getValue());
      }
    }
    return jar.toByteArray();
  }
}
