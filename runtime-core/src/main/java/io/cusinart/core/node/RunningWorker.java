package io.cusinart.core.node;

import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.node.restarts.RestartableWorker;
import io.cusinart.core.services.HealthIssue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** A started worker as its restarts see it, through all its incarnations. Thread-safe. */
record RunningWorker(
    RejoinState state, Supplier<Incarnation> current, Set<String> publishedServices)
    implements RestartableWorker {

  private Optional<WorkerPools> pools() {
    return current.get().components().pools();
  }

  @Override
  public List<HealthIssue> healthIssues() {
    return state.diagnostics().probeIssues();
  }

  @Override
  public int countTasks() {
    return (int)
            pools().stream()
                .flatMap(each -> each.attempts().stream())
                .filter(each -> !each.request().callsActor())
                .count()
        + current.get().components().engine().countTasksWithoutCalls();
  }

  @Override
  public int countRunningTasks() {
    return pools().map(WorkerPools::countRunningTasks).orElse(0);
  }

  @Override
  public long countEndedTasks() {
    return pools().map(each -> each.load().completed()).orElse(0L);
  }

  @Override
  public boolean hasBuildInUse() {
    return state
        .services()
        .find(WorkerSupport.class)
        .filter(each -> each.builds().remains().hasBuildInUse())
        .isPresent();
  }

  @Override
  public boolean isLeaving() {
    return isBeingRemoved() || pools().filter(WorkerPools::isDraining).isPresent();
  }

  @Override
  public boolean isBeingRemoved() {
    return state.handover().isRunning();
  }

  @Override
  public void setRefusingTasks(boolean refusing) {
    pools().ifPresent(each -> each.setRefusing(refusing));
  }
}
