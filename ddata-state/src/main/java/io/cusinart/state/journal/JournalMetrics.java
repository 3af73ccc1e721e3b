package io.cusinart.state.journal;

import io.cusinart.core.services.Metrics;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * The metrics and the health of the journal. An extension of the actor system, since Pekko creates
 * the {@link JournalStore} from its configuration alone. Thread-safe.
 */
public final class JournalMetrics implements Extension {

  private static final AbstractExtensionId<JournalMetrics> ID =
      new AbstractExtensionId<>() {
        @Override
        public JournalMetrics createExtension(ExtendedActorSystem system) {
          return new JournalMetrics();
        }
      };

  private final JournalHealth health = new JournalHealth(System::nanoTime);
  private volatile Metrics.Timer syncs = _ -> {};
  private volatile long bytes;

  JournalMetrics() {}

  /** Returns the metrics of the journal in an actor system. */
  public static JournalMetrics of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** Registers the series of a journal that is not open yet. */
  public static void registerZeros(Metrics metrics) {
    new JournalMetrics().reportTo(metrics);
  }

  /** Reports to a registry, in place of the journal of an earlier incarnation. */
  public void reportTo(Metrics metrics) {
    syncs =
        metrics.timer(
            "cusinart_state_journal_sync_seconds",
            "Time to write and sync the journal of durable state");
    var _ =
        metrics.gauge(
            "cusinart_state_journal_bytes", "Size of the journal of durable state", () -> bytes);
  }

  /**
   * Returns the reason to refuse a durable write, if the disk hangs or has failed.
   *
   * @param hasAlternative tests if another worker could take the write
   */
  public Optional<String> findRefusal(BooleanSupplier hasAlternative) {
    return health.findRefusal(hasAlternative);
  }

  JournalHealth health() {
    return health;
  }

  void recordSync(long nanos) {
    syncs.recordNanos(nanos);
  }

  void recordSize(long newBytes) {
    bytes = newBytes;
  }
}
