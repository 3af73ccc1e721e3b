package io.cusinart.testkit.services;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The logs and small files of one service on disk. What is durable is always a prefix of the
 * operations on all logs. Not thread-safe.
 */
final class SimulatedJournal {

  private final SimulatedFiles disk;
  private final Simulation simulation;
  private final Map<String, byte[]> smallFiles = new LinkedHashMap<>();
  private final Map<String, LogEntries> durable = new LinkedHashMap<>();
  private final Queue<Consumer<Map<String, LogEntries>>> unsynced = new ArrayDeque<>();
  private final Map<String, SimulatedFileTree> trees = new LinkedHashMap<>();
  private long writtenCount;
  private long durableCount;
  private long lastSyncNanos;
  private @Nullable RuntimeFailure finalFailure;

  SimulatedJournal(SimulatedFiles disk, Simulation simulation) {
    this.disk = disk;
    this.simulation = simulation;
  }

  /** Returns all logs as a process finds them at its start. */
  Map<String, LogEntries> readLogs() {
    var logs = new LinkedHashMap<String, LogEntries>();
    durable.forEach((name, log) -> logs.put(name, log.copy()));
    return logs;
  }

  SimulatedFileTree tree(String name) {
    return trees.computeIfAbsent(name, _ -> new SimulatedFileTree(disk));
  }

  Optional<byte[]> readFile(String name) {
    return Optional.ofNullable(smallFiles.get(name)).map(byte[]::clone);
  }

  void replaceFile(String name, byte[] content) {
    disk.failure()
        .ifPresent(failure -> {
          throw new UncheckedIOException(new IOException(failure.getMessage()));
        });
    smallFiles.put(name, content.clone());
  }

  /** Writes an operation on the logs, which becomes durable later. */
  void write(Consumer<Map<String, LogEntries>> operation) {
    if (finalFailure == null) {
      writtenCount++;
      unsynced.add(operation);
    }
  }

  /** Makes all operations so far durable, or reports why they are not. */
  void sync(SimulatedProcess process, Consumer<Optional<RuntimeFailure>> then) {
    long upTo = writtenCount;
    lastSyncNanos = Math.max(lastSyncNanos, simulation.nowNanos() + disk.drawSyncNanos());
    process.executeAfter(
        lastSyncNanos - simulation.nowNanos(), false, () -> then.accept(finishSync(upTo)));
  }

  private Optional<RuntimeFailure> finishSync(long upTo) {
    if (finalFailure != null) {
      return Optional.of(finalFailure);
    }
    Optional<RuntimeFailure> failure = disk.failure();
    if (failure.isEmpty()) {
      applyUpTo(upTo);
    } else if (failure.get() instanceof RuntimeFailure.Indeterminate broken) {
      finalFailure = broken;
    }
    return failure;
  }

  private void applyUpTo(long count) {
    for (; durableCount < count; durableCount++) {
      unsynced.remove().accept(durable);
    }
  }

  /** Ends a process: some of the operations that were not synced are durable, the rest is lost. */
  void crash() {
    applyUpTo(durableCount + simulation.random().nextInt(unsynced.size() + 1));
    unsynced.clear();
    trees.values().forEach(each -> each.crash(simulation.random()));
    durableCount = writtenCount;
    lastSyncNanos = 0;
    finalFailure = null;
  }
}
