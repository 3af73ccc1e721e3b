package io.cusinart.core.submission;

import io.cusinart.api.Target;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.placement.FailureStreaks.Suspect;
import io.cusinart.core.submission.scheduling.RecallPolicy;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Watches the attempts on workers and the held tasks: recalls attempts as {@link RecallPolicy}
 * decides, and reports the backlog to the workers, which report their capacity in return. Used by
 * the submitter actor only, except for {@link #recallFromAvoided}.
 */
final class Rebalancer {
  private static final long REPORT_INTERVAL_NANOS = 1_000_000_000;

  /** A job's input is recalled when it has spent its timeout divided by this number in a queue. */
  private static final int TIMEOUT_PARTS = 10;

  private final PendingTasks.Dependencies dependencies;
  private final AttemptPlacer placer;
  private boolean subscribed;
  private long reportedNanos;

  Rebalancer(PendingTasks.Dependencies dependencies, AttemptPlacer placer) {
    this.dependencies = dependencies;
    this.placer = placer;
  }

  /** Records a worker's capacity, unless no further reports would correct it. */
  void capacityReported(Reply.Capacity capacity) {
    long incarnation = capacity.key().incarnation();
    if (subscribed && dependencies.views().isKnown(incarnation)) {
      placer.windows.report(incarnation, poolOf(capacity.cpu()), poolOf(capacity.blocking()));
    }
  }

  private static WorkerWindows.Pool poolOf(Reply.Pool pool) {
    return new WorkerWindows.Pool(pool.threads(), pool.idle(), pool.queued());
  }

  void sweep(Collection<PendingTask> entries, long nowNanos) {
    recallFromAvoided(entries);
    placer.windows.ageLinks(nowNanos);
    // A worker that seems far may get no attempts, which would show that it is near again.
    dependencies.views().drainRoundTrips(placer.windows::boundLatency);
    var policy = new RecallPolicy(placer.windows, dependencies.views().view());
    boolean reportDue = !subscribed || nowNanos - reportedNanos >= REPORT_INTERVAL_NANOS;
    boolean waiting = false;
    var backlog = new HeldBacklog();
    for (PendingTask entry : entries) {
      synchronized (entry) {
        Charge sent = entry.charges.only();
        if (entry.ticket != null) {
          waiting = true;
          if (reportDue) {
            backlog.add(entry.task.options().target(), backlogOf(entry));
          }
        } else if (sent != null && policy.isLate(sent.incarnation(), nowNanos - sent.sentNanos())) {
          waiting = true;
          recallIfQueued(entry, sent, policy, nowNanos);
        }
      }
    }
    if (reportDue && (waiting || subscribed)) {
      reportedNanos = nowNanos;
      subscribed = waiting;
      report(backlog);
      if (!waiting) {
        placer.windows.expireReports();
      }
    }
  }

  /** Returns the run time of a held task if an additional worker could run it, otherwise 0. */
  private double backlogOf(PendingTask entry) {
    EncodedTask task = entry.task;
    boolean paused = entry.group != null && entry.group.isPaused();
    return paused || task.cost().blocking() || task.options().target() instanceof Target.Node
        ? 0
        : (double) task.predictNanos(dependencies.costs());
  }

  private void recallIfQueued(PendingTask entry, Charge sent, RecallPolicy policy, long nowNanos) {
    boolean mispredicted = sent.reservation().isPartial() || entry.task.elements() > 1;
    sent.reservation().expand();
    if (entry.mayRecall(sent.attempt())
        && (mispredicted || shouldMove(entry, sent, policy, nowNanos))) {
      recall(entry, sent);
    }
  }

  /**
   * Recalls the attempts from the workers that have just become avoided. Thread-safe, because tasks
   * that fail at once would empty a worker's queue before the next sweep.
   */
  void recallFromAvoided(Collection<PendingTask> entries) {
    Set<Suspect> suspects = placer.failures.takeNewSuspects();
    if (suspects.isEmpty()) {
      return;
    }
    for (PendingTask entry : entries) {
      synchronized (entry) {
        Charge sent = entry.charges.only();
        if (sent != null
            && suspects.contains(new Suspect(entry.task.name(), sent.incarnation()))
            && entry.mayRecall(sent.attempt())
            && FailureMonitor.isEvidence(entry)
            && placer.avoids(entry, sent.incarnation())) {
          recall(entry, sent);
        }
      }
    }
  }

  private void recall(PendingTask entry, Charge sent) {
    entry.recallRequested(sent.attempt());
    var key = new AttemptKey(entry.id, sent.attempt(), sent.incarnation());
    placer.routes().to(sent.incarnation()).ifPresent(route -> route.send(new Request.Recall(key)));
  }

  private boolean shouldMove(PendingTask entry, Charge sent, RecallPolicy policy, long nowNanos) {
    if (!policy.hasQueue(sent.incarnation(), entry.lane())) {
      return false;
    }
    long patienceNanos = entry.task.options().timeout().toNanos() / TIMEOUT_PARTS;
    return (entry.group != null && nowNanos - sent.sentNanos() >= patienceNanos)
        || policy.hasIdleWorker(placer.requestFor(entry, placer.suspectsOf(entry)), entry.lane());
  }

  private void report(HeldBacklog backlog) {
    // The order of an immutable map differs between JVMs, so a simulation would not repeat.
    var routes = new TreeMap<>(placer.routes().byIncarnation());
    Map<Long, Long> shares =
        backlog.divideAmong(
            routes.keySet(),
            dependencies.views().view().nodes().stream().map(each -> each.info()).toList());
    var submitter = new TaskId(dependencies.incarnation(), 0);
    routes.forEach((incarnation, route) ->
        route.send(
            new Request.Backlog(
                new AttemptKey(submitter, 0, incarnation), shares.getOrDefault(incarnation, 0L))));
  }
}
