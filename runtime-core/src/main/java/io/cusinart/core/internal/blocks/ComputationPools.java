package io.cusinart.core.internal.blocks;

import io.cusinart.api.internal.ComputationCopier.Lease;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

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

  /** A value with its instances that are not leased, and a permit for each further copy. */
  private record Pool(Object original, BlockingQueue<Object> idle, Semaphore copies) {}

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
        pool = addPool(shared, bytes);
      }
    }
    return leaseFrom(pool, encoder, hasRoom);
  }

  /** An instance in use cannot be copied, so the task that takes the last one leaves a copy. */
  private static Lease leaseFrom(
      Pool pool, Function<Object, Optional<Encoded>> encoder, BooleanSupplier hasRoom)
      throws InterruptedException {
    Object own = pool.idle().take();
    var lease = new Lease(own, () -> pool.idle().add(own));
    try {
      if (pool.idle().isEmpty() && pool.copies().tryAcquire() && hasRoom.getAsBoolean()) {
        encoder.apply(own).ifPresent(each -> pool.idle().add(each.decoder().get()));
      }
      return lease;
    } catch (RuntimeException | Error failed) { // other tasks may wait for the instance
      lease.close();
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

  private synchronized Pool addPool(Object shared, long bytes) {
    int copies =
        isTooLarge(bytes) ? 0 : (int) (heapBytes / POOL_DIVISOR / Math.max(bytes, SMALL_BYTES));
    var pool = new Pool(shared, new LinkedBlockingQueue<>(copies + 1), new Semaphore(copies));
    pool.idle().add(shared);
    pools.add(new WeakReference<>(pool));
    return pool;
  }
}
