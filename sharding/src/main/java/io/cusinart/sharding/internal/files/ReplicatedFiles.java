package io.cusinart.sharding.internal.files;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.storage.Disk;
import io.cusinart.sharding.DiskStateMachine;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.ShardFiles;
import io.cusinart.sharding.internal.protocol.FileCheck;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of a replica of a {@link DiskStateMachine}. Thread-safe as its interfaces say. */
public final class ReplicatedFiles implements StateFiles, ShardFiles {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedFiles.class);
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /** Shortest time between snapshots that unlink files, while another replica copies and if not. */
  private static final long SENDING_UNLINK_NANOS = 5 * SECOND;

  private static final long UNLINK_NANOS = SECOND;
  private static final long MAX_UNFORCED_NANOS = 30 * SECOND;

  /** Bytes by which appends may outrun three quarters of what a follower has copied. */
  private static final long MAX_GAP_GROWTH_BYTES = 64L << 20;

  /**
   * The parts of the node that the files use.
   *
   * @param threads runs actions that block
   * @param maxQueuedBytes size of the queued writes above which commands wait
   * @param inMemory true if the disk is a part of the heap, of which none is kept free
   */
  public record Host(
      Disk disk, Executor threads, Scheduler scheduler, long maxQueuedBytes, boolean inMemory) {}

  private final Host host;
  private final FileTable table = new FileTable();
  private final FileIo io;
  private final BackgroundWriter writer;
  private final FileRepairs repairs;
  private final FileCatchUp catchUp;
  private final AtomicLong servedBytes = new AtomicLong();
  private volatile long servedNanos;
  private volatile long minFreeBytes;

  // Used on the replica's thread only.
  private @Nullable DiskStateMachine machine;
  private ByteArrayOutputStream incoming = new ByteArrayOutputStream();
  private long goalIndex;
  private long checkpointNanos;
  private long probedNanos;
  private long gapAtRest;

  /** True until the first snapshot has unlinked what an earlier state may have left. */
  private boolean unswept;

  /**
   * Opens the files. Blocks.
   *
   * @param onFatal called on any thread if files cannot be made durable
   */
  public ReplicatedFiles(Host host, FileSource source, Consumer<RuntimeException> onFatal) {
    this.host = host;
    this.io = new FileIo(host.disk, table, host.threads, onFatal);
    this.repairs = new FileRepairs(table, io, source, host.scheduler);
    this.catchUp = new FileCatchUp(table, io, source, repairs);
    this.writer = new BackgroundWriter(table, io, host.maxQueuedBytes, () -> sweep(_ -> true));
    this.checkpointNanos = host.scheduler.nanoTime();
    this.probedNanos = checkpointNanos;
    this.servedNanos = checkpointNanos - SECOND;
    try {
      for (String each : host.disk.names()) {
        io.unlink(each, name -> !name.endsWith(FileIo.TEMPORARY));
        unswept = true;
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(host.disk.reasonOf(failed), failed);
    }
  }

  // ---- the state machine's view ----

  @Override
  public void append(String file, ByteBuffer bytes) {
    table.append(file, bytes);
    writer.onAppended();
  }

  @Override
  public long length(String file) {
    return table.length(file);
  }

  @Override
  public void delete(String file) {
    table.delete(file);
  }

  @Override
  public boolean hasSpace() {
    return writer.problem().isEmpty() && writer.freeBytes() - table.queuedBytes() >= minFreeBytes;
  }

  @Override
  public long spareBytes() {
    return hasSpace() ? Math.max(0, writer.freeBytes() - table.queuedBytes() - minFreeBytes) : 0;
  }

  @Override
  public <T> CompletionStage<T> submit(Callable<T> action) {
    return io.submit(action);
  }

  @Override
  public void read(String file, long position, ByteBuffer target) throws IOException {
    io.read(file, position, target, false);
  }

  @Override
  public void readMapped(String file, long position, ByteBuffer target) throws IOException {
    io.read(file, position, target, !host.inMemory);
  }

  @Override
  public void repair(String file) {
    repairs.suspect(file);
  }

  // ---- snapshots ----

  @Override
  public void reset(ReplicatedStateMachine empty) {
    var next = (DiskStateMachine) empty;
    machine = next;
    minFreeBytes = host.inMemory ? 0 : next.minFreeBytes();
    table.restore(FileManifest.EMPTY);
    next.open(this);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    FileManifest manifest = FileManifest.read(snapshot);
    table.restore(manifest);
    for (FileManifest.Entry each : manifest.entries()) {
      if (host.disk.length(each.name()) < each.length()) {
        repairs.suspect(each.name());
      }
    }
    unswept = true;
  }

  @Override
  public Checkpoint checkpoint() {
    FileTable.Changes changes = table.takeChanges();
    checkpointNanos = host.scheduler.nanoTime();
    unswept = false;
    return new Checkpoint() {
      @Override
      public CompletionStage<?> force() {
        return io.submit(() -> {
          io.writeQueued();
          io.force(changes.changed());
          return true;
        });
      }

      @Override
      public void writeTo(OutputStream target) throws IOException {
        changes.manifest().writeTo(target);
      }

      @Override
      public void onEnded(boolean durable) {
        if (durable) {
          host.threads.execute(() -> sweep(changes.deleted()::contains));
        } else {
          table.putBack(changes);
        }
      }
    };
  }

  /**
   * Unlinks deleted files, and those that belong to no state. Before their snapshot is durable that
   * is done only to free a full disk: a restart then misses them until it has replayed the
   * deletion.
   */
  private void sweep(Predicate<String> deleted) {
    table.forget(deleted);
    try {
      io.sweep(each -> table.keeps(each) || catchUp.needs(each));
    } catch (IOException failed) {
      LOG.debug("Files in [{}] were not unlinked", host.disk, failed);
    }
  }

  @Override
  public boolean wantsSnapshot(boolean sending) {
    long age = host.scheduler.nanoTime() - checkpointNanos;
    return age >= (sending ? SENDING_UNLINK_NANOS : UNLINK_NANOS)
        && writer.problem().isEmpty()
        && (table.hasDeleted()
            || (!sending && age >= MAX_UNFORCED_NANOS && table.hasUnforced())
            || (!sending && unswept));
  }

  // ---- catch-up ----

  @Override
  public void receive(long offset, byte[] data) {
    if (offset == 0) {
      incoming = new ByteArrayOutputStream();
    }
    if (!FileManifest.isComplete(incoming)) {
      incoming.writeBytes(data);
    }
  }

  @Override
  public void copy(long index, List<Long> members, Runnable then) {
    try {
      goalIndex = index;
      repairs.pause();
      catchUp.start(
          FileManifest.read(new ByteArrayInputStream(incoming.toByteArray())), members, then);
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  @Override
  public CompletionStage<byte[]> serve(String file, long position, int length) {
    return io.submit(() -> {
      byte[] part = new byte[Math.clamp(length, 0, FileSource.MAX_FETCH_BYTES)];
      try {
        read(file, position, ByteBuffer.wrap(part));
      } catch (IOException failed) {
        throw new RuntimeFailure.Unavailable(failed.toString(), Duration.ofSeconds(1));
      }
      servedBytes.addAndGet(part.length);
      servedNanos = host.scheduler.nanoTime();
      return part;
    });
  }

  @Override
  public FileCheck check(long leaving) {
    return repairs.checkAll(leaving);
  }

  // ---- flow control ----

  @Override
  public void tick(long appliedIndex) {
    long now = host.scheduler.nanoTime();
    if (goalIndex != 0 && appliedIndex >= goalIndex) {
      goalIndex = 0;
      catchUp.stop();
    }
    if (now - probedNanos >= SECOND) {
      probedNanos = now;
      catchUp.resume();
      writer.start();
    } else if (table.queuedBytes() > 0 && writer.problem().isEmpty()) {
      writer.start();
    }
    if (goalIndex == 0) {
      repairs.tick(requireNonNull(machine));
    }
  }

  @Override
  public boolean mayPropose(boolean sending) {
    long gap = table.appendedBytes() - servedBytes.get() / 4 * 3;
    if (!sending || host.scheduler.nanoTime() - servedNanos >= SECOND || gap < gapAtRest) {
      gapAtRest = gap;
    }
    // Without space, the state machine refuses what would add to the queue.
    return gap - gapAtRest <= MAX_GAP_GROWTH_BYTES
        && (!writer.exceeds(1) || writer.problem().isPresent());
  }

  @Override
  public void afterBacklog(Runnable then) {
    writer.afterBacklog(then);
  }

  @Override
  public boolean isOverloaded() {
    return writer.exceeds(writer.problem().isPresent() ? 1 : 4);
  }

  @Override
  public Optional<String> findProblem() {
    List<String> damaged = repairs.damaged();
    if (!damaged.isEmpty()) {
      return Optional.of(
          "%s files are damaged, such as %s/%s; start a node with an intact copy, or restore them from a backup"
              .formatted(damaged.size(), host.disk, damaged.getFirst()));
    }
    Optional<String> failed = writer.problem().or(catchUp::problem);
    if (failed.isPresent()) {
      return failed.map(
          reason -> "the files in %s cannot be written: %s".formatted(host.disk, reason));
    }
    return hasSpace()
        ? Optional.empty()
        : Optional.of(
            "%s has %s MiB free, less than the %s MiB that must stay free; delete data or add space"
                .formatted(host.disk, Math.max(0, writer.freeBytes()) >> 20, minFreeBytes >> 20));
  }

  @Override
  public void close() {
    catchUp.stop();
    repairs.pause();
    io.close();
  }
}
