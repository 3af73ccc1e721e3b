package io.cusinart.cli.submit;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.ClassPathOption;
import io.cusinart.cli.options.ProgramFailure;
import io.cusinart.cli.options.TlsOption;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.datadir.TemporaryDirectory;
import io.cusinart.core.internal.client.ClientSettings;
import io.cusinart.core.internal.client.UpClusters;
import io.cusinart.core.internal.code.BuildClassLoader;
import io.cusinart.core.internal.code.CodeSettings;
import io.cusinart.core.settings.HostPort;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs a source file or a jar in this process, where {@code Cusinart.connect()} finds the cluster.
 */
@Command(
    name = "submit",
    mixinStandardHelpOptions = true,
    description =
        "Compiles and runs a program that calls Cusinart.connect(). Its code is shipped to the workers. Options must precede FILE.")
public final class SubmitCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "A .java file, or a jar with a Main-Class.")
  private Path file = Path.of("");

  @Parameters(index = "1..*", paramLabel = "ARG", description = "The arguments of the program.")
  private List<String> arguments = new ArrayList<>();

  @Option(
      names = "--main",
      paramLabel = "CLASS",
      description = "The class whose main method is run.")
  private @Nullable String mainClass;

  @Option(
      names = "--at",
      paramLabel = "HOST:PORT",
      description = "Address of a node of the cluster.")
  private @Nullable String at;

  @Option(
      names = "--dir",
      description =
          "The --dir of `up`. Default: cusinart-data, or else that of the only `up` on this machine.")
  private @Nullable Path directory;

  @Option(names = "--no-task-output", description = "Does not print the output of tasks.")
  private boolean noTaskOutput;

  @Mixin private ClassPathOption libraries = new ClassPathOption();
  @Mixin private TlsOption tls = new TlsOption();
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if (!Files.isRegularFile(file) || !(isSource() || hasExtension(".jar"))) {
      throw new IllegalArgumentException(
          "FILE must be a .java file or a jar, but %s %s"
              .formatted(file, Files.exists(file) ? "is neither" : "does not exist"));
    }
    configureConnection();
    try {
      Path classes =
          isSource()
              ? Files.createDirectory(
                  TemporaryDirectory.deleteOnExit(TemporaryDirectory.create()).resolve("classes"))
              : file.toAbsolutePath();
      if (isSource()
          && !SourceCompiler.compile(
              file, libraries.entries(), classes, spec.commandLine().getErr())) {
        throw new RuntimeFailure.Invalid(
            file
                + " does not compile"
                + (arguments.contains("--lib") ? "; put --lib before the file" : ""));
      }
      List<Path> classPath =
          Stream.concat(Stream.of(classes), libraries.entries().stream()).toList();
      // The loader stays open, because the program's shutdown hooks may still load classes.
      var loader = new BuildClassLoader(classPath, SubmitCommand.class.getClassLoader(), Set.of());
      return run(findMain(candidatesIn(classes), loader), loader);
    } catch (IOException failed) {
      throw new UncheckedIOException("%s cannot be prepared: %s".formatted(file, failed), failed);
    }
  }

  private boolean isSource() {
    return hasExtension(".java");
  }

  private boolean hasExtension(String extension) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(extension);
  }

  private void configureConnection() {
    if (at != null) {
      System.setProperty(ClientSettings.ADDRESSES, HostPort.of(at).toString());
    } else if (directory != null) {
      System.setProperty(
          ClientSettings.ADDRESSES, String.join(",", UpClusters.addressesIn(directory)));
    }
    Path certificate = tls.directory();
    if (certificate != null) {
      System.setProperty("cusinart.tls.enabled", "on");
      System.setProperty("cusinart.tls.directory", certificate.toString());
    }
    if (noTaskOutput) {
      System.setProperty(CodeSettings.TASK_OUTPUT, "off");
    }
    ConfigFactory.invalidateCaches();
  }

  /** Returns the names of the classes that may have the main method, the most likely one first. */
  private List<String> candidatesIn(Path classes) throws IOException {
    if (mainClass != null) {
      return List.of(mainClass);
    }
    if (!isSource()) {
      try (var jar = new JarFile(classes.toFile())) {
        return Stream.ofNullable(jar.getManifest())
            .flatMap(manifest ->
                Stream.ofNullable(
                    manifest.getMainAttributes().getValue(Attributes.Name.MAIN_CLASS)))
            .toList();
      }
    }
    String named = "." + String.valueOf(file.getFileName()).replaceFirst("(?i)\\.java$", "");
    try (Stream<Path> files = Files.walk(classes)) {
      return files
          .map(each -> classes.relativize(each).toString())
          .filter(name -> name.endsWith(".class") && !name.contains("$"))
          .map(name -> name.replaceFirst("\\.class$", "").replace(File.separatorChar, '.'))
          .sorted(
              Comparator.comparing((String name) -> !("." + name).endsWith(named))
                  .thenComparing(Comparator.naturalOrder()))
          .toList();
    }
  }

  private MainMethod findMain(List<String> candidates, ClassLoader loader) {
    for (String name : candidates) {
      try {
        Optional<MainMethod> main = MainMethod.of(Class.forName(name, false, loader));
        if (main.isPresent()) {
          return main.get();
        }
      } catch (ClassNotFoundException | LinkageError missing) {
        throw new RuntimeFailure.Invalid(
            "the class %s cannot be loaded (%s); check --main, and pass dependencies with --lib"
                .formatted(name, missing));
      }
    }
    throw new RuntimeFailure.Invalid(
        file + " has no main method; add one, or name its class with --main");
  }

  private int run(MainMethod main, ClassLoader loader) {
    PrintWriter err = spec.commandLine().getErr();
    Thread.currentThread().setContextClassLoader(loader);
    try {
      main.invoke(arguments);
      return ExitStatus.DONE;
    } catch (InvocationTargetException | ExceptionInInitializerError failed) {
      Throwable thrown = Objects.requireNonNullElse(failed.getCause(), failed);
      ProgramFailure.print(thrown, err);
      if (thrown instanceof RuntimeFailure.ComputationFailed) {
        err.println(
            "cusinart submit: `cusinart replay` lists the failed tasks and runs them again locally");
      }
      return ExitStatus.FAILED;
    } catch (ReflectiveOperationException unusable) {
      throw new RuntimeFailure.Invalid(
          "%s needs a static main method, or a constructor without parameters"
              .formatted(main.type().getName()));
    }
  }
}
