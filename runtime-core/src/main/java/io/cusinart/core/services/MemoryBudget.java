package io.cusinart.core.services;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The part of a node's heap that stored data and the buffers of all ports share. Stored data may
 * take 55 % of the heap. Buffers always have an eighth of the heap, and up to a quarter while
 * stored data leaves room. No method blocks. Thread-safe.
 */
public final class MemoryBudget {

  private final long heapBytes;
  private final LongSupplier spareBytes;
  private final Map<String, Buffers> ports = new ConcurrentSkipListMap<>();
  private final AtomicLong bufferBytes = new AtomicLong();

  private MemoryBudget(long heapBytes, LongSupplier spareBytes) {
    this.heapBytes = heapBytes;
    this.spareBytes = spareBytes;
  }

  /** Creates a budget that belongs to no node. A service uses {@link KernelServices#memory}. */
  public static MemoryBudget ofHeap(long heapBytes) {
    return ofHeap(heapBytes, () -> Long.MAX_VALUE);
  }

  /**
   * Creates a budget whose buffers give way to stored data.
   *
   * @param spareBytes returns how much more data may be stored; called for each reservation
   */
  public static MemoryBudget ofHeap(long heapBytes, LongSupplier spareBytes) {
    if (heapBytes <= 0) {
      throw new IllegalArgumentException("heapBytes must be above 0 but is " + heapBytes);
    }
    return new MemoryBudget(heapBytes, spareBytes);
  }

  /**
   * Returns the account of a service's requests and replies; the same one for the same name.
   *
   * @param service name of the service, as {@code status} shows it
   */
  public Buffers buffers(String service) {
    return ports.computeIfAbsent(service, _ -> new Buffers());
  }

  /** Returns the memory that each service has reserved for buffers. */
  public Map<String, Long> bufferBytes() {
    var used = new TreeMap<String, Long>();
    ports.forEach((service, buffers) -> used.put(service, buffers.usedBytes()));
    return used;
  }

  /** Returns the memory that buffers take from the part of the budget for stored data. */
  public long borrowedBytes() {
    return Math.max(0, bufferBytes.get() - heapBytes / 8);
  }

  private long bufferLimitBytes() {
    return heapBytes / 8 + Math.clamp(spareBytes.getAsLong(), 0, heapBytes / 8);
  }

  /** The memory that the requests and replies of one service take. Thread-safe. */
  public final class Buffers {

    private final AtomicLong used = new AtomicLong();

    private Buffers() {}

    /**
     * Reserves memory if there is room. A service can always have 1/64 of the heap, so that the
     * clients of one port cannot stop the others.
     */
    public boolean tryReserve(long bytes) {
      requireNotNegative(bytes);
      long own = used.addAndGet(bytes);
      if (bufferBytes.addAndGet(bytes) <= bufferLimitBytes() || own <= guaranteedBytes()) {
        return true;
      }
      release(bytes);
      return bytes == 0;
    }

    /** Counts memory that is already allocated, even beyond the limit. */
    public void reserve(long bytes) {
      requireNotNegative(bytes);
      used.addAndGet(bytes);
      bufferBytes.addAndGet(bytes);
    }

    /** Returns reserved memory to the budget. */
    public void release(long bytes) {
      requireNotNegative(bytes);
      used.addAndGet(-bytes);
      bufferBytes.addAndGet(-bytes);
    }

    /** Returns the memory that this service has reserved. */
    public long usedBytes() {
      return used.get();
    }

    /** Returns the most that {@link #tryReserve} would grant now. */
    public long availableBytes() {
      long shared = bufferLimitBytes() - bufferBytes.get();
      return Math.max(0, Math.max(shared, guaranteedBytes() - used.get()));
    }

    /** Returns the current limit for the buffers of all services together. */
    public long limitBytes() {
      return bufferLimitBytes();
    }

    private long guaranteedBytes() {
      return heapBytes / 64;
    }
  }

  private static void requireNotNegative(long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("bytes must be at least 0 but is " + bytes);
    }
  }
}
