package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.DueDispatcher.Poll;
import io.cusinart.sharding.entity.StoreOperation.TaskEnd;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.SequencedSet;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;

/** Real dispatchers in simulated time, with models of the shards and of a pool of connections. */
final class DueSimulation {

  static final int SHARDS = 12;
  static final double HANGS = 1e6;

  private static final double INTERVAL_SECONDS = DuePoller.INTERVAL.toMillis() / 1e3;

  private record Event(long nanos, long number, Runnable action) {}

  final Random random;
  int connections = Integer.MAX_VALUE;
  Duration timeout = Duration.ofMinutes(1);
  OptionalInt concurrency = OptionalInt.empty();
  IntToDoubleFunction secondsOfEntity = _ -> 1;
  IntPredicate needsConnection = _ -> true;
  IntToDoubleFunction roundTripOfShard;

  /** If false, the dispatchers learn of no success, and so never set a limit. */
  boolean adaptive = true;

  final BitSet done = new BitSet();
  int timeouts;
  double lastTimeoutSeconds;
  int interruptedWithConnection;
  int running;
  int mostRunning;

  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::number));
  private final List<ArrayDeque<Integer>> due =
      Stream.generate(ArrayDeque<Integer>::new).limit(SHARDS).toList();
  private final SequencedSet<Task> waiting = new LinkedHashSet<>();
  private int usedConnections;
  private int entities;
  private int completed;
  private long eventCount;
  private long nowNanos;

  DueSimulation(long seed) {
    random = new Random(seed);
    roundTripOfShard = _ -> random.nextDouble(0.001, 0.01);
  }

  double seconds() {
    return nowNanos / 1e9;
  }

  void makeDue(int count) {
    for (int i = 0; i < count; i++, entities++) {
      due.get(entities % SHARDS).add(entities);
    }
  }

  void addCaller() {
    new Caller().tick();
  }

  void after(double seconds, Runnable action) {
    events.add(new Event(nowNanos + (long) (seconds * 1e9), eventCount++, action));
  }

  /** Runs until this many entities are done, for at most 12 hours, and returns the time. */
  double runUntilDone(int count) {
    while (completed < count && seconds() < 12 * 3_600) {
      Event next = events.remove();
      nowNanos = next.nanos();
      next.action().run();
    }
    return seconds();
  }

  /** Lets one more caller finish a backlog, and returns the time. */
  double run(int count) {
    makeDue(count);
    addCaller();
    return runUntilDone(count);
  }

  private List<DueEntity> lease(Poll poll) {
    Queue<Integer> ready = due.get(poll.shard());
    for (TaskEnd end : poll.request().ended()) {
      int id = Integer.parseInt(end.id());
      if (!done.get(id)) {
        after(1, () -> ready.add(id));
      }
    }
    var granted = new ArrayList<DueEntity>();
    while (granted.size() < poll.request().limit() && !ready.isEmpty()) {
      granted.add(new DueEntity(ready.remove().toString(), Instant.EPOCH, 1));
    }
    return granted;
  }

  private void grantConnections() {
    while (usedConnections < connections && !waiting.isEmpty()) {
      usedConnections++;
      waiting.removeFirst().work(true);
    }
  }

  private final class Caller {
    final DueDispatcher dispatcher =
        new DueDispatcher(new DueWork("mail", concurrency, timeout, _ -> {}), SHARDS, 1, nowNanos);
    final Map<DueAttempt, Task> tasks = new HashMap<>();
    final int[] timers = new int[SHARDS];

    void tick() {
      dispatcher
          .takeOverdue(nowNanos)
          .forEach(each -> Objects.requireNonNull(tasks.get(each)).interrupt());
      dispatch();
      after(INTERVAL_SECONDS, this::tick);
    }

    void dispatch() {
      dispatcher.takeStarts(nowNanos).forEach(each -> new Task(this, each).start());
      for (Poll poll : dispatcher.takePolls(nowNanos)) {
        restartTimer(poll.shard());
        after(roundTripOfShard.applyAsDouble(poll.shard()), () -> onReply(poll));
      }
    }

    void onReply(Poll poll) {
      dispatcher.onLeased(poll, lease(poll));
      dispatch();
      restartTimer(poll.shard());
    }

    void restartTimer(int shard) {
      int timer = ++timers[shard];
      after(
          INTERVAL_SECONDS,
          () -> {
            if (timers[shard] == timer) {
              dispatcher.onInterval(shard);
              dispatch();
            }
          });
    }
  }

  private final class Task {
    final Caller caller;
    final DueAttempt attempt;
    final int id;
    boolean connected;

    Task(Caller caller, DueAttempt attempt) {
      this.caller = caller;
      this.attempt = attempt;
      this.id = Integer.parseInt(attempt.entity().id());
    }

    void start() {
      caller.tasks.put(attempt, this);
      mostRunning = Math.max(mostRunning, ++running);
      if (needsConnection.test(id)) {
        waiting.add(this);
        grantConnections();
      } else {
        work(false);
      }
    }

    void work(boolean withConnection) {
      connected = withConnection;
      after(
          secondsOfEntity.applyAsDouble(id),
          () -> {
            if (caller.tasks.containsKey(attempt)) {
              done.set(id);
              completed++;
              end();
              caller.dispatch();
            }
          });
    }

    void interrupt() {
      timeouts++;
      lastTimeoutSeconds = seconds();
      interruptedWithConnection += connected ? 1 : 0;
      waiting.remove(this);
      end();
    }

    void end() {
      running--;
      usedConnections -= connected ? 1 : 0;
      grantConnections();
      caller.tasks.remove(attempt);
      caller.dispatcher.onReturned(attempt, adaptive ? null : "no sample", nowNanos);
    }
  }
}
