package io.cusinart.healing;

import io.cusinart.api.NodeId;
import io.cusinart.core.node.restarts.RestartGuard;
import io.cusinart.core.node.restarts.RestartService;
import io.cusinart.core.node.restarts.RestartStatus;
import io.cusinart.core.node.restarts.RestartableWorker;
import io.cusinart.core.node.restarts.SupervisedProcess;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Real restart services on a simulated cluster, with a supervisor and faults that tests set. */
final class RestartingCluster {

  static final HealthIssue USED_UP = HealthIssue.needsRestart("leftovers", "used up");
  static final HealthIssue RUNAWAY = HealthIssue.warns("runaway-tasks", "a loop computes");

  final SimulatedCluster cluster;
  final List<Worker> workers = new ArrayList<>();

  /** The restarts that began while another worker had not recovered from its own. */
  final List<String> overlaps = new ArrayList<>();

  /** Without a configured size, only the permits tell that a worker is away. */
  RestartingCluster(int count, boolean sized, long seed) {
    cluster = new SimulatedCluster(sized ? count : 1, seed);
    while (cluster.nodes().size() < count) {
      var _ = cluster.addWorker();
    }
    cluster.nodes().forEach(node -> workers.add(new Worker(node)));
    advance(61);
  }

  Worker worker(int number) {
    return workers.get(number - 1);
  }

  List<Integer> restarts() {
    return workers.stream().map(each -> each.restarts).toList();
  }

  void advance(int seconds) {
    for (int i = 0; i < seconds; i++) {
      cluster.advance(Duration.ofSeconds(1));
      workers.forEach(Worker::supervise);
    }
  }

  enum Phase {
    RUNNING,
    STOPPING,
    DOWN,
    CATCHING_UP
  }

  /** A worker through all its processes. */
  final class Worker implements RestartableWorker, SupervisedProcess, RestartGuard {
    final SimulatedNode node;
    Phase phase = Phase.RUNNING;
    List<HealthIssue> issues = List.of();
    Automation automation = Automation.AFTER_A_MINUTE;
    Optional<String> objection = Optional.empty();
    Optional<String> loss = Optional.empty();
    Set<String> published = Set.of();
    boolean curable = true;
    boolean supervised = true;
    boolean refusing;
    boolean buildInUse;
    int tasks;
    int runningTasks;
    int restarts;

    Worker(SimulatedNode node) {
      this.node = node;
      startService();
    }

    void startService() {
      var service = new RestartService(node.services(), this);
      var _ = node.services().provide(RestartService.class, service);
      var _ = addTo(node.services());
      service.enable(this);
    }

    /** Each phase lasts for a random time, of four seconds on average. */
    private void supervise() {
      if (phase == Phase.RUNNING || cluster.random().nextInt(4) > 0) {
        return;
      }
      if (phase == Phase.STOPPING) {
        node.leave();
        phase = Phase.DOWN;
      } else if (phase == Phase.DOWN) {
        var _ = node.start();
        issues = curable ? List.of() : issues;
        refusing = false;
        phase = Phase.CATCHING_UP;
        startService();
      } else {
        phase = Phase.RUNNING;
      }
    }

    RestartStatus status() {
      return CommandJson.read(
          cluster.await(node.command(RestartStatus.SERVICE, "status", "{}")), RestartStatus.class);
    }

    void request(boolean force, int seconds) {
      send(new RestartStatus.Order(status().startedMillis(), "operator", force, seconds * 1_000L));
    }

    void send(RestartStatus.Order order) {
      var _ =
          cluster.await(node.command(RestartStatus.SERVICE, "request", CommandJson.write(order)));
    }

    String warning() {
      return node.healthIssues().stream().map(HealthIssue::text).findFirst().orElse("");
    }

    @Override
    public void exitForRestart(String reason) {
      workers.stream()
          .filter(each -> !each.equals(this) && each.phase != Phase.RUNNING)
          .forEach(each ->
              overlaps.add(
                  "%s at %s, while %s is %s"
                      .formatted(node, cluster.now(), each.node, each.phase)));
      phase = Phase.STOPPING;
      restarts++;
    }

    @Override
    public Optional<String> findNeedFor(NodeId worker) {
      return Optional.of(node + " is catching up").filter(_ -> phase == Phase.CATCHING_UP);
    }

    @Override
    public Optional<String> findObjection() {
      return objection;
    }

    @Override
    public Optional<String> previewLoss() {
      return loss;
    }

    @Override
    public List<HealthIssue> healthIssues() {
      return issues;
    }

    @Override
    public int countTasks() {
      return tasks + runningTasks;
    }

    @Override
    public int countRunningTasks() {
      return runningTasks;
    }

    @Override
    public long countEndedTasks() {
      return 0;
    }

    @Override
    public boolean isLeaving() {
      return phase == Phase.STOPPING;
    }

    @Override
    public boolean isBeingRemoved() {
      return false;
    }

    @Override
    public Set<String> publishedServices() {
      return published;
    }

    @Override
    public boolean hasBuildInUse() {
      return buildInUse;
    }

    @Override
    public void setRefusingTasks(boolean newRefusing) {
      refusing = newRefusing;
    }

    @Override
    public boolean hasSupervisor() {
      return supervised;
    }

    @Override
    public Automation automation() {
      return automation;
    }
  }
}
