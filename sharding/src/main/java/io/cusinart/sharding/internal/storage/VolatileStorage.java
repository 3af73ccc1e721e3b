package io.cusinart.sharding.internal.storage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.Storage;
import io.cusinart.core.storage.Disk;
import io.cusinart.core.storage.DiskAccess;
import io.cusinart.core.storage.MemoryDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Logs in memory, for nodes without a data directory. When such a node starts again, it is a new
 * member with an empty disk. Thread-safe.
 */
public final class VolatileStorage implements Storage, DiskAccess {

  private final Map<String, VolatileLog> logs = new ConcurrentHashMap<>();
  private final Map<String, Disk> disks = new ConcurrentHashMap<>();

  /** The space of all disks together: a quarter of the heap. */
  private final long capacityBytes = Runtime.getRuntime().maxMemory() / 4;

  private final AtomicLong freeBytes = new AtomicLong(capacityBytes);

  /** Returns the memory that the files of all disks take. */
  long fileBytes() {
    return capacityBytes - freeBytes.get();
  }

  @Override
  public Path directory() {
    throw new UnsupportedOperationException("a node without a data directory has no files");
  }

  @Override
  public void replace(String file, byte[] content) {
    throw new UnsupportedOperationException("a node without a data directory has no files");
  }

  @Override
  public Optional<byte[]> read(String file) {
    return Optional.empty();
  }

  @Override
  public AppendLog log(String name) {
    return logs.computeIfAbsent(name, _ -> new VolatileLog());
  }

  @Override
  public Set<String> logs() {
    return Set.copyOf(logs.keySet());
  }

  @Override
  public Disk disk(String name) {
    return disks.computeIfAbsent(name, _ -> new MemoryDisk(freeBytes));
  }

  private static final class VolatileLog implements AppendLog {

    private final List<byte[]> entries = new ArrayList<>();
    private long first = 1;

    @Override
    public long first() {
      return first;
    }

    @Override
    public long next() {
      return first + entries.size();
    }

    @Override
    public long append(byte[] entry) {
      entries.add(entry);
      return next() - 1;
    }

    @Override
    public void sync(Consumer<Optional<RuntimeFailure>> then) {
      then.accept(Optional.empty());
    }

    @Override
    public List<byte[]> read(long from, int maxBytes) {
      int start = Math.toIntExact(from - first);
      int end = start + 1;
      for (long size = entries.get(start).length; end < entries.size(); end++) {
        size += entries.get(end).length;
        if (size > maxBytes) {
          break;
        }
      }
      return List.copyOf(entries.subList(start, end));
    }

    @Override
    public void truncateFrom(long position) {
      entries.subList(Math.toIntExact(position - first), entries.size()).clear();
    }

    @Override
    public void truncateBefore(long position) {
      int removed = (int) Math.min(position - first, entries.size());
      if (removed > 0) {
        entries.subList(0, removed).clear();
      }
      first = Math.max(first, position);
    }

    @Override
    public void delete() {
      entries.clear();
      first = 1;
    }

    @Override
    public void close() {}
  }
}
