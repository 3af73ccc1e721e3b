package io.cusinart.sharding.internal.results;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start of the result store as one node sees it: a shard is starting until it has first replied
 * to this node. Thread-safe.
 */
final class StoreStartup {

  private static final Logger LOG = LoggerFactory.getLogger(StoreStartup.class);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

  private final KernelServices node;
  private final Set<Integer> replied = ConcurrentHashMap.newKeySet();
  private final AtomicLong nextReportNanos;

  StoreStartup(KernelServices node) {
    this.node = node;
    this.nextReportNanos = new AtomicLong(node.scheduler().nanoTime());
  }

  void onReply(int shard) {
    replied.add(shard);
  }

  /**
   * Tests if a shard is starting and can be expected to finish, because no worker is missing. Logs
   * the reason for the wait, which the program of a calling task prints too.
   */
  boolean isInProgress(int shard, boolean lacksQuorum) {
    if (replied.contains(shard)) {
      return false;
    }
    MembershipView view = node.membership().now();
    int workers = view.others().size() + 1;
    boolean complete = view.joined() && workers >= view.expectedWorkers();
    if (isReportDue()) {
      String state =
          lacksQuorum
              ? "most replicas of a shard are missing; see the health check shards-results"
              : "it is starting on all workers, which takes a while on a busy cluster";
      LOG.warn(
          "Tasks with keys wait for the result store: {}",
          complete
              ? state
              : "%s of %s workers (cluster.size) are up, and it needs all of them to be created, and later a majority"
                  .formatted(workers, view.expectedWorkers()));
    }
    return complete;
  }

  private boolean isReportDue() {
    long now = node.scheduler().nanoTime();
    long next = nextReportNanos.get();
    return now - next >= 0 && nextReportNanos.compareAndSet(next, now + REPORT_INTERVAL.toNanos());
  }
}
