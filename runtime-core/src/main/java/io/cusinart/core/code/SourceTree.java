package io.cusinart.core.code;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The directory tree around the source file of a program. It may be a home directory, so only the
 * files that a program names become part of its build. Immutable.
 *
 * @param root the absolute directory of the unnamed package
 */
public record SourceTree(Path root) {
  private static final String SERVICES = "META-INF/services";

  /** Resources that the JDK and the libraries of the API load without the program naming them. */
  private static final List<String> IMPLICIT_RESOURCES =
      List.of(
          SERVICES,
          "application.conf",
          "application.json",
          "application.properties",
          "reference.conf",
          "logback.xml");

  private static final int MAX_SEARCHED_FILES = 2_000;

  /** Returns the source files of these classes, and of the tree's service providers. */
  public List<Path> sourcesOf(List<String> classNames) throws IOException {
    return Stream.concat(classNames.stream(), providers().stream())
        .map(name -> name.replaceFirst("\\$.*", "").replace('.', '/') + ".java")
        .flatMap(name -> resolve(name).stream())
        .filter(Files::isRegularFile)
        .toList();
  }

  /** Returns the names of the classes that the tree lists as service providers. */
  List<String> providers() throws IOException {
    var names = new ArrayList<String>();
    for (Path services : filesAt(SERVICES)) {
      new String(Files.readAllBytes(services), UTF_8)
          .lines()
          .forEach(line -> names.add(line.replaceFirst("#.*", "").strip()));
    }
    return names;
  }

  /** Copies those of these resources and of the implicit ones that exist to a class folder. */
  public void copyResources(List<String> names, Path classes) throws IOException {
    for (String name : Stream.concat(names.stream(), IMPLICIT_RESOURCES.stream()).toList()) {
      for (Path file : filesAt(name)) {
        Path copy = classes.resolve(root.relativize(file));
        if (!Files.exists(copy)) {
          Files.createDirectories(copy.resolveSibling(""));
          Files.copy(file, copy);
        }
      }
    }
  }

  /** Returns the file of this name, or the files below the directory of this name. */
  private List<Path> filesAt(String name) throws IOException {
    Optional<Path> path = resolve(name).filter(Files::exists);
    if (path.isEmpty()) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(path.get())) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  private Optional<Path> resolve(String name) {
    try {
      return Optional.of(root.resolve(name).normalize())
          .filter(path -> path.startsWith(root) && !path.equals(root));
    } catch (InvalidPathException _) {
      return Optional.empty();
    }
  }

  /** Tests if there may be further source files than these. */
  public boolean mayHaveSourcesBeside(Collection<Path> compiled) {
    return mayContain(file -> isSource(file) && !compiled.contains(file));
  }

  /** Tests if there may be resources outside these jars and folders. */
  public boolean mayHaveResourcesBeside(List<Path> libraries) {
    return mayContain(file -> !isSource(file) && libraries.stream().noneMatch(file::startsWith));
  }

  private static boolean isSource(Path file) {
    return file.toString().endsWith(".java");
  }

  /** Tests if a file may satisfy the condition; true if the tree is too large to search. */
  private boolean mayContain(Predicate<Path> condition) {
    try (Stream<Path> walk = Files.walk(root)) {
      List<Path> files = walk.limit(MAX_SEARCHED_FILES).toList();
      return files.size() == MAX_SEARCHED_FILES
          || files.stream().filter(Files::isRegularFile).anyMatch(condition);
    } catch (IOException | UncheckedIOException _) {
      return true;
    }
  }
}
