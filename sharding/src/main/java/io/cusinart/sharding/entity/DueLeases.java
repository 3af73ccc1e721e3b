package io.cusinart.sharding.entity;

import io.cusinart.core.support.retries.Backoff;
import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import io.cusinart.sharding.entity.StoreOperation.Leased;
import io.cusinart.sharding.entity.StoreOperation.TaskEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Decides on a shard's leader which caller runs the task of a due entity, and when. Leases only
 * avoid duplicate work, so they are not replicated: a new leader learns them from a {@link
 * LeaseHandover}, or else from their renewals. Not thread-safe.
 */
final class DueLeases {

  static final long LEASE_MILLIS = 15_000;

  /**
   * Its first delay also follows a success, so that an entity that stays due causes no hot loop.
   */
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

  /** Fewer failures may be due to an election, or to a caller whose clock is behind. */
  private static final int PERSISTENT_FAILURES = 3;

  private static final int MAX_KEY_CHARS = 80;
  private static final String UNCHANGED =
      "it left the entity unchanged; end it with a command that moves or clears the due time";

  private record Lease(long holder, long expiryMillis) {}

  /** By key, in the order of expiry. A lease outlasts a due time that its task has cleared. */
  private final SequencedMap<String, Lease> leases = new LinkedHashMap<>();

  private final DueIndex index;
  private final DueTaskHealth health;

  DueLeases(DueIndex index, DueTaskHealth health) {
    this.index = index;
    this.health = health;
  }

  Leased handle(LeaseDue request, long nowMillis) {
    while (!leases.isEmpty() && leases.firstEntry().getValue().expiryMillis() <= nowMillis) {
      leases.pollFirstEntry();
    }
    var lease = new Lease(request.holder(), nowMillis + LEASE_MILLIS);
    var warnings = new ArrayList<String>();
    for (TaskEnd end : request.ended()) {
      String key = EntityDefinition.keyOf(request.type(), end.id());
      if (leases.getOrDefault(key, lease).holder() == request.holder()) {
        release(key, end, nowMillis).ifPresent(warnings::add);
      }
    }
    for (String id : request.running()) {
      String key = EntityDefinition.keyOf(request.type(), id);
      if (leases.getOrDefault(key, lease).holder() == request.holder()) {
        leases.putLast(key, lease);
      }
    }
    return new Leased(grant(request, lease, nowMillis), warnings);
  }

  /** Returns the current leases as renewals, one for each caller. */
  List<LeaseDue> renewals(long nowMillis) {
    record Caller(String type, long holder) {}
    var ids = new LinkedHashMap<Caller, List<String>>();
    leases.forEach((key, lease) -> {
      if (lease.expiryMillis() > nowMillis) {
        var caller = new Caller(EntityDefinition.typeOf(key), lease.holder());
        ids.computeIfAbsent(caller, _ -> new ArrayList<>()).add(EntityDefinition.idOf(key));
      }
    });
    return ids.entrySet().stream()
        .map(each ->
            new LeaseDue(
                each.getKey().type(), each.getKey().holder(), List.of(), each.getValue(), 0))
        .toList();
  }

  /**
   * Takes over the leases of another leader, in place of those from an earlier term of this one.
   */
  void adopt(LeaseDue renewal, long nowMillis) {
    var lease = new Lease(renewal.holder(), nowMillis + LEASE_MILLIS);
    renewal
        .running()
        .forEach(id -> leases.putLast(EntityDefinition.keyOf(renewal.type(), id), lease));
  }

  private List<DueEntity> grant(LeaseDue request, Lease lease, long nowMillis) {
    var granted = new ArrayList<DueEntity>();
    while (granted.size() < request.limit()) {
      DueIndex.Entry entry = index.findReady(request.type(), nowMillis).orElse(null);
      if (entry == null) {
        break;
      }
      Lease current = leases.get(entry.key());
      if (current == null || current.expiryMillis() <= nowMillis) {
        current = lease;
        leases.putLast(entry.key(), lease);
        granted.add(entry.toEntity());
      }
      index.postpone(entry, current.expiryMillis(), entry.failures());
    }
    return granted;
  }

  /**
   * Ends a lease, sets the time of the entity's next task, and returns a warning if one is needed.
   */
  private Optional<String> release(String key, TaskEnd end, long nowMillis) {
    leases.remove(key);
    Optional<DueIndex.Entry> entry = index.find(key);
    boolean failed =
        end.failure() != null || entry.filter(each -> each.version() == end.version()).isPresent();
    int failures = failed ? entry.map(DueIndex.Entry::failures).orElse(0) + 1 : 0;
    entry.ifPresent(
        each -> index.postpone(each, nowMillis + BACKOFF.after(failures).toMillis(), failures));
    if (failures >= PERSISTENT_FAILURES) {
      String warning = describe(key, end, failures);
      health.onFailure(key, warning, nowMillis);
      return Optional.of(warning);
    }
    health.clear(key);
    return end.failure() == null ? Optional.empty() : Optional.of(describe(key, end, failures));
  }

  private static String describe(String key, TaskEnd end, int failures) {
    return "attempt %s for the due entity [%s] failed: %s"
        .formatted(
            failures,
            TaskEnd.shorten(key, MAX_KEY_CHARS),
            Objects.requireNonNullElse(end.failure(), UNCHANGED));
  }
}
