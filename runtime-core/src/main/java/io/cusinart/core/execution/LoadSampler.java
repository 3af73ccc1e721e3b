package io.cusinart.core.execution;

import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.Reply;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which results carry a load report: at most one every 100 ms, because reading the load and
 * rebuilding the cluster view cost more than a tiny task. Thread-safe.
 */
final class LoadSampler {

  private static final long INTERVAL_NANOS = 100_000_000;

  private final Supplier<LoadReport> load;
  private final LongSupplier nanoClock;
  private final AtomicLong lastNanos;

  /** Creates a sampler with a source of load reports and a clock like {@link System#nanoTime}. */
  LoadSampler(Supplier<LoadReport> load, LongSupplier nanoClock) {
    this.load = load;
    this.nanoClock = nanoClock;
    this.lastNanos = new AtomicLong(nanoClock.getAsLong() - INTERVAL_NANOS);
  }

  /** Adds a load report to some results. The load must no longer include their attempt. */
  Reply addTo(Reply reply) {
    return switch (reply) {
      case Reply.Completed completed -> completed.withLoad(sample());
      case Reply.Finished finished -> finished.withLoad(sample());
      default -> reply;
    };
  }

  /** Returns a load report, or null if one was sent less than 100 ms ago. */
  @Nullable LoadReport sample() {
    long last = lastNanos.get();
    long now = nanoClock.getAsLong();
    return now - last >= INTERVAL_NANOS && lastNanos.compareAndSet(last, now) ? load.get() : null;
  }
}
