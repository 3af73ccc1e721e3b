package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.worker.SessionReplica;
import io.cusinart.state.internal.worker.SimulatedSessions;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Counts the requests of tasks that increment a counter, 100 a second on each simulated worker. */
final class PacedRequestsTest {
  private static final Replica.Location VISITS = new Replica.Location("visits", false);
  private static final EntryKey COUNTER = new EntryKey(VISITS.name(), 2);
  private static final int TASKS_PER_WORKER = 60;
  private static final int LARGE = 24;

  /** Four times the longest simulated latency. */
  private static final Duration TWO_ROUND_TRIPS = Duration.ofMillis(2);

  private static final class WritingCluster {
    final SimulatedCluster cluster;
    final SimulatedReplicas replicas;
    final List<SessionReplica> sessions;
    final StateSession submitter = new StateSession();
    final LongAdder misses = new LongAdder();
    long requests;
    long completed;
    long staleReads;
    long delayed;

    WritingCluster(int size) {
      cluster = new SimulatedCluster(size, 1);
      cluster.setLatency(Duration.ZERO, TWO_ROUND_TRIPS.dividedBy(4));
      replicas =
          new SimulatedReplicas(
              cluster, Optional.empty(), Duration.ofMinutes(1), Duration.ofSeconds(1));
      cluster.advance(Duration.ofSeconds(3));
      sessions =
          replicas.running().stream()
              .map(each -> SimulatedSessions.of(replicas, each, misses::add))
              .toList();
      replicas.intercept(each -> {
        requests++;
        return each.serve();
      });
    }

    long visitsOn(int worker) {
      return replicas.get(worker).bucketOf(VISITS).get(COUNTER).stream()
          .flatMap(store -> store.writes().stream())
          .mapToLong(each -> ((DotValue.Count) each.content()).value())
          .sum();
    }

    CompletionStage<Boolean> update(int worker, Consumer<DeltaBuilder> change) {
      return replicas
          .get(worker)
          .update(
              VISITS,
              Consistency.local(),
              Optional.empty(),
              builder -> {
                change.accept(builder);
                return true;
              },
              _ -> {});
    }

    CompletionStage<Void> write(int worker) {
      return update(worker, builder -> builder.increment(COUNTER, 1))
          .thenRun(() -> {
            completed++;
            submitter.observe(sessions.get(worker).writes());
          });
    }

    /** Waits for the writes of all completed tasks, as a task of a stream does. */
    CompletionStage<Void> catchUpAndWrite(int worker) {
      long expected = completed;
      Duration prompt = cluster.now().plus(TWO_ROUND_TRIPS);
      return sessions
          .get(worker)
          .catchUp(submitter.token())
          .thenCompose(_ -> {
            staleReads += visitsOn(worker) < expected ? 1 : 0;
            delayed += cluster.now().compareTo(prompt) > 0 ? 1 : 0;
            return write(worker);
          });
    }

    /** Returns the number of requests for each task. */
    double run(boolean ordered) {
      int size = sessions.size();
      for (int task = 0; task < TASKS_PER_WORKER * size; task++) {
        var _ = ordered ? catchUpAndWrite(task % size) : write(task % size);
        cluster.advance(Duration.ofMillis(10).dividedBy(size));
      }
      cluster.advance(Duration.ofSeconds(1));
      assertThat(completed).isEqualTo((long) TASKS_PER_WORKER * size);
      assertThat(replicas.running()).allMatch(each -> visitsOn(each) == completed);
      return (double) requests / completed;
    }
  }

  @Test
  void tasksThatWaitForManyWritersMakeFewRequestsAndSeeAllWrites() {
    var workers = new WritingCluster(LARGE);

    assertThat(workers.run(/* ordered= */ true)).isLessThan(26);
    assertThat(workers.staleReads).isZero();
    assertThat(workers.misses).hasValue(0);
  }

  @Test
  void sustainedWritesReachAllWorkersWithFewRequestsAndTheirTimersEnd() {
    var workers = new WritingCluster(LARGE);

    assertThat(workers.run(/* ordered= */ false)).isLessThan(3.5);
    assertThat(
            workers.replicas.countScheduled(() -> workers.cluster.advance(Duration.ofSeconds(2))))
        .isZero();
  }

  @Test
  void smallClusterDelaysNoTask() {
    var workers = new WritingCluster(PacedRequests.PER_TASK + 1);
    var _ = workers.run(/* ordered= */ true);

    assertThat(workers.delayed).isZero();
  }

  @Test
  void occasionalWritesOfALargeClusterAreNotDelayed() {
    var workers = new WritingCluster(LARGE);
    workers.replicas.running().forEach(each -> workers.cluster.await(workers.write(each)));

    workers.cluster.await(workers.catchUpAndWrite(0));
    workers.cluster.advance(Duration.ofMillis(60));

    assertThat(workers.delayed).isZero();
    assertThat(workers.replicas.running()).allMatch(each -> workers.visitsOn(each) == LARGE + 1);
  }
}
