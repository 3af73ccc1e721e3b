package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a worker's own classes with those of other workers, and logs one warning if they differ.
 * Workers do not ship their own classes, so a job that one of them submits may then have results of
 * both builds. Thread-safe.
 */
final class PeerBuilds {
  private static final Logger LOG = LoggerFactory.getLogger(PeerBuilds.class);

  /**
   * Number of successors in the ring of incarnations that a worker asks. If any two builds differ,
   * so do those of two neighbors, and a large cluster needs no connection between all workers.
   */
  private static final int NEIGHBORS = 4;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private final KernelServices kernel;
  private final LocalBuild own;
  private final PeerClient<CodeMessage, CodeMessage> peers;
  private final Set<PeerId> asked = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean warned = new AtomicBoolean();

  PeerBuilds(KernelServices kernel, LocalBuild own, PeerClient<CodeMessage, CodeMessage> peers) {
    this.kernel = kernel;
    this.own = own;
    this.peers = peers;
  }

  /** Returns the reply to a worker whose class path has this stamp. Blocks. */
  static CodeMessage answer(LocalBuild own, long stamp) {
    return stamp == own.stamp()
        ? new CodeMessage.Done()
        : new CodeMessage.Digest(own.digest().sums());
  }

  /** Starts the comparisons with new neighbors. Does not block. */
  void onMembers(MembershipView view) {
    if (warned.get() || !view.joined()) {
      return;
    }
    long self = view.self().incarnation();
    List<PeerId> neighbors =
        view.others().stream()
            .sorted(Comparator.comparing(each -> each.incarnation() - self, Long::compareUnsigned))
            .limit(NEIGHBORS)
            .toList();
    asked.retainAll(neighbors);
    for (PeerId each : neighbors) {
      if (asked.add(each)) {
        kernel.scheduler().execute(() -> compareWith(each));
      }
    }
  }

  private void compareWith(PeerId other) {
    if (warned.get() || !asked.contains(other)) {
      return;
    }
    try {
      if (Stages.join(peers.call(other, new CodeMessage.GetDigest(own.stamp())))
          instanceof CodeMessage.Digest theirs) {
        own.digest()
            .findDifferentPackage(new BuildDigest(theirs.sums()))
            .ifPresent(key -> warnOnce(other, key));
      }
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate _) {
      var _ = kernel.scheduler().after(RETRY_DELAY, () -> compareWith(other));
    } catch (RuntimeFailure.Invalid unreadable) {
      LOG.debug("The build cannot be compared with that of worker [{}]", other, unreadable);
    }
  }

  private void warnOnce(PeerId other, String key) {
    if (!warned.getAndSet(true)) {
      LOG.warn(
          "Worker [{}] has another build of [{}] than this worker, which has [{}]; a job may have results of both builds until all workers have the same one",
          other,
          key,
          own.describe(key));
    }
  }
}
