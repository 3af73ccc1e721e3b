package io.cusinart.sharding.internal.storage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.services.Storage;
import io.cusinart.core.storage.Disk;
import io.cusinart.core.storage.DiskAccess;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.datadir.DiskSpace;
import io.cusinart.core.storage.files.StallDetector;
import io.cusinart.sharding.raft.RaftSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The storages of a node's replicas, and their condition. Snapshots have a storage of their own, so
 * that they do not delay the logs. Thread-safe.
 */
public final class ReplicaDisk {

  private static final long SLOW_NANOS =
      TimeUnit.MILLISECONDS.toNanos(RaftSettings.DEFAULT.electionMillis());

  /** Time for which a slow commit shows that the disks of the followers are slow. */
  private static final long SLOW_COMMIT_MEMORY_NANOS = 2 * SLOW_NANOS;

  /** An empty log, through which all logs of its storage are synced. */
  private static final String BARRIER = "barrier";

  /** A file that is written once, so that a copy of it can be told from the original. */
  private static final String ORIGIN = "origin";

  private final String service;
  private final NodeMemory memory;
  private final Storage logs;
  private final Storage snapshots;
  private final AppendLog logsBarrier;
  private final AppendLog snapshotsBarrier;
  private final Scheduler scheduler;
  private final long minFreeBytes;
  private final SnapshotAdmission admission = new SnapshotAdmission();
  private volatile Optional<RuntimeFailure> failure = Optional.empty();
  private volatile boolean written;
  private volatile boolean probing;
  private volatile long probeNanos;
  private volatile long slowCommitNanos;

  /** Opens the storages of a service, or keeps all in memory if the node has none. Blocks. */
  public ReplicaDisk(KernelServices node, String name) {
    this.service = name;
    this.memory = NodeMemory.of(node);
    this.logs = node.storage(name).orElseGet(VolatileStorage::new);
    this.snapshots = node.storage(name + "-snapshots").orElseGet(VolatileStorage::new);
    this.logsBarrier = logs.log(BARRIER);
    this.snapshotsBarrier = snapshots.log(BARRIER);
    this.scheduler = node.scheduler();
    this.slowCommitNanos = scheduler.nanoTime() - SLOW_COMMIT_MEMORY_NANOS;
    String setting = "cusinart." + name + ".min-free-space";
    boolean configured = directoryOf(logs).isPresent() && node.config().hasPath(setting);
    this.minFreeBytes = configured ? node.config().getBytes(setting) : 0;
  }

  public String service() {
    return service;
  }

  /** Returns the accounts of the node's heap, where the replicas keep their state. */
  public NodeMemory memory() {
    return memory;
  }

  /** Returns the size of the large files that a node without a data directory has in its heap. */
  public long volatileFileBytes() {
    return logs instanceof VolatileStorage inMemory ? inMemory.fileBytes() : 0;
  }

  public Storage logs() {
    return logs;
  }

  public Storage snapshots() {
    return snapshots;
  }

  /** Returns the directory of a replica's large files; empty if the storage has none. */
  public Optional<Disk> files(String name) {
    return logs instanceof DiskAccess access ? Optional.of(access.disk(name)) : Optional.empty();
  }

  public boolean isVolatile() {
    return logs instanceof VolatileStorage;
  }

  /** Returns the directory of the logs; empty in memory and in a simulation. */
  public Optional<Path> directory() {
    return directoryOf(logs);
  }

  static Optional<Path> directoryOf(Storage storage) {
    try {
      return Optional.of(storage.directory());
    } catch (UnsupportedOperationException _) {
      return Optional.empty();
    }
  }

  /** Returns a text that differs for a copy of the directory; empty if there is none. Blocks. */
  public String origin() {
    Optional<Path> file = directory().map(each -> each.resolve(ORIGIN));
    if (file.isEmpty()) {
      return "";
    }
    try {
      if (!Files.exists(file.get())) {
        logs.replace(ORIGIN, new byte[0]);
      }
      return Files.getAttribute(file.get(), "unix:ino")
          + " "
          + Files.getAttribute(file.get(), "creationTime");
    } catch (IOException | UncheckedIOException | UnsupportedOperationException _) {
      return ""; // Counts as a copy if the origin was known before.
    }
  }

  /** Measures the free space and the service's reserve. Blocks briefly. */
  public DiskReserve measureReserve() {
    return directory()
        .flatMap(DiskSpace::at)
        .map(space -> DiskReserve.of(space, minFreeBytes))
        .orElse(DiskReserve.NONE);
  }

  /** Returns whether a replica may begin a snapshot of this size, which is negative if unknown. */
  public boolean admitSnapshot(long bytes) {
    return directory()
        .flatMap(DiskSpace::at)
        .map(space -> admission.admit(bytes, space.usable(), scheduler.nanoTime()))
        .orElse(true);
  }

  /** Returns whether the process has too many open files to open another. Blocks briefly. */
  public boolean lacksDescriptors() {
    Optional<Path> directory = directory();
    try {
      if (directory.isPresent()) {
        FileChannel.open(directory.get()).close();
      }
      return false;
    } catch (IOException failed) {
      return DiskFailure.lacksDescriptors(failed);
    }
  }

  /** Notes that a replica has written something. */
  public void onWritten() {
    if (!written) {
      written = true;
    }
  }

  public void onFailure(RuntimeFailure reason) {
    failure = Optional.of(reason);
  }

  /** Returns why nothing can be written now. */
  public Optional<RuntimeFailure> failure() {
    return failure;
  }

  /** Returns whether the disk takes longer than an election. */
  public boolean isSlow() {
    return probing && scheduler.nanoTime() - probeNanos > SLOW_NANOS;
  }

  /** Notes that a leader on this node has waited long for a majority. */
  public void onSlowCommit() {
    slowCommitNanos = scheduler.nanoTime();
  }

  /** Tests if the disk is slow without hanging, and those of the followers are slow as well. */
  public boolean isSlowLikeOthers() {
    long now = scheduler.nanoTime();
    return isSlow()
        && now - probeNanos < StallDetector.LIMIT.toNanos()
        && now - slowCommitNanos < SLOW_COMMIT_MEMORY_NANOS;
  }

  /**
   * Probes a disk that is in use or has failed. Returns whether it was written since the last
   * probe.
   */
  public boolean probe() {
    boolean used = written;
    if (probing || (!used && failure.isEmpty())) {
      return false;
    }
    written = false;
    probeNanos = scheduler.nanoTime();
    probing = true;
    sync(result -> {
      failure = result;
      probing = false;
    });
    return used;
  }

  /** Reports when all writes so far are durable in both storages, or why they are not. */
  public void sync(Consumer<Optional<RuntimeFailure>> then) {
    snapshotsBarrier.sync(first -> logsBarrier.sync(second -> then.accept(second.or(() -> first))));
  }

  public void close() {
    logsBarrier.close();
    snapshotsBarrier.close();
  }
}
