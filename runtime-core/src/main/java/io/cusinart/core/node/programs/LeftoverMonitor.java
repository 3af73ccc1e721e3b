package io.cusinart.core.node.programs;

import io.cusinart.core.code.BuildRemains;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.execution.TaskSnapshot;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.health.HealthCheck;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports what tasks have left on a worker, through all its incarnations. Thread-safe.
 *
 * <p>It inspects the worker on a platform thread of its own, which runaway tasks cannot take. The
 * health checks only read the last result, so they never time out on a busy machine.
 */
final class LeftoverMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(LeftoverMonitor.class);

  private static final long INTERVAL_MILLIS = 1_000;

  /** The least time between two checks that failed tasks cause. */
  private static final long FAILURE_DELAY_MILLIS = 20;

  private final KernelServices kernel;
  private final Supplier<Optional<WorkerPools>> currentPools;
  private final BuildRemains remains;
  private final ProgramNames names = new ProgramNames();
  private final DescriptorWatch descriptors;
  private final ScheduledThreadPoolExecutor executor =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().daemon().name("cusinart-leftovers").factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private volatile Map<Leftover.Kind, HealthIssue> issues = Map.of();

  // Used only on the thread of the executor.
  private final ThreadWatch threads = new ThreadWatch();
  private final LibraryWatch libraries;
  private final LeftoverGauges gauges;
  private final Set<WorkerPools> knownPools = new LinkedHashSet<>();
  private boolean failureLogged;

  private LeftoverMonitor(
      KernelServices kernel, Supplier<Optional<WorkerPools>> currentPools, BuildRemains remains) {
    this.kernel = kernel;
    this.currentPools = currentPools;
    this.remains = remains;
    this.descriptors = new DescriptorWatch(remains);
    this.libraries = new LibraryWatch(remains.libraries());
    this.gauges = new LeftoverGauges(kernel.metrics());
  }

  static LeftoverMonitor start(
      KernelServices kernel, Supplier<Optional<WorkerPools>> currentPools, BuildRemains remains) {
    var monitor = new LeftoverMonitor(kernel, currentPools, remains);
    var _ = kernel.membership().onChange(monitor.names::onMembership);
    monitor.names.onMembership(kernel.membership().now());
    var _ =
        monitor.executor.scheduleWithFixedDelay(
            monitor::inspect, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    return monitor;
  }

  /** Returns one check for each kind of leftover. */
  List<HealthCheck> healthChecks() {
    return Stream.of(Leftover.Kind.values())
        .map(kind ->
            new HealthCheck(
                LeftoverIssues.CHECK,
                "leftovers cannot be determined; see the log",
                _ -> CompletableFuture.completedStage(Optional.ofNullable(issues.get(kind)))))
        .toList();
  }

  void ownProcess() {
    executor.execute(() -> {
      descriptors.ownProcess();
      checkDescriptors();
      descriptors.prepareForShortage();
    });
  }

  /** Records an attempt of the history's sample, so that the other attempts cost nothing. */
  void onSampledEnd(RunningAttempt attempt) {
    descriptors.recordTask(attempt);
  }

  void onFailure(TaskSnapshot task, Reply.Flaw flaw) {
    if (descriptors.recordFailure(task.request().originOrNone().programOf(task.id()), flaw)) {
      var _ =
          executor.schedule(this::checkDescriptors, FAILURE_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void checkDescriptors() {
    currentPools.get().ifPresent(pools -> descriptors.check(pools, System.nanoTime()));
  }

  private void inspect() {
    try {
      checkDescriptors();
      publish();
    } catch (RuntimeException | Error failed) { // which would silently end all inspections
      // Nothing can be logged while the heap is full.
      if (!failureLogged && !(failed instanceof OutOfMemoryError)) {
        failureLogged = true;
        LOG.warn("The search for leftovers has failed; further failures are not logged", failed);
      }
    }
  }

  private void publish() {
    MembershipView view = kernel.membership().now();
    boolean blocked = currentPools.get().filter(WorkerPools::isBlockedByStuckTasks).isPresent();
    LongPredicate hasEnded = program -> view.joined() && view.member(program).isEmpty();
    var found =
        new ArrayList<>(threads.inspect(findSuspects(), hasEnded, blocked, System.nanoTime()));
    var texts = new LeftoverIssues(view.self().id().value(), names::nameOf);
    var next = new HashMap<>(texts.ofThreads(found, blocked));
    descriptors
        .leak()
        .ifPresent(leak -> {
          next.put(Leftover.Kind.DESCRIPTORS, texts.ofDescriptors(leak));
          found.addAll(leak.origins());
        });
    boolean tasksRun = currentPools.get().filter(each -> each.attemptCount() > 0).isPresent();
    LibraryUsage usage = libraries.inspect(found, tasksRun);
    if (usage.isReported()) {
      next.put(Leftover.Kind.NATIVE_LIBRARIES, texts.ofLibraries(usage));
      found.addAll(usage.origins());
    }
    issues = next;
    gauges.update(found, names::nameOf);
  }

  /** The stuck tasks of an earlier incarnation stay in its pools. */
  private List<ThreadWatch.Suspect> findSuspects() {
    knownPools.removeIf(each -> each.attemptCount() == 0 && each.stuckAttempts().isEmpty());
    currentPools.get().ifPresent(knownPools::add);
    var suspended = new SuspendedThreads();
    return Stream.concat(
            knownPools.stream()
                .flatMap(each -> each.stuckAttempts().stream())
                .flatMap(each -> ThreadWatch.Suspect.of(each).stream()),
            remains.threads().stream().map(ThreadWatch.Suspect::of))
        .filter(each -> !suspended.contains(each.thread()))
        .toList();
  }

  /** Releases the reserve and ends the thread. Does not block. Idempotent. */
  void close() {
    executor.execute(() -> {
      descriptors.close();
      executor.shutdownNow();
    });
  }
}
