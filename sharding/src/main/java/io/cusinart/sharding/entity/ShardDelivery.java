package io.cusinart.sharding.entity;

import static java.util.Objects.requireNonNull;

import io.cusinart.sharding.entity.StoreOperation.Marked;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommit;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommits;
import io.cusinart.sharding.entity.StoreOperation.MarkedStates;
import io.cusinart.sharding.entity.StoreOperation.ReadMarked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Delivers records to the entities of one shard. Each round reads many entities with one query,
 * runs their records on this thread, and saves them with one log entry. Not thread-safe.
 */
final class ShardDelivery<S extends Entity<S, C, R>, C, R> {

  private static final int MAX_ROUND_ENTITIES = 1_000;

  /** The number of rounds in a row that other writers may win. */
  private static final int MAX_LOST_ROUNDS = 100;

  /** A batch that takes much longer than a single command would always lose against those. */
  private static final Duration CONTENDED_SLICE = Duration.ofMillis(1);

  private final DeliveryQueue.Context<S, C, R> context;
  private final Function<StoreOperation, MarkedStates> shard;
  private final String markKey;
  private final Map<String, DeliveryQueue<S, C, R>> queues = new LinkedHashMap<>();
  private long applied;

  /** Creates an empty delivery, which blocks in {@code shard} for each query and command. */
  ShardDelivery(
      DeliveryQueue.Context<S, C, R> context, Function<StoreOperation, MarkedStates> shard) {
    this.context = context;
    this.shard = shard;
    this.markKey = DeliveryReceipts.markKeyOf(context.source());
  }

  void add(String key, DeliveredRecord<C> record) {
    queues.computeIfAbsent(key, _ -> new DeliveryQueue<>(context)).add(record);
  }

  /** Delivers all records, and returns how many have taken effect. Blocks. */
  long run() {
    List<Marked> changed = List.of();
    for (int lost = 0; !queues.isEmpty(); ) {
      List<MarkedCommit> commits =
          changed.isEmpty()
              ? prepare(read(), BatchExecution.TIME_SLICE)
              : prepare(changed, CONTENDED_SLICE);
      changed = commits.isEmpty() ? List.of() : commit(commits);
      lost = changed.isEmpty() || changed.size() < commits.size() ? 0 : lost + 1;
      if (lost == MAX_LOST_ROUNDS) {
        throw EntityClient.unavailable(
            "other callers keep changing [%s]".formatted(changed.getFirst().key()));
      }
      queues.values().removeIf(DeliveryQueue::isEmpty);
    }
    return applied;
  }

  private List<Marked> read() {
    List<String> keys = queues.keySet().stream().limit(MAX_ROUND_ENTITIES).toList();
    return shard.apply(new ReadMarked(markKey, keys)).entities();
  }

  /** Runs the records of the first entities, until their commits fill a message. */
  @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted.
  private List<MarkedCommit> prepare(List<Marked> entities, Duration timeSlice) {
    var commits = new ArrayList<MarkedCommit>();
    int bytes = 0;
    for (int i = 0; i < entities.size() && bytes < EntityHost.MAX_MESSAGE_BYTES; i++) {
      // A round may compute for seconds, and the node's other virtual threads need the carriers.
      Thread.yield();
      Marked entity = entities.get(i);
      MarkedCommit commit = queueOf(entity.key()).prepare(entity, timeSlice).orElse(null);
      if (commit != null) {
        commits.add(commit);
        bytes += commit.state().length + commit.expectedMark().length + commit.mark().length;
      }
    }
    return commits;
  }

  /** Returns the present states of some of the entities that another caller has changed first. */
  private List<Marked> commit(List<MarkedCommit> commits) {
    MarkedStates reply = shard.apply(new MarkedCommits(markKey, commits));
    Set<String> conflicts = Set.copyOf(reply.conflicts());
    for (MarkedCommit each : commits) {
      if (!conflicts.contains(each.key())) {
        applied += queueOf(each.key()).onCommitted();
      }
    }
    return reply.entities();
  }

  private DeliveryQueue<S, C, R> queueOf(String key) {
    return requireNonNull(queues.get(key));
  }
}
