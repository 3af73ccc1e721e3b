package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import io.cusinart.sharding.entity.StoreOperation.Leased;
import io.cusinart.sharding.entity.StoreOperation.TaskEnd;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Carries a shard's {@link DueLeases} through a planned change of leader. The leader logs them and
 * stops granting, and the replica that serves the next request adopts them. Not thread-safe.
 *
 * <p>The parameter {@code groupMillis} is the time of the shard's log, and {@code nowMillis} that
 * of this node's wall clock.
 */
final class LeaseHandover {

  /** Outlasts an attempt at a transfer, because a slow successor may still take over after it. */
  private static final long PAUSE_MILLIS = 3_000;

  /** With this much of the pause left, another attempt needs no entry that a slow disk delays. */
  private static final long MIN_PAUSE_MILLIS = 1_500;

  private final DueLeases leases;

  /** The leases of the latest handover in the log, unless they have been adopted. */
  private final List<LeaseDue> logged = new ArrayList<>();

  /** The adopted leases whose callers have sent no request since. */
  private final List<LeaseDue> unconfirmed = new ArrayList<>();

  private long loggedMillis;
  private long pausedUntilMillis;

  LeaseHandover(DueLeases leases) {
    this.leases = leases;
  }

  /** Pauses the grants, and returns the commands to log before an attempt at a transfer. */
  List<LeaseDue> handOver(long groupMillis, long nowMillis) {
    if (pausedUntilMillis - groupMillis >= MIN_PAUSE_MILLIS) {
      return List.of();
    }
    adopt(groupMillis, nowMillis);
    pausedUntilMillis = groupMillis + PAUSE_MILLIS;
    return leases.renewals(nowMillis);
  }

  /** Notes an applied command. Those of one handover have the same time. */
  void onLogged(LeaseDue renewal, long groupMillis) {
    if (groupMillis != loggedMillis) {
      logged.clear();
      loggedMillis = groupMillis;
    }
    logged.add(renewal);
  }

  Leased handle(LeaseDue request, long groupMillis, long nowMillis) {
    adopt(groupMillis, nowMillis);
    int limit = groupMillis < pausedUntilMillis ? 0 : request.limit();
    return leases.handle(
        new LeaseDue(request.type(), request.holder(), endsOf(request), request.running(), limit),
        nowMillis);
  }

  /** Skips an old handover, such as one that a restarted replica has read from its log. */
  private void adopt(long groupMillis, long nowMillis) {
    if (!logged.isEmpty() && groupMillis - loggedMillis < DueLeases.LEASE_MILLIS) {
      logged.forEach(each -> leases.adopt(each, nowMillis));
      unconfirmed.clear();
      unconfirmed.addAll(logged);
    }
    logged.clear();
  }

  /** Adds the ends that the caller has reported to the previous leader after its handover. */
  private List<TaskEnd> endsOf(LeaseDue request) {
    var ends = new ArrayList<>(request.ended());
    for (LeaseDue adopted : unconfirmed) {
      if (adopted.holder() == request.holder() && adopted.type().equals(request.type())) {
        Set<String> named = new HashSet<>(request.running());
        request.ended().forEach(each -> named.add(each.id()));
        adopted.running().stream()
            .filter(id -> !named.contains(id))
            .forEach(id -> ends.add(new TaskEnd(id, 0, null)));
        unconfirmed.remove(adopted);
        break;
      }
    }
    return ends;
  }
}
