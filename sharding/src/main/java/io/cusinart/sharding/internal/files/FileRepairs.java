package io.cusinart.sharding.internal.files;

import io.cusinart.core.services.Scheduler;
import io.cusinart.core.support.retries.Backoff;
import io.cusinart.sharding.DiskStateMachine;
import io.cusinart.sharding.internal.protocol.FileCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and repairs damaged files, one at a time: those that were reported, and all others before a
 * member is removed and in a scrub that takes at most a day. Thread-safe; never blocks.
 */
final class FileRepairs {

  private static final Logger LOG = LoggerFactory.getLogger(FileRepairs.class);
  private static final long SCRUB_PERIOD_NANOS = Duration.ofDays(1).toNanos();
  private static final long MAX_SCRUB_INTERVAL_NANOS = Duration.ofMinutes(10).toNanos();
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));

  /** Time after a tick for which one check follows another without waiting for the next tick. */
  private static final long BURST_NANOS = Duration.ofMillis(500).toNanos();

  /** The next check of a file, and the pause after it if the file stays damaged. */
  private record Attempt(long dueNanos, Duration pause) {}

  private final FileTable table;
  private final FileIo io;
  private final FileSource source;
  private final FileCopier copier;
  private final Scheduler scheduler;
  private final Map<String, Attempt> suspects = new ConcurrentSkipListMap<>();
  private final NavigableSet<String> damaged = new ConcurrentSkipListSet<>();
  private final PendingChecks pending = new PendingChecks();
  private volatile boolean busy;
  private volatile long tickedNanos;

  // Used by tick only.
  private long scrubDueNanos;
  private long scrubbed;

  FileRepairs(FileTable table, FileIo io, FileSource source, Scheduler scheduler) {
    this.table = table;
    this.io = io;
    this.source = source;
    this.copier = new FileCopier(io, source, "repair");
    this.scheduler = scheduler;
    this.scrubDueNanos = scheduler.nanoTime() + MAX_SCRUB_INTERVAL_NANOS;
    // Nodes that restart often must not all begin with the same files.
    this.scrubbed = scheduler.currentTimeMillis();
  }

  void suspect(String file) {
    suspects.putIfAbsent(file, new Attempt(scheduler.nanoTime(), BACKOFF.first()));
  }

  /** Returns the files that are known to be damaged. */
  List<String> damaged() {
    return List.copyOf(damaged);
  }

  /** Starts or continues a check of all files before a member is removed. */
  FileCheck checkAll(long leaving) {
    int unchecked = pending.renew(leaving, table::names, scheduler.nanoTime());
    return new FileCheck(unchecked, damaged());
  }

  /** Starts the next check that is due. Called by one thread at a time. */
  void tick(DiskStateMachine machine) {
    long now = scheduler.nanoTime();
    if (now - scrubDueNanos >= 0) {
      List<String> files = table.names();
      scrubDueNanos =
          now + Math.min(MAX_SCRUB_INTERVAL_NANOS, SCRUB_PERIOD_NANOS / (files.size() + 1));
      if (!files.isEmpty()) {
        suspect(files.get(Math.floorMod(scrubbed++, files.size())));
      }
    }
    tickedNanos = now;
    if (!busy) {
      checkNext(machine);
    }
  }

  /** Starts no further check before the next tick. */
  void pause() {
    tickedNanos = scheduler.nanoTime() - BURST_NANOS;
  }

  private void checkNext(DiskStateMachine machine) {
    long now = scheduler.nanoTime();
    Optional<String> next =
        suspects.entrySet().stream()
            .filter(each -> now - each.getValue().dueNanos >= 0)
            .map(Map.Entry::getKey)
            .findFirst()
            .or(() -> pending.nextFile(now))
            .filter(_ -> now - tickedNanos < BURST_NANOS);
    busy = next.isPresent();
    next.ifPresent(name ->
        check(name, suspects.getOrDefault(name, new Attempt(now, BACKOFF.first())), machine));
  }

  private void check(String name, Attempt attempt, DiskStateMachine machine) {
    var _ =
        table
            .entryOf(name)
            .map(file -> repairIfDamaged(file, machine))
            .orElse(CompletableFuture.completedStage(true))
            .exceptionally(_ -> false)
            .thenAcceptAsync(
                intact -> {
                  onChecked(name, attempt, intact);
                  pending.onChecked(name);
                  checkNext(machine);
                },
                scheduler::execute);
  }

  private CompletionStage<Boolean> repairIfDamaged(
      FileManifest.Entry file, DiskStateMachine machine) {
    return io.submit(() -> isIntact(file) || rebuild(file, machine))
        .exceptionally(_ -> false)
        .thenCompose(intact ->
            intact
                ? CompletableFuture.completedStage(true)
                : copier.replace(file, source.members()));
  }

  private boolean isIntact(FileManifest.Entry file) {
    boolean intact =
        FileChecksums.matches(
                (name, position, target) -> io.read(name, position, target, false),
                file.name(),
                file)
            || table.entryOf(file.name()).isEmpty();
    if (!intact && damaged.add(file.name())) {
      LOG.error(
          "The file [{}/{}] is damaged or missing; it is repaired from another replica if one has it",
          io.disk(),
          file.name());
    }
    return intact;
  }

  private boolean rebuild(FileManifest.Entry file, DiskStateMachine machine) throws IOException {
    Optional<byte[]> content =
        machine.rebuild(file.name(), file.length()).filter(each -> each.length == file.length());
    return content.isPresent()
        && copier.overwrite(
            file,
            (_, position, target) -> target.put(content.get(), (int) position, target.remaining()));
  }

  private void onChecked(String name, Attempt attempt, boolean intact) {
    if (!intact) {
      damaged.add(name); // Also if the check itself has failed.
      Duration pause = attempt.pause;
      suspects.put(name, new Attempt(scheduler.nanoTime() + pause.toNanos(), BACKOFF.next(pause)));
      return;
    }
    suspects.remove(name);
    if (damaged.remove(name) && table.entryOf(name).isPresent()) {
      LOG.info("The file [{}/{}] is repaired", io.disk(), name);
    }
  }
}
