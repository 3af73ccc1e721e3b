package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerClient;
import io.cusinart.state.crdt.CausalContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the state of a worker that stops to the other workers. Not thread-safe; blocks. */
final class StateHandover {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationLifecycle.class);

  /** Below the 5 s that a service has before its node leaves. */
  private static final Duration TIMEOUT = Duration.ofMillis(4_500);

  /** The time that the other workers have once one has confirmed the state. */
  private static final Duration GRACE = Duration.ofMillis(1_500);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final Replica replica;
  private final List<ReplicaLink> links;
  private final List<ReplicaLink> starting;
  private final long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();

  /**
   * Creates the handover of a replica that accepts no more updates.
   *
   * @param starting tests whether a worker that refuses calls may soon accept them
   */
  StateHandover(Replica replica, List<ReplicaLink> links, Predicate<ReplicaLink> starting) {
    this.starting = links.stream().filter(starting).toList();
    this.replica = replica;
    this.links = links;
  }

  /** Waits for all workers, because a single one might be the next to leave. Interruptible. */
  void run() {
    if (links.isEmpty() || replica.slots().stream().allMatch(BucketSlot::isEmpty)) {
      return;
    }
    long lastChange = replica.log().lastChange();
    long sealed = replica.log().seal();
    // Sends the deltas first, because a comparison of large replicas may not end in time.
    awaitConfirmations(sealed);
    long all = replica.log().addGap();
    awaitConfirmations(all);
    if (confirming(all).isEmpty() && (leftNanos() <= 0 || confirming(lastChange).isEmpty())) {
      LOG.warn(
          "The latest changes made on this node may be lost: no other node has confirmed them [{}]",
          links
              .getFirst()
              .sender()
              .loop()
              .failure()
              .map(Object::toString)
              .orElse("no reply in time"));
    }
    passCounts(confirming(all));
  }

  private List<ReplicaLink> confirming(long number) {
    return links.stream().filter(each -> each.sender().confirmed() >= number).toList();
  }

  private void awaitConfirmations(long number) {
    var pending = new HashMap<ReplicaLink, CompletableFuture<Boolean>>();
    links.forEach(each -> pending.put(each, each.sender().loop().request()));
    long graceNanos = GRACE.toNanos();
    while (!pending.isEmpty() && graceNanos > 0 && leftNanos() > 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      List<ReplicaLink> confirmed = confirming(number);
      confirmed.forEach(pending::remove);
      pending
          .entrySet()
          .removeIf(each ->
              !each.getValue().getNow(true)
                  && !(confirmed.isEmpty() && starting.contains(each.getKey())));
      pending.replaceAll((link, run) -> run.isDone() ? link.sender().loop().request() : run);
      graceNanos -= confirmed.isEmpty() ? 0 : POLL_INTERVAL.toNanos();
    }
  }

  private long leftNanos() {
    return Thread.currentThread().isInterrupted() ? 0 : deadlineNanos - System.nanoTime();
  }

  /**
   * Offers the counts to the oldest worker first, whose numbers are the lowest, so that they
   * collect in one place. Only a refusal leads to the next offer: two owners would count twice.
   */
  private void passCounts(List<ReplicaLink> candidates) {
    CausalContext dots = replica.retired().release();
    var byAge = new TreeMap<Long, PeerReplica>();
    for (ReplicaLink each : candidates) {
      long number = replica.numbers().from(each.peer().id().incarnation()).complete();
      if (each.peer().upgraded()) {
        // A worker whose number is unknown has joined later than this one.
        byAge.put(number == 0 ? Long.MAX_VALUE - byAge.size() : number, each.peer());
      }
    }
    for (PeerReplica heir : byAge.values()) {
      if (dots.replicas() == 0 || !refuses(heir, new PeerRequest.Retire(dots))) {
        return;
      }
    }
  }

  private boolean refuses(PeerReplica heir, PeerRequest.Retire request) {
    return heir.call(request)
        .handle((_, failed) ->
            failed != null && PeerClient.causeOf(failed) instanceof RuntimeFailure.Unavailable)
        .toCompletableFuture()
        .completeOnTimeout(false, leftNanos(), TimeUnit.NANOSECONDS)
        .join();
  }
}
