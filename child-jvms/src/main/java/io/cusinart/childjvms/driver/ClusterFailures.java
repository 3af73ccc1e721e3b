package io.cusinart.childjvms.driver;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the worker of an attempt that {@code main} has failed because of the cluster. A file does
 * that, because a program may use any exit status for its own failures. Immutable.
 */
public final class ClusterFailures {

  /** The system property that names the file, for an attempt that has a restart left. */
  static final String PROPERTY = "cusinart-command.cluster-failure-file";

  /** The failures after which the same program may succeed. */
  private static final List<Class<? extends RuntimeFailure>> TRANSIENT =
      List.of(
          RuntimeFailure.Unavailable.class,
          RuntimeFailure.NoAvailableNodes.class,
          RuntimeFailure.Indeterminate.class,
          RuntimeFailure.ResultLost.class);

  /** Causes may form a cycle. */
  private static final int MAX_CAUSES = 100;

  private final @Nullable String file = System.clearProperty(PROPERTY);

  /** Takes the system property. Without it, this object does nothing. */
  public ClusterFailures() {}

  /** Reports an exception of {@code main} if the cluster has caused it. Blocks. */
  public void onUncaught(Throwable thrown) {
    if (file != null && isCausedByCluster(thrown)) {
      try {
        Files.createFile(Path.of(file));
      } catch (IOException _) {
        // The worker cannot store the end either, so its holders start the next attempt.
      }
      // After the exit, the worker could not find those that have only just started.
      DriverWatch.killDescendants();
    }
  }

  static boolean isCausedByCluster(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(cause -> TRANSIENT.stream().anyMatch(type -> hasType(cause, type)));
  }

  /** The exception of a task arrives as text, which includes those of its nested tasks. */
  private static boolean hasType(Throwable cause, Class<?> type) {
    return cause instanceof RuntimeFailure.ComputationFailed task
        ? task.remoteType().equals(type.getName())
            || task.remoteStack().contains("\nCaused by: " + type.getName() + ":")
        : type.isInstance(cause);
  }
}
