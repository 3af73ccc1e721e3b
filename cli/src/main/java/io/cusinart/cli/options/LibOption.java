package io.cusinart.cli.options;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.datadir.TemporaryDirectory;
import io.cusinart.core.internal.code.ClassPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The option {@code --lib JAR}: jars with a user's own computations, for nodes to run. */
public final class LibOption {

  @Option(
      names = "--lib",
      paramLabel = "JAR",
      description = "A jar with your own computations; may be repeated.")
  private List<Path> jars = new ArrayList<>();

  /** Returns these options as arguments for nodes that a command starts. */
  public List<String> arguments() {
    return jars.stream()
        .peek(LibOption::requireJar)
        .flatMap(jar -> Stream.of("--lib", jar.toAbsolutePath().toString()))
        .toList();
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
      Path directory =
          TemporaryDirectory.deleteOnExit(
              parent.isPresent()
                  ? TemporaryDirectory.createIn(parent.get())
                  : TemporaryDirectory.create());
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
