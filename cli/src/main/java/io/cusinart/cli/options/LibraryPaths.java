package io.cusinart.cli.options;

import io.cusinart.api.RuntimeFailure;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** Expands the lists, wildcards and folders of {@code --lib} to a class path. Stateless. */
public final class LibraryPaths {
  private static final Pattern WILDCARD = Pattern.compile("[*?\\[{]");

  private LibraryPaths() {}

  /**
   * Returns absolute paths without duplicates. The jars of a folder or wildcard are sorted by name.
   * Jars that merely lie in a class folder come last, so that they hide no library that is named.
   *
   * @throws RuntimeFailure.Invalid if a value names neither jars nor a folder
   */
  static List<Path> expand(List<String> values) {
    var entries = new ArrayList<Path>();
    var incidental = new ArrayList<Path>();
    for (Path path : values.stream().flatMap(LibraryPaths::split).toList()) {
      if (isClassFolder(path)) {
        entries.add(path);
        jarsIn(path).stream().filter(LibraryPaths::isReadableJar).forEach(incidental::add);
      } else {
        List<Path> jars = jarsOf(path);
        jars.forEach(LibOption::requireJar);
        entries.addAll(jars);
      }
    }
    return Stream.concat(entries.stream(), incidental.stream())
        .map(each -> each.toAbsolutePath().normalize())
        .distinct()
        .toList();
  }

  /** Splits a list, unless a file has that very name. */
  private static Stream<Path> split(String value) {
    return Files.exists(Path.of(value))
        ? Stream.of(Path.of(value))
        : Pattern.compile(File.pathSeparator, Pattern.LITERAL)
            .splitAsStream(value)
            .filter(each -> !each.isEmpty())
            .map(Path::of);
  }

  private static boolean isClassFolder(Path path) {
    if (!Files.isDirectory(path)) {
      return false;
    }
    List<Path> files = visibleFilesIn(path);
    return files.isEmpty() || !files.stream().allMatch(LibraryPaths::isJar);
  }

  private static List<Path> jarsOf(Path path) {
    if (Files.isDirectory(path)) {
      return jarsIn(path);
    }
    return Files.exists(path) || !WILDCARD.matcher(path.toString()).find()
        ? List.of(path)
        : jarsMatching(path);
  }

  private static List<Path> jarsMatching(Path wildcard) {
    Path folder = wildcard.resolveSibling("");
    if (!Files.isDirectory(folder)) {
      throw new RuntimeFailure.Invalid(
          "--lib %s matches no jar, because %s is not a folder; only the last name may have a wildcard"
              .formatted(wildcard, folder));
    }
    PathMatcher matcher;
    try {
      matcher = folder.getFileSystem().getPathMatcher("glob:" + wildcard.getFileName());
    } catch (PatternSyntaxException malformed) {
      throw new RuntimeFailure.Invalid(
          "--lib %s is not a valid wildcard: %s".formatted(wildcard, malformed.getDescription()));
    }
    List<Path> jars =
        jarsIn(folder).stream().filter(jar -> matcher.matches(jar.getFileName())).toList();
    if (jars.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "--lib %s matches no jar; for classes and resources, pass their folder"
              .formatted(wildcard));
    }
    return jars;
  }

  /** Returns the jars directly in a folder, sorted by name, without hidden ones. */
  public static List<Path> jarsIn(Path folder) {
    return visibleFilesIn(folder).stream().filter(LibraryPaths::isJar).toList();
  }

  private static List<Path> visibleFilesIn(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(each -> !String.valueOf(each.getFileName()).startsWith("."))
          .sorted()
          .toList();
    } catch (IOException failed) {
      throw new RuntimeFailure.Invalid(
          "the folder %s of --lib cannot be read: %s".formatted(folder, failed));
    }
  }

  /** Tests if a file exists and has the name of a jar. */
  public static boolean isJar(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".jar") && Files.isRegularFile(file);
  }

  private static boolean isReadableJar(Path file) {
    try {
      new JarFile(file.toFile()).close();
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
