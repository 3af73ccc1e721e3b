package io.cusinart.core.node.programs;

import io.cusinart.core.code.BuildRemains;
import io.cusinart.core.code.UserFrames;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.node.programs.DescriptorPolicy.Counts;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.support.heap.HeapGauge;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the file descriptors of a worker, and carries out its {@link DescriptorPolicy}. Used by
 * one thread, except for the methods that record tasks.
 */
final class DescriptorWatch {
  private static final long SAMPLE_NANOS = 10_000_000_000L;

  /** A sample is also renewed when the count has changed by this part of the limit. */
  private static final int SAMPLE_PARTS = 50;

  /**
   * A shortage that tasks have caused.
   *
   * @param target the commonest path or kind; empty if unknown
   * @param exact whether the origins were counted, and not estimated
   */
  record Leak(
      long open,
      long limit,
      String target,
      List<Leftover> origins,
      boolean exact,
      boolean usedUp) {}

  private record Failure(long program, Optional<String> line) {}

  private final DescriptorTable table = new DescriptorTable();
  private final DescriptorReserve reserve = new DescriptorReserve();
  private final DescriptorPolicy policy = new DescriptorPolicy();
  private final DescriptorLedger ledger = new DescriptorLedger(table.countOpen().orElse(0));
  private final CollectionSchedule collections = new CollectionSchedule();
  private final BuildRemains remains;

  private final Map<Long, String> active = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable Failure> newFailure = new AtomicReference<>();
  private volatile List<String> messages = List.of("Too many open files");

  private Optional<Leak> leak = Optional.empty();
  private Optional<Failure> failure = Optional.empty();
  private DescriptorSample sample = DescriptorSample.NONE;
  private long sampledOpen;
  private long sampledNanos;

  DescriptorWatch(BuildRemains remains) {
    this.remains = remains;
  }

  void ownProcess() {
    policy.ownProcess();
  }

  /** Loads what could not be loaded during a shortage, including the JDK's native linker. */
  void prepareForShortage() {
    DescriptorReserve.initializeFragileClasses();
    messages = DiskFailure.descriptorMessages();
  }

  /** Records that a task has run. Thread-safe. */
  void recordTask(RunningAttempt attempt) {
    if (active.getOrDefault(attempt.program(), "").isEmpty()) {
      active.put(attempt.program(), Leftover.sourceOf(attempt));
    }
  }

  /** Returns true if this is the first lack of descriptors since the last check. Thread-safe. */
  boolean recordFailure(long program, Reply.Flaw flaw) {
    return newFailure.get() == null
        && messages.stream()
            .anyMatch(each -> flaw.message().contains(each) || flaw.stack().contains(each))
        && newFailure.compareAndSet(null, new Failure(program, UserFrames.lineOf(flaw.stack())));
  }

  /** Returns the result of the last check. */
  Optional<Leak> leak() {
    return leak;
  }

  /** Counts the descriptors, and acts on a shortage. */
  void check(WorkerPools pools, long nowNanos) {
    long limit = table.limit();
    OptionalLong counted = table.countOpen();
    if (counted.isEmpty()) {
      return;
    }
    long open = counted.getAsLong() - reserve.size();
    List<RunningAttempt> running =
        Stream.concat(pools.attempts().stream(), pools.stuckAttempts().stream())
            .filter(each -> each.thread().isPresent())
            .toList();
    Map<Long, String> programs = takeActive(running);
    ledger.record(open, programs, remains.residentPrograms());
    // The running tasks may open more, and end without being sampled.
    running.forEach(this::recordTask);
    Optional<Failure> failed = Optional.ofNullable(newFailure.getAndSet(null));
    Counts counts = measure(limit > 0 ? limit : Long.MAX_VALUE, open, nowNanos);
    failure =
        counts.isLeak() ? failure.filter(this::isOfSuspect).or(() -> failed) : Optional.empty();
    boolean mayBeInUse =
        !sample.complete()
            || ledger.findSuspect().filter(each -> isAtWork(each, pools)).isPresent();
    var tasks = new DescriptorPolicy.Tasks(!running.isEmpty(), mayBeInUse, failed.isPresent());
    DescriptorPolicy.Decision decision = policy.decide(counts, tasks, nowNanos);
    pools.setLacksDescriptors(decision.rejectsTasks());
    reserve.resize(decision.reserve());
    leak =
        counts.isLeak() && (policy.ownsProcess() || sample.complete() || decision.usedUp())
            ? Optional.of(describe(counts, decision.usedUp()))
            : Optional.empty();
    if (collections.isDue(
        decision.usedUp() && policy.ownsProcess(),
        tasks.running(),
        remains.unloadCount(),
        nowNanos)) {
      new HeapGauge().collect();
    }
  }

  private Map<Long, String> takeActive(List<RunningAttempt> running) {
    running.forEach(this::recordTask);
    var taken = new HashMap<>(active);
    active.keySet().removeAll(taken.keySet());
    return taken;
  }

  private static boolean isAtWork(Leftover suspect, WorkerPools pools) {
    return pools.attempts().stream().anyMatch(each -> each.program() == suspect.program());
  }

  private boolean isOfSuspect(Failure failed) {
    return ledger.findSuspect().filter(each -> each.program() == failed.program()).isPresent();
  }

  /** Connections that have arrived while tasks ran are not theirs. */
  private Counts measure(long limit, long open, long nowNanos) {
    long ofTasks = Math.max(ledger.grown(), Leftover.total(listings()));
    if (!new Counts(limit, open, reserve.size(), ofTasks).isLeak()) {
      sample = DescriptorSample.NONE;
    } else if (!sample.complete()
        || nowNanos - sampledNanos >= SAMPLE_NANOS
        || Math.abs(open - sampledOpen) > limit / SAMPLE_PARTS) {
      DescriptorSample next = DescriptorSample.take(limit);
      sample =
          next.complete() ? next : new DescriptorSample(sample.accepted(), next.target(), false);
      sampledOpen = open;
      sampledNanos = nowNanos;
    }
    return new Counts(limit, open, reserve.size(), Math.min(ofTasks, open - sample.accepted()));
  }

  private List<Leftover> listings() {
    return remains.listings().stream()
        .map(each ->
            new Leftover(
                Leftover.Kind.DESCRIPTORS, each.program(), each.line(), each.descriptors()))
        .toList();
  }

  private Leak describe(Counts counts, boolean usedUp) {
    List<Leftover> listings = Leftover.merge(listings());
    boolean exact = 2 * Leftover.total(listings) >= counts.leaked();
    Optional<String> line = failure.filter(this::isOfSuspect).flatMap(Failure::line);
    List<Leftover> origins =
        exact
            ? listings
            : ledger.findSuspect().stream()
                .map(each ->
                    new Leftover(
                        each.kind(),
                        each.program(),
                        line.orElse(each.source()),
                        Math.min(each.count(), counts.leaked())))
                .toList();
    return new Leak(counts.open(), counts.limit(), sample.target(), origins, exact, usedUp);
  }

  void close() {
    reserve.resize(0);
  }
}
