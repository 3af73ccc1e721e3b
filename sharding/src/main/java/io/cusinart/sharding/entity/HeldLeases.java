package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import io.cusinart.sharding.entity.StoreOperation.TaskEnd;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A caller's leases of the due entities of one shard, and the state of its requests to that shard.
 * Pure; not thread-safe.
 */
final class HeldLeases {

  /** Limits the size of a request, which names every lease. */
  private static final int MAX_TASKS = 512;

  private final String type;
  private final long holder;

  /** The ids whose leases are renewed. */
  private final Set<String> held = new LinkedHashSet<>();

  /** The ids of the attempts that have timed out, and whose threads have not ended. */
  private final Set<String> abandoned = new HashSet<>();

  /** The ends that the leader has not confirmed. */
  private final List<TaskEnd> ended = new ArrayList<>();

  private boolean polling;
  private boolean available = true;
  private boolean renewalDue;
  private int reserved;

  HeldLeases(String type, long holder) {
    this.type = type;
    this.holder = holder;
  }

  /** Returns the number of entities that a request could ask for now. */
  int room() {
    return polling || !available ? 0 : MAX_TASKS - held.size() - abandoned.size();
  }

  /** Returns the number of tasks for which the request in flight keeps places free. */
  int reserved() {
    return reserved;
  }

  /** Tests if a request is needed even if it asks for no entities. */
  boolean needsRequest() {
    return !polling
        && (available ? !ended.isEmpty() || (renewalDue && !held.isEmpty()) : renewalDue);
  }

  boolean isAvailable() {
    return available;
  }

  LeaseDue newRequest(int limit) {
    polling = true;
    renewalDue = false;
    reserved = limit;
    return new LeaseDue(type, holder, List.copyOf(ended), List.copyOf(held), limit);
  }

  /** Frees the places of a request that has no reply yet, so that it holds up no other shard. */
  void onInterval() {
    renewalDue = !polling;
    reserved = 0;
  }

  void onReply(LeaseDue request) {
    polling = false;
    available = true;
    reserved = 0;
    ended.subList(0, request.ended().size()).clear();
  }

  void onUnavailable() {
    polling = false;
    available = false;
    reserved = 0;
  }

  /** Takes a new lease, and returns whether its task may run. */
  boolean accept(DueEntity entity) {
    if (abandoned.contains(entity.id())) {
      end(entity, "an earlier attempt ignores its interrupt; restart the program if it never ends");
      return false;
    }
    return held.add(entity.id());
  }

  void end(DueEntity entity, @Nullable String failure) {
    held.remove(entity.id());
    ended.add(new TaskEnd(entity.id(), entity.version(), failure));
  }

  /** Ends the lease of an entity, and accepts no other until {@link #onThreadEnded}. */
  void abandon(DueEntity entity, String failure) {
    abandoned.add(entity.id());
    end(entity, failure);
  }

  void onThreadEnded(DueEntity entity) {
    abandoned.remove(entity.id());
  }
}
