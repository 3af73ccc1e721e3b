package io.cusinart.childjvms.driver;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.childjvms.driver.DriverProtocol.Started;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The programs with restarts that this worker holds. It starts their attempts, replaces their
 * holders, and deletes their files. Thread-safe.
 */
final class RestartablePrograms {

  private static final Logger LOG = LoggerFactory.getLogger(RestartablePrograms.class);

  /** The time that one command waits for the other holders. */
  private static final Duration HOLDER_WAIT = Duration.ofSeconds(5);

  private static final Duration MIN_LEASE = Duration.ofSeconds(10);

  private final DriverHost host;
  private final HolderService holders;
  private final ClusterWorkers workers;
  private final ProgramCopier copier;
  private final long leaseMillis;
  private final LongSupplier clock;

  /**
   * Begins to run the programs.
   *
   * @param removeAfter the setting {@code cluster.remove-after}
   */
  RestartablePrograms(
      DriverHost host,
      HolderService holders,
      ClusterWorkers workers,
      ProgramCopier copier,
      Duration removeAfter,
      LongSupplier clock) {
    this.host = host;
    this.holders = holders;
    this.workers = workers;
    this.copier = copier;
    this.leaseMillis = Math.max(removeAfter.toMillis(), MIN_LEASE.toMillis());
    this.clock = clock;
    holders.start(this::onTick);
  }

  /**
   * Starts the first attempt of a program once two other workers have a copy. Blocks.
   *
   * @throws RuntimeFailure.Invalid if it cannot be copied or started
   */
  Started start(ProgramName name, String owner, ProgramLaunch launch, int restarts) {
    if (holders.apply(name, _ -> true).isEmpty()) {
      Started stored = host.hold(name, launch);
      if (!stored.missing().isEmpty()) {
        return stored;
      }
      try {
        List<String> others =
            Stages.join(
                copier
                    .copy(name, launch, HolderRecord.HOLDERS - 1, List.of())
                    .copy()
                    .completeOnTimeout(List.of(), HOLDER_WAIT.toSeconds(), TimeUnit.SECONDS));
        if (others.isEmpty()) {
          return new Started(Map.of(), true);
        }
        startFirstAttempt(
            ProgramStatus.started(name, owner, clock.getAsLong()).withRestarts(restarts),
            launch,
            others);
      } catch (RuntimeFailure.Invalid refused) {
        host.launches().remove(name);
        throw refused;
      }
    }
    var _ = holders.tickNow();
    holders.await(
        name,
        each -> each.countCopies() == HolderRecord.HOLDERS || each.record().version() > 1,
        HOLDER_WAIT.multipliedBy(2));
    return new Started(Map.of());
  }

  private synchronized void startFirstAttempt(
      ProgramStatus status, ProgramLaunch launch, List<String> others) {
    ProgramName name = ProgramName.parse(status.name());
    copier.forget(name);
    if (host.findProgram(name).isPresent()) {
      return;
    }
    List<String> all = Stream.concat(Stream.of(host.worker().value()), others.stream()).toList();
    List<String> seeds = workers.seeds();
    var lease = new DriverLease();
    try {
      host.startAttempt(status, launch, seeds, lease);
      // The lock keeps the record from being sent before the lease has its real length.
      synchronized (holders) {
        HeldProgram program = holders.add(name, HolderRecord.first(status, all, leaseMillis));
        program.machine().leadFirstTerm();
        program.onStart(status, lease);
      }
    } catch (RuntimeFailure.Invalid | UncheckedIOException failed) {
      lease.revoke();
      throw new RuntimeFailure.Invalid(String.valueOf(failed.getMessage()));
    }
  }

  private void onTick(HeldProgram program) {
    ProgramName name = program.name();
    HolderStateMachine machine = program.machine();
    program.synchronize(DriverHost.CANCEL_GRACE);
    machine
        .takeStart()
        .ifPresent(status ->
            Thread.ofPlatform()
                .daemon()
                .name("cusinart-restart")
                .start(() -> startLaterAttempt(name, status)));
    Optional<ProgramLaunch> launch = host.launches().find(name);
    if (machine.wantsSpare() && launch.isPresent()) {
      var copy = copier.copy(name, launch.get(), 1, machine.usableOthers());
      if (copy.isDone() && !copy.isCompletedExceptionally()) {
        machine.offerSpare(copy.resultNow().getFirst());
      }
    }
  }

  private synchronized void startLaterAttempt(ProgramName name, ProgramStatus status) {
    try {
      ProgramLaunch launch =
          host.launches()
              .find(name)
              .orElseThrow(() -> new RuntimeFailure.Invalid("its files have been deleted"));
      var lease = new DriverLease();
      update(name, program -> program.onStart(status, lease));
      host.startAttempt(status, launch, workers.seeds(), lease);
    } catch (RuntimeFailure failed) {
      LOG.warn("Program [{}] cannot be started again here: {}", name, failed.getMessage());
      long nowMillis = clock.getAsLong();
      ProgramStatus outcome =
          host.isLeaving()
              ? status.moved(nowMillis)
              : status.interrupted(String.valueOf(failed.getMessage()), nowMillis);
      update(name, program -> program.onStartFailure(outcome));
    }
  }

  private void update(ProgramName name, Consumer<HeldProgram> action) {
    var _ =
        holders.apply(
            name,
            program -> {
              action.accept(program);
              return true;
            });
  }

  /** Returns the status of each program of which this worker is a holder. */
  List<ProgramStatus> list() {
    return holders.select(HolderStateMachine::isHolder, each -> each.machine().status());
  }

  /** Returns the status of a program, if this worker is one of its holders. */
  Optional<ProgramStatus> find(ProgramName name) {
    return list().stream().filter(each -> each.name().equals(name.toString())).findAny();
  }

  /** Waits for at most this time until a program has another status. */
  void awaitChange(ProgramName name, ProgramStatus known, Duration timeout) {
    holders.await(name, each -> !each.status().equals(known), timeout);
  }

  /** Stores a cancellation, which reaches the other holders and the attempt's process later. */
  void cancel(ProgramName name, String user) {
    try {
      update(name, program -> program.machine().cancel(user));
    } catch (UncheckedIOException failed) {
      // The process can be ended even if the disk is full.
      host.findProgram(name).ifPresent(program -> program.cancel(user, DriverHost.CANCEL_GRACE));
      throw DriverClient.unavailable(String.valueOf(failed.getMessage()));
    }
    var _ = holders.tickNow();
  }

  /**
   * Checks that a program has ended, if this worker holds it.
   *
   * @throws RuntimeFailure.Invalid if it has not
   */
  void requireEnded(ProgramName name) {
    if (find(name).filter(each -> !each.hasEnded()).isPresent()) {
      throw new RuntimeFailure.Invalid("%s still runs; cancel it first".formatted(name));
    }
  }

  /** Records the deletion of a program that this worker holds, for its other holders. */
  void markDeleted(ProgramName name) {
    update(name, program -> program.machine().delete());
    var _ = holders.tickNow();
  }

  /** Returns the programs that keep this worker from leaving yet. */
  List<ProgramName> findDependents() {
    return holders.select(HolderStateMachine::isNeeded, each -> each.machine().record()).stream()
        .filter(this::dependsOnThisWorker)
        .map(record -> ProgramName.parse(record.status().name()))
        .toList();
  }

  private boolean dependsOnThisWorker(HolderRecord record) {
    return record.attempt().worker().equals(host.worker().value())
        || !record.status().runs()
        || !copier
            .candidates(ProgramName.parse(record.status().name()), record.holders())
            .isEmpty();
  }

  /** Returns the programs for which too few workers would remain without this one. */
  List<String> findEndangered() {
    List<String> up = workers.up().map(node -> node.id().value()).toList();
    String self = host.worker().value();
    // A worker that has handed its programs over loses sight of the others as it leaves.
    if (host.isLeaving() && !up.contains(self)) {
      return List.of();
    }
    List<String> others = up.stream().filter(each -> !each.equals(self)).toList();
    return holders.select(
        each -> each.needsFiles() && !each.canContinueOn(others), each -> each.name().toString());
  }

  /** Deletes the records, launches and earlier attempts that are no longer needed. Blocks. */
  synchronized void deleteExpired(Duration retention) {
    long oldestMillis = clock.getAsLong() - retention.toMillis();
    List<ProgramStatus> ended =
        holders.select(each -> each.record().settled(), each -> each.machine().status()).stream()
            .sorted(Comparator.comparingLong(ProgramStatus::endedMillis).reversed())
            .toList();
    for (int i = 0; i < ended.size(); i++) {
      if (i >= HolderRecord.HOLDERS * DriverHost.MAX_ENDED
          || ended.get(i).endedMillis() < oldestMillis) {
        holders.remove(ProgramName.parse(ended.get(i).name()));
      }
    }
    names(each -> each.silenceMillis() > retention.toMillis()).forEach(holders::remove);
    Set<ProgramName> current =
        names(each ->
            !each.record().deleted()
                && each.record().attempt().worker().equals(host.worker().value()));
    host.list().stream()
        .filter(each -> each.attempt() != null && !each.runs())
        .map(each -> ProgramName.parse(each.name()))
        .filter(name -> !current.contains(name))
        .forEach(host::delete);
    host.launches()
        .retain(
            names(HolderStateMachine::needsFiles),
            names(each -> each.record().settled() || each.record().isCancelled()));
  }

  private Set<ProgramName> names(Predicate<HolderStateMachine> test) {
    return Set.copyOf(holders.select(test, HeldProgram::name));
  }
}
