package io.cusinart.core.code;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;

/** Hashes the names, sizes and modification times of the class files in a folder. */
final class FolderStamp extends SimpleFileVisitor<Path> {

  /** Limits the delay of a start whose working directory is large and on the class path. */
  private static final int MAX_VISITED = 100_000;

  private static final int MAX_DEPTH = 64;

  private final Path root;
  private int visited;
  private long stamp;

  private FolderStamp(Path root) {
    this.root = root;
  }

  /** Returns a number that changes when a class in the folder is compiled again. Blocks. */
  static long of(Path root) {
    var visitor = new FolderStamp(root);
    try {
      Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), MAX_DEPTH, visitor);
    } catch (IOException _) {
      // A directory was deleted meanwhile. The stamp of the remaining files will differ.
    }
    return visitor.stamp;
  }

  @Override
  public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
    String name = String.valueOf(directory.getFileName());
    boolean mayHaveClasses =
        name.chars().allMatch(Character::isJavaIdentifierPart)
            && !ClassFolder.isApiPackage(root, directory);
    return mayHaveClasses || directory.equals(root) ? next() : FileVisitResult.SKIP_SUBTREE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    if (file.toString().endsWith(".class")) {
      long identity = Objects.hash(file.toString(), attributes.size());
      long time = attributes.lastModifiedTime().toMillis();
      stamp += new SplittableRandom((identity << Integer.SIZE) ^ time).nextLong();
    }
    return next();
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failure) {
    return next();
  }

  private FileVisitResult next() {
    return ++visited > MAX_VISITED ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
  }
}
