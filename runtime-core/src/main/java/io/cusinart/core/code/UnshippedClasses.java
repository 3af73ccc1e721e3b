package io.cusinart.core.code;

import io.cusinart.api.Stages;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the classes in the tasks of a client whose build lacks those of some class loader. Those
 * of {@code java App.java} are added to the build. Workers cannot compare any other such class with
 * their own, so the client refuses it or warns, and old code never runs unnoticed. Thread-safe.
 */
public final class UnshippedClasses {

  private final BuildServer server;
  private final BooleanSupplier allWorkersShip;
  private final long sourceStamp;
  private final Optional<SourceBuild> sources;
  private @Nullable CompletableFuture<Boolean> sameFiles;

  /**
   * Creates the check of the build that a server has now.
   *
   * @param onExtended gets the stamp of the build for all further tasks
   * @param ended completes when the client has ended
   */
  public UnshippedClasses(
      BuildServer server,
      ClassPath classPath,
      BooleanSupplier allWorkersShip,
      LongConsumer onExtended,
      CompletionStage<?> ended) {
    this.server = server;
    this.allWorkersShip = allWorkersShip;
    Optional<SourceProgram> program = SourceProgram.of(classPath.loader());
    Consumer<ClassPath> serve =
        extended -> {
          server.extend(extended);
          onExtended.accept(extended.stamp());
        };
    this.sourceStamp = stampOf(classPath.loader());
    this.sources = program.map(each -> new SourceBuild(each, classPath, serve, ended));
  }

  /** Tests if a program may have classes that its jars and folders lack. */
  public static boolean mayExistBeside(ClassPath classPath) {
    return !classPath.problem().isEmpty() || isJShell(classPath.loader());
  }

  /** Identifies the source file or the JShell session of a loader; 0 if it has neither. */
  static long stampOf(ClassLoader loader) {
    return isJShell(loader)
        ? ProcessHandle.current().pid()
        : SourceProgram.of(loader).map(SourceProgram::stamp).orElse(0L);
  }

  private static boolean isJShell(@Nullable ClassLoader loader) {
    return loader != null && loader.getClass().getName().startsWith("jdk.jshell.");
  }

  private Optional<String> findProblem(Class<?> type) {
    if (isJShell(type.getClassLoader()) && type.getPackageName().equals("REPL")) {
      return Optional.of(
          "workers cannot load the classes and lambdas of JShell; put them into a jar on its class path, or run a source file with `java` or `cusinart submit`");
    }
    return sources.filter(each -> each.canInclude(type)).isPresent()
        ? Optional.of(
            "the classes of a source file need " + CodeSettings.SHIPPING + " on all workers")
        : ClassPath.findProblem(type.getClassLoader());
  }

  /** Returns the class whose file has the code of a lambda, or the element type of an array. */
  private static Class<?> declaredClassOf(Class<?> type) {
    if (type.isArray()) {
      return declaredClassOf(type.getComponentType());
    }
    return type.isHidden() ? type.getNestHost() : type;
  }

  /**
   * Returns the reason why a task must not contain a class. The first class that the build lacks
   * blocks for one call to the workers, and while source files are compiled.
   */
  public Optional<String> findRefusal(Class<?> type) {
    Optional<String> problem = findProblem(type);
    if (problem.isEmpty() || BuildClassLoader.belongsToNode(type.getPackageName() + ".")) {
      return Optional.empty();
    }
    String name = declaredClassOf(type).getName();
    String reason = "class %s is not shipped: %s".formatted(name, problem.get());
    if (allWorkersShip.getAsBoolean()) {
      return Stages.join(sameFiles()) ? Optional.empty() : tryToShip(declaredClassOf(type), reason);
    }
    var _ =
        sameFiles()
            .thenAccept(same -> {
              if (!same) {
                server.warnOfUnshippedClass(reason);
              }
            });
    return Optional.empty();
  }

  private Optional<String> tryToShip(Class<?> type, String refusal) {
    if (sources.isEmpty() || !sources.get().canInclude(type)) {
      return Optional.of(refusal);
    }
    try {
      sources.get().include(type.getName());
      return Optional.empty();
    } catch (IOException | InvalidPathException failed) {
      return Optional.of(
          "class %s is not shipped: %s".formatted(type.getName(), failed.getMessage()));
    }
  }

  private synchronized CompletableFuture<Boolean> sameFiles() {
    if (sameFiles == null) {
      sameFiles = server.sharesFilesWithWorkers(sourceStamp);
    }
    return sameFiles;
  }
}
