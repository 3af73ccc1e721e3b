package io.cusinart.core.shared;

import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.Scheduler;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The encoded values that a worker passes on to other workers, beginning while they still arrive.
 * Thread-safe.
 *
 * <p>A reader that finds no copy is sent elsewhere by the owner, so any copy may be dropped at any
 * time. The complete ones have a limit, and are also given up before the heap runs out.
 */
final class RelayedCopies {
  /** Longest delay of a reply while the bytes are still on their way; below the call's timeout. */
  private static final long MAX_WAIT_MILLIS = 5_000;

  /** Time for which a value that exceeds the limit is kept for the readers that lag behind. */
  private static final Duration LINGER = Duration.ofSeconds(30);

  /**
   * The beginning of a value.
   *
   * @param value has the size of the whole value; it is cleared only after the download has ended
   * @param outdated completes when more has arrived, or the copy is dropped
   */
  private record Prefix(
      SoftReference<byte[]> value, int size, CompletableFuture<Boolean> outdated) {

    Prefix(byte[] value, int size) {
      this(new SoftReference<>(value), size, new CompletableFuture<>());
    }
  }

  private static final byte[] NO_BYTES = {};

  private final Scheduler scheduler;
  private final long maxBytes;
  private final Map<Long, Copy> copies = new ConcurrentHashMap<>();

  // The sizes of the complete copies, oldest first. Guarded by this object.
  private final SequencedMap<Copy, Integer> complete = new LinkedHashMap<>();
  private long completeBytes;

  RelayedCopies(Scheduler scheduler, long maxBytes) {
    this.scheduler = scheduler;
    this.maxBytes = maxBytes;
  }

  /** The copy of one value. Only the thread that fetches the value calls its methods. */
  final class Copy {
    private final String owner;
    private final long id;
    private volatile Prefix prefix = new Prefix(NO_BYTES, 0);

    private Copy(String owner, long id) {
      this.owner = owner;
      this.id = id;
    }

    /** Offers the first bytes of a value, which must not be modified afterwards. */
    void advance(byte[] value, int received) {
      Prefix previous = prefix;
      prefix = new Prefix(value, received);
      previous.outdated().complete(true);
    }

    /** Ends the download. The copy stays if it is complete and others may ask for it. */
    void end() {
      byte[] value = prefix.value().get();
      if (value == null
          || prefix.size() < value.length
          || value.length <= RelayTree.MAX_DIRECT_BYTES) {
        drop(this);
      } else {
        keep(this, value.length);
      }
    }
  }

  /** Makes the readers of a value wait for it. The caller must {@link Copy#end} the download. */
  Copy begin(String owner, long id) {
    var copy = new Copy(owner, id);
    Optional.ofNullable(copies.put(id, copy)).ifPresent(this::drop);
    return copy;
  }

  private synchronized void keep(Copy copy, int bytes) {
    if (!copy.equals(copies.get(copy.id))) {
      return; // The value was released while it was fetched.
    }
    while (completeBytes > Math.max(0, maxBytes - bytes)) {
      drop(complete.firstEntry().getKey());
    }
    complete.put(copy, bytes);
    completeBytes += bytes;
    if (bytes > maxBytes) {
      var _ = scheduler.after(LINGER, () -> drop(copy));
    }
  }

  private void drop(Copy copy) {
    synchronized (this) {
      copies.remove(copy.id, copy);
      Integer bytes = complete.remove(copy);
      completeBytes -= bytes == null ? 0 : bytes;
    }
    copy.prefix.outdated().complete(true);
  }

  /**
   * Answers another worker: with a chunk, with an empty one if it should ask again, or with nothing
   * if this worker will not have the value. Does not block.
   */
  CompletionStage<Optional<SharedMessage>> answer(SharedMessage request) {
    Prefix prefix = prefixOf(request.id());
    if (prefix == null || prefix.size() > request.position()) {
      return CompletableFuture.completedStage(chunkOf(prefix, request));
    }
    return prefix
        .outdated()
        .copy()
        .completeOnTimeout(false, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .thenApply(_ -> chunkOf(prefixOf(request.id()), request));
  }

  private @Nullable Prefix prefixOf(long id) {
    Copy copy = copies.get(id);
    return copy == null ? null : copy.prefix;
  }

  private static Optional<SharedMessage> chunkOf(@Nullable Prefix prefix, SharedMessage request) {
    return prefix == null
        ? Optional.empty()
        : Optional.ofNullable(prefix.value().get())
            .map(value -> request.chunkOf(new Payload(value, 0, prefix.size()), value.length));
  }

  void remove(long id) {
    Optional.ofNullable(copies.get(id)).ifPresent(this::drop);
  }

  void removeAllOf(String owner) {
    List.copyOf(copies.values()).stream()
        .filter(copy -> copy.owner.equals(owner))
        .forEach(this::drop);
  }
}
