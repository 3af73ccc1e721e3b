package io.cusinart.core.operator.debug;

import io.cusinart.core.support.retries.Polling;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Finds the owners of the locks of {@code java.util.concurrent}, which a thread dump does not name.
 * Stateless.
 */
final class LockOwners {

  private static final Duration PARK_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);
  private static final int MAX_PROBES = 20;

  private LockOwners() {}

  /**
   * Returns the ids of the owners by the names of their locks. It covers the locks that a platform
   * thread or one of these virtual threads waits for. Blocks.
   */
  static Map<String, Long> find(Collection<Thread> virtualThreads) {
    var owners = new HashMap<String, Long>();
    Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
        .forEach(thread -> addOwner(thread, owners));
    virtualThreads.stream()
        .map(LockSupport::getBlocker)
        .filter(
            blocker -> isLock(blocker) && !owners.containsKey(Objects.toIdentityString(blocker)))
        .distinct()
        .limit(MAX_PROBES)
        .forEach(lock -> probe(lock, owners));
    return owners;
  }

  /** Latches and semaphores are such synchronizers too, but have no owner. */
  private static boolean isLock(@Nullable Object blocker) {
    return blocker instanceof AbstractOwnableSynchronizer
        && !blocker.getClass().getName().matches(".*\\.(CountDownLatch|Semaphore)\\$.*");
  }

  /**
   * The JVM tells the owner of a lock only for a platform thread that is parked on it. So such a
   * thread parks with the lock as its blocker, without trying to acquire it.
   */
  private static void probe(Object lock, Map<String, Long> owners) {
    Thread probe =
        Thread.ofPlatform()
            .daemon()
            .name("cusinart-lock-probe")
            .start(() -> {
              while (!Thread.interrupted()) {
                LockSupport.park(lock);
              }
            });
    try {
      Polling.await(PARK_TIMEOUT, POLL_INTERVAL, () -> probe.getState() == Thread.State.WAITING);
      addOwner(ManagementFactory.getThreadMXBean().getThreadInfo(probe.threadId()), owners);
    } finally {
      probe.interrupt();
    }
  }

  private static void addOwner(@Nullable ThreadInfo waiter, Map<String, Long> owners) {
    if (waiter != null && waiter.getLockName() != null && waiter.getLockOwnerId() > 0) {
      owners.put(waiter.getLockName(), waiter.getLockOwnerId());
    }
  }
}
