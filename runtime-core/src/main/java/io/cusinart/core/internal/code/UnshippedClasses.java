package io.cusinart.core.internal.code;

import io.cusinart.api.Stages;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the classes in the tasks of a client whose build lacks those of some class loader, such as
 * that of {@code java App.java}. Workers cannot compare such a class with their own, so the client
 * refuses it or warns, and old code never runs unnoticed. Thread-safe.
 */
public final class UnshippedClasses {

  private final BuildServer server;
  private final BooleanSupplier allWorkersShip;
  private @Nullable CompletableFuture<Boolean> sameFiles;

  /** Creates the check of the build that a server has now. */
  public UnshippedClasses(BuildServer server, BooleanSupplier allWorkersShip) {
    this.server = server;
    this.allWorkersShip = allWorkersShip;
  }

  /**
   * Returns the reason why a task must not contain a class. The first refusal blocks for one call
   * to the workers.
   */
  public Optional<String> findRefusal(Class<?> type) {
    Optional<String> problem = ClassPath.findProblem(type.getClassLoader());
    if (problem.isEmpty() || BuildClassLoader.belongsToNode(type.getPackageName() + ".")) {
      return Optional.empty();
    }
    String name = (type.isHidden() ? type.getNestHost() : type).getTypeName();
    String reason = "class %s is not shipped: %s".formatted(name, problem.get());
    if (allWorkersShip.getAsBoolean()) {
      return Stages.join(sameFiles()) ? Optional.empty() : Optional.of(reason);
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

  private synchronized CompletableFuture<Boolean> sameFiles() {
    if (sameFiles == null) {
      sameFiles = server.sharesFilesWithWorkers();
    }
    return sameFiles;
  }
}
