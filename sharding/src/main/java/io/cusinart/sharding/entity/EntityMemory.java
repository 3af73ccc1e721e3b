package io.cusinart.sharding.entity;

import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.node.memory.Allowance;
import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.sharding.HashSpace;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of stored entities. Each shard gets an equal share of a worker's limit, so that
 * its leader can decide alone and still protect the followers. The share is smaller while other
 * services use the memory budget of a replica's node. Thread-safe.
 *
 * <p>The types of a state's components count only towards the memory limit, and not towards the 256
 * KiB of a state. They take about 10 bytes plus the name for each component that holds numbers,
 * times or bytes.
 */
final class EntityMemory {

  private static final Logger LOG = LoggerFactory.getLogger(EntityMemory.class);

  private static final String SERVICE = "entities";

  /** The rest of the heap is left for logs, snapshots in transfer and the application. */
  private static final int HEAP_DIVISOR = 4;

  private static final double WARNING_FRACTION = 0.8;

  /**
   * Leaders report about ten times a second; an older reading is of a shard that shrank or moved.
   */
  private static final long MAX_AGE_NANOS = Duration.ofSeconds(2).toNanos();

  /** The memory that a shard uses, and the part of it that idempotency keys take. */
  record Usage(long bytes, long keyBytes) {}

  private record Reading<T>(T value, long nanos) {}

  private final KernelServices node;
  private final NodeMemory budget;
  private volatile EntitySettings settings;
  private @Nullable Reading<Long> share;
  private @Nullable Reading<Usage> fullest;

  EntityMemory(KernelServices node, EntitySettings settings) {
    this.node = node;
    this.settings = settings;
    this.budget = NodeMemory.of(node);
    budget.declareLimit(SERVICE, () -> this.settings.maxMemoryBytes(), 1.0 / HEAP_DIVISOR);
  }

  /** Applies another limit from the next command on. */
  synchronized void setSettings(EntitySettings next) {
    settings = next;
    share = null;
  }

  /** Returns the reason if a command would take a shard beyond its share. */
  synchronized Optional<String> check(String key, Usage used, long growthBytes) {
    if (used.bytes() + growthBytes <= shareBytes()) {
      report(new Usage(used.bytes() + growthBytes, used.keyBytes()));
      return Optional.empty();
    }
    String subject = key.isEmpty() ? "the restored entities" : "[" + key + "]";
    return Optional.of(
        String.format(
            Locale.ROOT,
            "no memory for %,d more bytes of %s: %s",
            growthBytes,
            subject,
            describe(used)));
  }

  /** Notes the size of a shard that this node leads, and logs the start of a shortage. */
  synchronized void report(Usage used) {
    if (used.bytes() < shareBytes() * WARNING_FRACTION) {
      return;
    }
    Optional<Long> known = recent(fullest).map(Usage::bytes);
    if (fullest == null) {
      LOG.warn("Stored entities are near their memory limit: {}", describe(used));
    }
    if (used.bytes() >= known.orElse(0L)) {
      fullest = new Reading<>(used, node.scheduler().nanoTime());
    }
  }

  /** Returns a warning while a shard that this node leads is nearly full. */
  synchronized Optional<HealthIssue> issue() {
    Optional<Usage> used = recent(fullest);
    if (used.isEmpty()) {
      fullest = null;
    }
    return used.map(each -> HealthIssue.warns("entity-memory", describe(each)));
  }

  private String describe(Usage used) {
    Allowance allowance = budget.allowanceOf(SERVICE);
    String remedy =
        "%s, or raise %s on all workers"
            .formatted(
                used.keyBytes() > used.bytes() / 2
                    ? "wait for the keys to expire, shorten EntitySettings.keyRetention"
                    : "delete entities",
                settings.maxMemoryBytes() > 0
                    ? "EntitySettings.maxMemoryBytes"
                    : "the heap (`up --heap` or -Xmx)");
    return String.format(
        Locale.ROOT,
        "a shard of stored entities uses %,d of its %,d KiB, of which idempotency keys take %,d KiB; %s",
        used.bytes() >> 10,
        shareBytes() >> 10,
        used.keyBytes() >> 10,
        allowance.shardBytes() < ownShareBytes() ? allowance.describe() : remedy);
  }

  private long shareBytes() {
    return Math.min(ownShareBytes(), budget.allowanceOf(SERVICE).shardBytes());
  }

  private long ownShareBytes() {
    return recent(share)
        .orElseGet(() -> {
          HashSpace space = settings.shards().space();
          MembershipView view = node.membership().now();
          int workers = Math.max(view.expectedWorkers(), view.others().size() + 1);
          int shardsPerWorker =
              Math.ceilDiv(space.shards() * Math.min(space.replicas(), workers), workers);
          long bytes = limitBytes() / shardsPerWorker;
          share = new Reading<>(bytes, node.scheduler().nanoTime());
          return bytes;
        });
  }

  private long limitBytes() {
    if (settings.maxMemoryBytes() > 0) {
      return settings.maxMemoryBytes();
    }
    long heap =
        node instanceof ActorAccess real
            ? real.leastWorkerHeapBytes()
            : Runtime.getRuntime().maxMemory();
    return heap / HEAP_DIVISOR;
  }

  private <T> Optional<T> recent(@Nullable Reading<T> reading) {
    return Optional.ofNullable(reading)
        .filter(each -> node.scheduler().nanoTime() - each.nanos() < MAX_AGE_NANOS)
        .map(Reading::value);
  }
}
