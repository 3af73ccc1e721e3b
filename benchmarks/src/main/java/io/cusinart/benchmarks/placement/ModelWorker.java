package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.api.Outcome;
import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.submission.placement.PoolRules;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a simulated worker. It speaks the task protocol, and starts tasks by the rules
 * of real pools. Not thread-safe.
 */
final class ModelWorker {

  static final long HEAP_BYTES = 1L << 30;
  private static final long CHILD_START_NANOS = SECOND;
  private static final long LEASE_NANOS = 3 * SECOND;
  private static final long LOAD_INTERVAL_NANOS = 100 * MILLI;

  /** A submitter's subscription to the capacity. */
  private record Lease(AttemptKey key, long renewedNanos) {}

  final ClusterModel cluster;
  final WorkerPlan plan;
  final int index;
  final NodeId id;
  final long incarnation;

  /** The state in which other nodes see this one. */
  NodeState state = NodeState.UP;

  private final PoolRules<ModelAttempt> cpu;
  private final PoolRules<ModelAttempt> blocking;
  private final Map<AttemptKey, ModelAttempt> attempts = new LinkedHashMap<>();
  private final Map<ModelLink, Lease> leases = new LinkedHashMap<>();
  private final Set<String> warm = new HashSet<>();
  private List<Reply.Pool> published = List.of();
  private @Nullable SubmitterNode submitter;
  private long nextLoadNanos;
  private int idleChildren;
  private long childStartedNanos;
  private boolean alive = true;

  ModelWorker(ClusterModel cluster, int index, long incarnation) {
    this.cluster = cluster;
    this.index = index;
    this.incarnation = incarnation;
    this.plan = cluster.plans.get(index);
    this.id = new NodeId("w" + index);
    ExecutionSettings settings = cluster.execution.withCpuThreads(plan.threads());
    this.cpu = TaskExecutor.newPoolRules(settings, false);
    this.blocking = TaskExecutor.newPoolRules(settings, true);
  }

  boolean isAlive() {
    return alive;
  }

  /** Returns whether declared memory fits beside that of the attempts that have started. */
  boolean hasMemory(long bytes) {
    return bytes == 0
        || attempts.values().stream()
                .filter(each -> !each.isQueued())
                .mapToLong(each -> each.task.memoryBytes())
                .sum()
            < HEAP_BYTES - bytes;
  }

  boolean hasIdleThread() {
    return cpu.idle() > 0;
  }

  SubmitterNode submitter() {
    if (submitter == null) {
      submitter = cluster.addSubmitter(incarnation, this);
    }
    return submitter;
  }

  void receive(Request request, ModelLink link) {
    if (!alive) {
      return;
    }
    switch (request) {
      case Request.RunTask task -> admit(task, link);
      case Request.Cancel(AttemptKey key) -> find(key).ifPresent(ModelAttempt::cancel);
      case Request.Locate _ -> {}
      case Request.Recall recall -> find(recall.key()).ifPresent(ModelAttempt::recall);
      case Request.StatusQuery(List<AttemptKey> keys) ->
          keys.stream()
              .filter(key -> find(key).isEmpty())
              .map(Reply.Missing::new)
              .forEach(link::reply);
      case Request.Backlog backlog -> {
        leases.put(link, new Lease(backlog.key(), cluster.clock.nanoTime()));
        List<Reply.Pool> pools = readPools();
        link.reply(new Reply.Capacity(backlog.key(), pools.getFirst(), pools.getLast()));
        published = pools.equals(published) ? published : List.of();
      }
    }
    startTasks();
  }

  private Optional<ModelAttempt> find(AttemptKey key) {
    return Optional.ofNullable(attempts.get(key));
  }

  private void admit(Request.RunTask task, ModelLink link) {
    PoolRules<ModelAttempt> pool = task.blocking() ? blocking : cpu;
    var attempt = new ModelAttempt(task, link, pool);
    boolean draining = state == NodeState.DRAINING;
    if (!draining && pool.offer(attempt)) {
      attempts.put(task.key(), attempt);
    } else {
      cluster.refusals++;
      Outcome.Reason reason = draining ? Outcome.Reason.SHUTTING_DOWN : Outcome.Reason.QUEUE_FULL;
      link.reply(new Reply.Refused(task.key(), reason, "refused by " + id, Duration.ofMillis(10)));
    }
  }

  void startTasks() {
    for (PoolRules<ModelAttempt> pool : List.of(cpu, blocking)) {
      for (ModelAttempt next = pool.startNext(); next != null; next = pool.startNext()) {
        next.start();
      }
    }
  }

  void forget(AttemptKey key) {
    attempts.remove(key);
  }

  /** Returns the wait for a child JVM. Children start one at a time. */
  long takeChild() {
    if (idleChildren > 0) {
      idleChildren--;
      return 0;
    }
    childStartedNanos = Math.max(childStartedNanos, cluster.clock.nanoTime()) + CHILD_START_NANOS;
    return childStartedNanos - cluster.clock.nanoTime();
  }

  void releaseChild() {
    idleChildren++;
  }

  /** Returns the run time of a body that starts now. */
  long startRun(InputRun input) {
    boolean slow =
        !input.plan.cost().blocking() && plan.has(WorkerPlan.Kind.SLOW, cluster.clock.nanoTime());
    return input.plan.nanos() * (slow ? WorkerPlan.SLOWDOWN : 1)
        + (warm.add(input.job.plan.computation()) ? plan.coldNanos() : 0);
  }

  /** Cancels overdue attempts, lets the pool grow, and reports a change of the capacity. */
  void sweep(long nowNanos) {
    int parked = 0;
    for (ModelAttempt attempt : List.copyOf(attempts.values())) {
      if (attempt.isOverdue(nowNanos)) {
        attempt.cancel();
      } else if (attempt.isParked() && !attempt.task.blocking()) {
        parked++;
      }
    }
    cpu.adaptSlots(parked, nowNanos);
    startTasks();
    leases.values().removeIf(lease -> nowNanos - lease.renewedNanos() > LEASE_NANOS);
    List<Reply.Pool> pools = leases.isEmpty() ? List.of() : readPools();
    if (!pools.equals(published)) {
      published = pools;
      leases.forEach((link, lease) ->
          link.reply(new Reply.Capacity(lease.key(), pools.getFirst(), pools.getLast())));
    }
  }

  private List<Reply.Pool> readPools() {
    boolean contended =
        leases.size() > 1
            && attempts.values().stream().map(ModelAttempt::priority).distinct().count() > 1;
    int factor = contended ? 2 : 1;
    return List.of(
        new Reply.Pool(factor * cpu.window(), cpu.idle(), cpu.queued()),
        new Reply.Pool(factor * blocking.window(), blocking.idle(), blocking.queued()));
  }

  /** Returns the load report that accompanies a result, if one is due. */
  @Nullable LoadReport sampleLoad() {
    long now = cluster.clock.nanoTime();
    if (now < nextLoadNanos) {
      return null;
    }
    nextLoadNanos = now + LOAD_INTERVAL_NANOS;
    return readLoad();
  }

  LoadReport readLoad() {
    int queued = cpu.queued() + blocking.queued();
    int running = attempts.size() - queued;
    long backlog =
        attempts.values().stream()
            .filter(each -> !each.task.blocking())
            .mapToLong(ModelAttempt::predictedNanos)
            .sum();
    return new LoadReport(
        incarnation, plan.threads(), 0, 0, HEAP_BYTES, queued, running, backlog, 0, 0, 0, null);
  }

  /** Gives up the matching attempts, as a draining worker does. */
  void cancelAttempts(Predicate<ModelAttempt> which) {
    attempts.values().stream().filter(which).toList().forEach(ModelAttempt::cancel);
  }

  void kill() {
    alive = false;
    if (submitter != null) {
      submitter.tasks.abandonAll("the worker has ended");
    }
  }
}
