package io.cusinart.testkit.services;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.Storage;
import io.cusinart.core.storage.Disk;
import io.cusinart.core.storage.DiskAccess;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The files of one service, as one process uses them. Not thread-safe. */
final class SimulatedStorage implements Storage, DiskAccess {

  private final SimulatedJournal journal;
  private final SimulatedProcess process;
  private final Map<String, LogEntries> logs;
  private final Set<String> openLogs = new HashSet<>();

  SimulatedStorage(SimulatedJournal journal, SimulatedProcess process) {
    this.journal = journal;
    this.process = process;
    this.logs = journal.readLogs();
  }

  @Override
  public Path directory() {
    throw new UnsupportedOperationException(
        "a simulated node has no directory, only logs and small files;"
            + " test files in formats of your own with a LocalCluster");
  }

  @Override
  public void replace(String file, byte[] content) {
    process.requireRunning();
    journal.replaceFile(file, content);
  }

  @Override
  public Optional<byte[]> read(String file) {
    process.requireRunning();
    return journal.readFile(file);
  }

  @Override
  public AppendLog log(String name) {
    process.requireRunning();
    if (!openLogs.add(name)) {
      throw new IllegalStateException("the log [%s] is open; close it first".formatted(name));
    }
    if (!logs.containsKey(name)) {
      change(all -> all.put(name, new LogEntries()));
    }
    return new SimulatedLog(name);
  }

  @Override
  public Set<String> logs() {
    process.requireRunning();
    return Set.copyOf(logs.keySet());
  }

  @Override
  public Disk disk(String name) {
    return journal.tree(name);
  }

  /** Applies an operation for this process now and for later ones when it is durable. */
  private void change(Consumer<Map<String, LogEntries>> operation) {
    process.requireRunning();
    operation.accept(logs);
    journal.write(operation);
  }

  private static LogEntries find(Map<String, LogEntries> all, String name) {
    return requireNonNull(all.get(name), name);
  }

  private final class SimulatedLog implements AppendLog {

    private final String name;

    SimulatedLog(String name) {
      this.name = name;
    }

    private LogEntries entries() {
      LogEntries entries = logs.get(name);
      if (entries == null || !openLogs.contains(name)) {
        throw new IllegalStateException("the log [%s] is closed or deleted".formatted(name));
      }
      return entries;
    }

    @Override
    public long first() {
      return entries().first();
    }

    @Override
    public long next() {
      return entries().next();
    }

    @Override
    public long append(byte[] entry) {
      long position = entries().next();
      change(all -> find(all, name).append(entry));
      return position;
    }

    @Override
    public void sync(Consumer<Optional<RuntimeFailure>> then) {
      process.requireRunning();
      journal.sync(process, then);
    }

    @Override
    public List<byte[]> read(long from, int maxBytes) {
      return entries().read(from, maxBytes);
    }

    @Override
    public void truncateFrom(long position) {
      var _ = entries();
      change(all -> find(all, name).truncateFrom(position));
    }

    @Override
    public void truncateBefore(long position) {
      var _ = entries();
      change(all -> find(all, name).truncateBefore(position));
    }

    @Override
    public void delete() {
      var _ = entries();
      openLogs.remove(name);
      change(all -> all.remove(name));
    }

    @Override
    public void close() {
      openLogs.remove(name);
    }
  }
}
