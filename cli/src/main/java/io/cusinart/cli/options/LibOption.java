package io.cusinart.cli.options;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.ClassPath;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.support.text.ShellWords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The option {@code --lib FILE}: jars and source files with a user's code, for nodes to run. */
public final class LibOption {

  /** A compiler for source files. */
  public interface Compiler {

    /** Writes the classes of a source file to a jar in an empty directory. */
    void compile(Path source, List<Path> libraries, Path jar) throws IOException;
  }

  @Option(
      names = "--lib",
      paramLabel = "FILE",
      description =
          "A jar or a .java file with your own actors, plugins or computations; may be repeated.")
  private List<Path> jars = new ArrayList<>();

  /** Returns these options as arguments for nodes that a command starts. */
  public List<String> arguments() {
    return jars.stream()
        .peek(LibOption::requireJarOrSource)
        .flatMap(jar -> Stream.of("--lib", jar.toAbsolutePath().toString()))
        .toList();
  }

  /**
   * Replaces the source files by jars. Must be called before {@link #useCopies} and {@link #load}.
   *
   * @param parent the directory for the jars; empty for the system's temporary directory
   * @throws RuntimeFailure.Invalid if a file is missing or does not compile
   */
  public void compileSources(Compiler compiler, Optional<Path> parent) {
    jars.forEach(LibOption::requireJarOrSource);
    List<Path> libraries = jars.stream().filter(each -> !isSource(each)).toList();
    var compiled = new ArrayList<Path>();
    for (Path file : jars) {
      try {
        Path jar = file;
        if (isSource(file)) {
          jar = createDirectory(parent).resolve(file.getFileName() + ".jar");
          compiler.compile(file, libraries, jar);
        }
        compiled.add(jar);
      } catch (IOException failed) {
        throw new UncheckedIOException("%s cannot be compiled: %s".formatted(file, failed), failed);
      }
    }
    jars = compiled;
  }

  private static Path createDirectory(Optional<Path> parent) throws IOException {
    return TemporaryDirectory.deleteOnExit(
        parent.isPresent()
            ? TemporaryDirectory.createIn(parent.get())
            : TemporaryDirectory.create());
  }

  static boolean isSource(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".java");
  }

  static void requireJarOrSource(Path file) {
    if (Files.isDirectory(file)) {
      throw new RuntimeFailure.Invalid(
          "--lib %s is a folder; name the .java file instead, or pack the folder with `jar cf app.jar -C %s .`"
              .formatted(file, ShellWords.quote(file)));
    }
    if (!isSource(file)) {
      requireJar(file);
    } else if (!Files.isRegularFile(file)) {
      throw new RuntimeFailure.Invalid("--lib %s: there is no such file".formatted(file));
    }
  }

  /**
   * Replaces the jars by copies, so that a build that overwrites them does not affect the nodes.
   *
   * @param parent the directory for the copies; empty for the system's temporary directory
   * @throws RuntimeFailure.Invalid if a file is not a jar
   */
  public void useCopies(Optional<Path> parent) {
    jars.forEach(LibOption::requireJar);
    if (jars.stream().allMatch(TemporaryDirectory::contains)) {
      return;
    }
    try {
      Path directory = createDirectory(parent);
      var copies = new ArrayList<Path>();
      for (Path jar : ClassPath.withManifestEntries(jars)) {
        if (Files.isDirectory(jar)) {
          throw new IOException("a manifest names the folder " + jar);
        }
        Path copy = directory.resolve(String.valueOf(jar.getFileName()));
        Path free =
            Files.exists(copy) ? directory.resolve(copies.size() + "-" + jar.getFileName()) : copy;
        copies.add(Files.copy(jar, free));
      }
      jars = copies;
    } catch (IOException failed) {
      LoggerFactory.getLogger(LibOption.class)
          .warn(
              "The jars of --lib cannot be copied, so they must not change while nodes run: [{}]",
              failed.toString());
    }
  }

  /**
   * Adds the jars to the class path of all nodes that this thread starts from now on. The jars stay
   * open until the process ends.
   *
   * @throws RuntimeFailure.Invalid if a file is not a jar
   */
  public void load() {
    if (!jars.isEmpty()) {
      jars.forEach(LibOption::requireJar);
      jars.stream()
          .flatMap(jar -> UnlistedActors.describe(jar).stream())
          .forEach(warning -> LoggerFactory.getLogger(LibOption.class).warn("{}", warning));
      URL[] urls = jars.stream().map(LibOption::url).toArray(URL[]::new);
      Thread thread = Thread.currentThread();
      thread.setContextClassLoader(new URLClassLoader("lib", urls, thread.getContextClassLoader()));
    }
  }

  static void requireJar(Path jar) {
    String why = Files.isRegularFile(jar) ? "" : "there is no such file";
    try {
      if (why.isEmpty()) {
        new JarFile(jar.toFile()).close();
      }
    } catch (IOException broken) {
      why = String.valueOf(broken.getMessage());
    }
    if (!why.isEmpty()) {
      throw new RuntimeFailure.Invalid("--lib must be a jar but %s is not: %s".formatted(jar, why));
    }
  }

  private static URL url(Path jar) {
    try {
      return jar.toUri().toURL();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }
}
