package io.cusinart.cli.submit;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.AttemptCleanup;
import io.cusinart.cli.logging.ProgramLogging;
import io.cusinart.cli.options.ProgramFailure;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.code.BuildClassLoader;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.support.exit.OpenNodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A program that is loaded into this process, on the user's machine or in a driver. Immutable.
 *
 * @param classPath its classes or its jar, followed by its libraries
 */
record LocalProgram(MainMethod main, List<Path> classPath, ClassLoader loader) {

  /**
   * Checks that a file can be loaded as a program.
   *
   * @throws IllegalArgumentException if it is neither a source file nor a jar
   */
  static void checkFile(Path file) {
    if (!Files.isRegularFile(file)
        || !(hasExtension(file, ".java") || hasExtension(file, ".jar"))) {
      throw new IllegalArgumentException(
          "FILE must be a .java file or a jar, but %s %s"
              .formatted(file, Files.exists(file) ? "is neither" : "does not exist"));
    }
  }

  private static boolean hasExtension(Path file, String extension) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(extension);
  }

  /**
   * Compiles a source file or opens a jar, and finds the main method.
   *
   * @throws RuntimeFailure.Invalid if it does not compile, or has no main method
   */
  static LocalProgram load(
      Path file,
      List<Path> libraries,
      @Nullable String mainClass,
      List<String> arguments,
      PrintWriter err)
      throws IOException {
    boolean isSource = hasExtension(file, ".java");
    Path classes =
        isSource
            ? Files.createDirectory(
                TemporaryDirectory.deleteOnExit(TemporaryDirectory.create()).resolve("classes"))
            : file.toAbsolutePath();
    List<String> candidates =
        isSource
            ? compile(file, libraries, classes, arguments, err)
            : MainMethod.classNameIn(file).stream().toList();
    List<Path> classPath = Stream.concat(Stream.of(classes), libraries.stream()).toList();
    // The loader stays open, because the program's shutdown hooks may still load classes.
    var loader = new BuildClassLoader(classPath, LocalProgram.class.getClassLoader(), Set.of());
    MainMethod main = findMain(file, mainClass == null ? candidates : List.of(mainClass), loader);
    return new LocalProgram(main, classPath, loader);
  }

  /** Returns the names of the classes that may have the main method, the most likely one first. */
  private static List<String> compile(
      Path file, List<Path> entries, Path classes, List<String> arguments, PrintWriter err)
      throws IOException {
    Optional<List<String>> compiled = new SourceCompiler(file, entries, classes, err).compile();
    if (compiled.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          file
              + " does not compile"
              + (arguments.contains("--lib") ? "; put --lib before the file" : ""));
    }
    SerializerIndex.write(classes, entries);
    return compiled.get().stream().filter(name -> !name.contains("$")).toList();
  }

  private static MainMethod findMain(Path file, List<String> candidates, ClassLoader loader) {
    for (String name : candidates) {
      try {
        Optional<MainMethod> main = MainMethod.of(Class.forName(name, false, loader));
        if (main.isPresent()) {
          return main.get();
        }
      } catch (UnsupportedClassVersionError version) {
        throw new RuntimeFailure.Invalid(
            "the class %1$s cannot be loaded by Java %2$s (%3$s); compile it with --release %2$s"
                .formatted(name, Runtime.version().feature(), version.getMessage()));
      } catch (ClassNotFoundException | LinkageError missing) {
        throw new RuntimeFailure.Invalid(
            "the class %s cannot be loaded (%s); check --main, and pass dependencies with --lib"
                .formatted(name, missing));
      }
    }
    throw new RuntimeFailure.Invalid(
        file + " has no main method; add one, or name its class with --main");
  }

  /** Runs the main method, and returns the exit status. Blocks until the program has ended. */
  int run(List<String> arguments, PrintWriter err) throws InterruptedException {
    ProgramLogging.enable(loader);
    try (var open = OpenNodes.track()) {
      int status = ProgramThreads.run(() -> invoke(arguments, err), err);
      List<String> lost = open.abandonUnfinished();
      if (status != ExitStatus.DONE || lost.isEmpty()) {
        return status;
      }
      lost.forEach(each -> err.println("cusinart submit: " + each));
      return ExitStatus.FAILED;
    }
  }

  /** Tests if the JVM is stopping, as after Ctrl-C, which cancels the program's tasks. */
  private static boolean isShuttingDown() {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException _) {
      return true;
    }
  }

  private int invoke(List<String> arguments, PrintWriter err) {
    var cleanup = new AttemptCleanup();
    try {
      main.invoke(arguments);
      return ExitStatus.DONE;
    } catch (InvocationTargetException | ExceptionInInitializerError failed) {
      Throwable thrown = Objects.requireNonNullElse(failed.getCause(), failed);
      if (thrown instanceof CancellationException && isShuttingDown()) {
        return ExitStatus.FAILED;
      }
      cleanup.onUncaught();
      Thread thread = Thread.currentThread();
      // Without a handler of the program, that of a thread is its group.
      if (thread.getUncaughtExceptionHandler() instanceof ThreadGroup
          && Thread.getDefaultUncaughtExceptionHandler() == null) {
        ProgramFailure.print(thrown, err);
      } else {
        thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
      }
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
