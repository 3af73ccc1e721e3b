package io.cusinart.core.node.restarts;

import io.cusinart.core.services.HealthIssue;
import java.util.List;
import java.util.Set;

/** The parts of a worker that its restart concerns. Implementations are thread-safe. */
public interface RestartableWorker {

  /** Returns the latest results of the health checks. */
  List<HealthIssue> healthIssues();

  /** Returns the number of tasks that wait or run here, or that this worker has submitted. */
  int countTasks();

  /** Returns the number of tasks that have started here and are not cancelled. */
  int countRunningTasks();

  /** Returns the number of tasks that have ended here. */
  long countEndedTasks();

  /** Tests if a running program uses a shipped build here, whose static fields a restart resets. */
  default boolean hasBuildInUse() {
    return false;
  }

  /** Tests if the worker stops, or is being prepared for that by a drain or the reconciler. */
  boolean isLeaving();

  /** Tests if the worker hands over its data before its removal. */
  boolean isBeingRemoved();

  /** Returns the names of the services that have published an address. */
  Set<String> publishedServices();

  /** Makes the worker refuse new tasks, or accept them again. */
  void setRefusingTasks(boolean refusing);
}
