package io.cusinart.core.internal.blocks;

import io.cusinart.api.internal.ComputationCopier.Lease;
import io.cusinart.core.security.RateLimitedLog;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The copies of a node's {@link io.cusinart.api.internal.ComputationCopier}. Only leases refer to a
 * pool strongly, so it is garbage when its job has ended. Thread-safe.
 */
final class ComputationPools {

  /** A copy of this size costs about as much as the task itself. */
  private static final long SMALL_BYTES = 64 << 10;

  /** All copies of a value take at most this part of the heap. */
  private static final int POOL_DIVISOR = 4;

  /** A value above this part of the heap is not copied, because encoding needs a multiple of it. */
  private static final int VALUE_DIVISOR = 8;

  /** The assumed heap for each encoded byte of a value whose estimate has missed its content. */
  private static final int DECODED_FACTOR = 8;

  /** The size of an encoded value, with the means to decode a copy. */
  record Encoded(long bytes, Supplier<Object> decoder) {}

  /**
   * A large value, with a permit for each task that may use it at the same time.
   *
   * @param instances returns a new copy, or the original if that cannot be copied
   */
  private record Pool(Object original, Supplier<Object> instances, int size, Semaphore permits) {
    Pool(Object original, Supplier<Object> instances, int size) {
      this(original, instances, size, new Semaphore(size, /* fair= */ true));
    }
  }

  private final RateLimitedLog log =
      new RateLimitedLog(LoggerFactory.getLogger(ComputationPools.class));
  private final long heapBytes;
  private final List<WeakReference<Pool>> pools = new ArrayList<>();

  ComputationPools(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  /** Leases an instance. {@code encoder} returns empty for a value that cannot be encoded. */
  Lease lease(
      Object shared,
      ToLongFunction<Object> sizeOf,
      Function<Object, Optional<Encoded>> encoder,
      BooleanSupplier hasRoom)
      throws InterruptedException {
    Pool pool;
    // As long as the value has no pool, no task modifies it.
    synchronized (shared) {
      pool = findPool(shared).orElse(null);
      if (pool == null) {
        long bytes = sizeOf.applyAsLong(shared);
        Encoded encoded = isTooLarge(bytes) ? null : encoder.apply(shared).orElse(null);
        if (encoded != null && encoded.bytes() > Math.max(2 * bytes, SMALL_BYTES)) {
          bytes = DECODED_FACTOR * encoded.bytes();
        } else if (encoded != null && bytes <= SMALL_BYTES) {
          return new Lease(encoded.decoder().get(), () -> {});
        }
        pool = addPool(shared, bytes, encoded);
      }
    }
    // While the heap is nearly full, there is only one copy at a time.
    return leaseFrom(pool, hasRoom.getAsBoolean() ? 1 : pool.size());
  }

  /** A copy is never used again: its task may have modified it, or returned a part of it. */
  private static Lease leaseFrom(Pool pool, int permits) throws InterruptedException {
    pool.permits().acquire(permits);
    Runnable release = () -> pool.permits().release(permits);
    try {
      return new Lease(pool.instances().get(), release);
    } catch (RuntimeException | Error failed) { // other tasks may wait for the permits
      release.run();
      throw failed;
    }
  }

  @SuppressWarnings("ReferenceEquality") // Equal computations of two jobs have their own pools.
  private synchronized Optional<Pool> findPool(Object shared) {
    pools.removeIf(each -> each.get() == null);
    for (WeakReference<Pool> each : pools) {
      Pool pool = each.get();
      if (pool != null && pool.original() == shared) {
        return Optional.of(pool);
      }
    }
    return Optional.empty();
  }

  private boolean isTooLarge(long bytes) {
    return bytes > heapBytes / VALUE_DIVISOR;
  }

  private synchronized Pool addPool(Object shared, long bytes, @Nullable Encoded encoded) {
    Pool pool;
    if (encoded == null || isTooLarge(bytes)) {
      log.add(
          "The functions of a dataset cannot be copied (about %s MiB; the limit is %s MiB, an eighth of the heap), so its partitions run one at a time and see each other's changes to captured objects; pass read-only data with ExecutionEngine.share, and create other objects in the function"
              .formatted(Math.ceilDiv(bytes, 1 << 20), (heapBytes / VALUE_DIVISOR) >> 20));
      pool = new Pool(shared, () -> shared, 1);
    } else {
      pool = new Pool(shared, encoded.decoder(), (int) (heapBytes / POOL_DIVISOR / bytes));
    }
    pools.add(new WeakReference<>(pool));
    return pool;
  }
}
