package io.cusinart.core.leases;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the workers whose silence is probably caused by the client's connections. Their tasks
 * should wait for a new connection instead of running a second time. Not thread-safe.
 */
final class Interruptions {

  /** The time in which the transport replaces a silent connection, and health checks pass again. */
  static final Duration RECOVERY = Duration.ofSeconds(15);

  private final RunningClock clock;

  /** The last time at which each worker was late. */
  private final Map<Long, Long> lateNanos = new HashMap<>();

  /** The last time at which all workers were late. */
  private long outageNanos = -RECOVERY.toNanos();

  Interruptions(RunningClock clock) {
    this.clock = clock;
  }

  /** Returns the incarnations of those workers. Must be called at every tick. */
  Set<Long> update(List<Grantor> workers) {
    long nowNanos = clock.now();
    List<Grantor> used = workers.stream().filter(Grantor::listsClient).toList();
    List<Grantor> late = used.stream().filter(each -> !isPunctual(each)).toList();
    late.forEach(each -> lateNanos.put(each.incarnation(), nowNanos));
    lateNanos.values().removeIf(each -> clock.hasPassed(RECOVERY, each));
    if (!late.isEmpty() && late.size() == used.size()) {
      outageNanos = nowNanos;
    }
    boolean outage = !clock.hasPassed(RECOVERY, outageNanos);
    // Without an outage, another worker is punctual, and would report the death of a silent one.
    return used.stream()
        .filter(each -> outage || !each.isSilentFor(RECOVERY))
        .map(Grantor::incarnation)
        .filter(lateNanos::containsKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static boolean isPunctual(Grantor worker) {
    return worker.isHeard() && !worker.isLate();
  }
}
