package io.cusinart.state.internal.worker;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.memory.Allowance;
import io.cusinart.core.services.HealthIssue;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the memory of replicated state to a fraction of the heap of the smallest worker, since
 * each worker holds all of it, and to what the workers' memory budgets leave. Thread-safe.
 *
 * <p>A counter takes about 250 bytes of heap and an element of a set or map about 290, plus the key
 * and the value. Without data directories and a cluster size, each run of a worker leaves about 44
 * bytes in every bucket that it wrote to. That is 44 KiB for a large collection, or 160 MiB a year
 * for ten workers that are replaced daily. This memory counts in the health warning, but causes no
 * write to be refused.
 */
final class MemoryLimit {

  /**
   * State may take the size of the heap divided by this. Loading it from disk takes twice its size
   * for a moment, and the node needs memory too.
   */
  static final int HEAP_DIVISOR = 4;

  /** Percentage of the limit from which the node reports a health issue. */
  private static final int WARNING_PERCENT = 80;

  /** The memory of the causal contexts from which the warning names them. */
  private static final long NOTABLE_CONTEXT_BYTES = 1 << 20;

  private static final long CACHED_FOR_NANOS = Duration.ofMillis(200).toNanos();

  private final LongSupplier used;
  private final LongSupplier smallestHeap;
  private final Supplier<Allowance> allowance;
  private volatile long limit;
  private volatile long limitNanos = System.nanoTime() - CACHED_FOR_NANOS;

  /**
   * Creates a limit.
   *
   * @param used returns the current memory of all entries, in bytes
   * @param smallestHeap returns the smallest maximum heap size of all workers, in bytes
   * @param allowance returns the least memory that a worker has left for the state
   */
  MemoryLimit(LongSupplier used, LongSupplier smallestHeap, Supplier<Allowance> allowance) {
    this.allowance = allowance;
    this.used = used;
    this.smallestHeap = smallestHeap;
  }

  private long limit() {
    return Math.min(ownLimit(), allowance.get().shardBytes());
  }

  /** Cached, so that not every write looks up all workers. */
  private long ownLimit() {
    long now = System.nanoTime();
    if (now - limitNanos >= CACHED_FOR_NANOS) {
      limit = smallestHeap.getAsLong() / HEAP_DIVISOR;
      limitNanos = now;
    }
    return limit;
  }

  /**
   * Returns the failure of a change that makes a name grow by {@code bytes}; empty if there is
   * enough memory.
   */
  Optional<RuntimeFailure> refusal(String name, long bytes) {
    long now = used.getAsLong();
    return now + bytes <= limit()
        ? Optional.empty()
        : Optional.of(
            new RuntimeFailure.Invalid(
                String.format(
                    Locale.ROOT,
                    "[%s] cannot grow by %,d bytes: %s",
                    name,
                    bytes,
                    described(now))));
  }

  private String described(long now) {
    Allowance left = allowance.get();
    if (left.shardBytes() < ownLimit()) {
      return String.format(Locale.ROOT, "state takes %,d KiB, and %s", now >> 10, left.describe());
    }
    return String.format(
        Locale.ROOT,
        "state takes %,d MiB of memory and may take %,d, a quarter of the heap of the smallest worker; delete some names, or give all workers more memory (`up --heap` or -Xmx)",
        now >> 20,
        limit() >> 20);
  }

  /**
   * Returns a warning if little memory is left.
   *
   * @param contextBytes the memory of the causal contexts. It causes no refusal, because no
   *     deletion frees it
   */
  Optional<HealthIssue> issue(long contextBytes) {
    long now = used.getAsLong() + contextBytes;
    if (now * 100 < limit() * WARNING_PERCENT) {
      return Optional.empty();
    }
    String effect =
        contextBytes < NOTABLE_CONTEXT_BYTES
            ? "writes that need more are refused"
            : String.format(
                Locale.ROOT,
                "%,d MiB of the state are the ids of past workers, so use data directories; writes fail when the rest reaches the limit",
                contextBytes >> 20);
    return Optional.of(HealthIssue.warns("state", described(now) + "; " + effect));
  }
}
