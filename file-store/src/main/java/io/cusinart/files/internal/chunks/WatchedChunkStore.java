package io.cusinart.files.internal.chunks;

import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.files.StallDetector;
import io.cusinart.files.internal.directory.ChunkId;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A chunk store that learns from its writes if its disk hangs or fails. Thread-safe. */
public final class WatchedChunkStore implements ChunkStore {

  /** After this time, writers try a disk that has failed again. */
  static final Duration FAILURE_MEMORY = Duration.ofMinutes(1);

  private record Failure(String text, long nanos) {}

  private final ChunkStore store;
  private final Path root;
  private final LongSupplier nanos;
  private final StallDetector stalls;
  private volatile Optional<Failure> failure = Optional.empty();

  /** Watches the store in this directory with a monotonic clock. */
  public WatchedChunkStore(ChunkStore store, Path root, LongSupplier nanos) {
    this.store = store;
    this.root = root;
    this.nanos = nanos;
    this.stalls = new StallDetector(nanos);
  }

  /** Describes why the disk hangs or has failed recently. Does not block. */
  public Optional<String> findFault() {
    return findStall()
        .or(() ->
            failure
                .filter(each -> nanos.getAsLong() - each.nanos() < FAILURE_MEMORY.toNanos())
                .map(Failure::text));
  }

  /** Describes the stall if the disk hangs now. Does not block. */
  Optional<String> findStall() {
    return stalls.findStall();
  }

  private void watch(Runnable write) {
    stalls.beginWrite();
    try {
      write.run();
      failure = Optional.empty();
    } catch (UncheckedIOException failed) {
      DiskFailure why = DiskFailure.of(failed, root);
      if (why.kind() == DiskFailure.Kind.READ_ONLY || why.kind() == DiskFailure.Kind.BROKEN) {
        failure = Optional.of(new Failure(why.text(), nanos.getAsLong()));
      }
      throw failed;
    } finally {
      stalls.endWrite();
    }
  }

  @Override
  public void write(Copy copy, int offset, byte[] block) {
    watch(() -> store.write(copy, offset, block));
  }

  @Override
  public void seal(Copy copy, int offset, byte[] block) {
    watch(() -> store.seal(copy, offset, block));
  }

  @Override
  public void delete(Copy copy) {
    store.delete(copy);
  }

  @Override
  public byte[] read(ChunkId id, int offset, int length) {
    return store.read(id, offset, length);
  }

  @Override
  public boolean holds(ChunkId id, int length) {
    return store.holds(id, length);
  }

  @Override
  public void forEachPage(Consumer<List<Copy>> action) {
    store.forEachPage(action);
  }

  @Override
  public long freeBytes() {
    return store.freeBytes();
  }
}
