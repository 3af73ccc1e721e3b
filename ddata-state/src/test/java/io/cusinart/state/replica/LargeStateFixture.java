package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.Consistency;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotValue;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.testkit.services.SimulatedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Three simulated workers with a state that is too large for gossip. Only worker 0 has written, and
 * the periodic comparison, which would hide a missing rule, is a minute away.
 */
abstract class LargeStateFixture {
  static final Replica.Location IN_MEMORY = new Replica.Location("visits", false);
  static final Replica.Location ON_DISK = new Replica.Location("orders", true);

  final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  final SimulatedReplicas replicas;
  private Duration lastTurn = Duration.ZERO;

  LargeStateFixture(Path folder) {
    replicas =
        new SimulatedReplicas(
            cluster, Optional.of(folder), Duration.ofMinutes(1), Duration.ofSeconds(1));
    pass(1_000);
    put(new Replica.Location("ballast", false), 200_000, Consistency.local());
    pass(1_000);
  }

  final void pass(long millis) {
    cluster.advance(Duration.ofMillis(millis));
  }

  final void update(
      int worker,
      Replica.Location name,
      Consistency level,
      Optional<Duration> timeToLive,
      Consumer<DeltaBuilder> change) {
    cluster.await(
        replicas
            .get(worker)
            .update(
                name,
                level,
                timeToLive,
                builder -> {
                  change.accept(builder);
                  return true;
                },
                _ -> {}));
  }

  /** Writes a value of a size on worker 0. */
  final void put(Replica.Location name, int bytes, Consistency level) {
    update(
        0,
        name,
        level,
        Optional.empty(),
        builder -> builder.put(new EntryKey(name.name(), 5), new EncodedValue(new byte[bytes])));
  }

  static EntryKey counter(Replica.Location name) {
    return new EntryKey(name.name(), 2);
  }

  final void increment(int worker, Replica.Location name) {
    update(
        worker,
        name,
        Consistency.local(),
        Optional.empty(),
        builder -> builder.increment(counter(name), 1));
  }

  /** Returns the amounts of a counter's counts on a worker. */
  final List<Long> counts(int worker, Replica.Location name) {
    return replicas.get(worker).bucketOf(name).get(counter(name)).stream()
        .flatMap(store -> store.writes().stream())
        .map(each -> ((DotValue.Count) each.content()).value())
        .toList();
  }

  final void refuse(Predicate<SimulatedReplicas.Arrival> which) {
    replicas.intercept(each -> each.refuseIf(which.test(each)));
  }

  final void ignore(Predicate<SimulatedReplicas.Arrival> which) {
    replicas.intercept(each -> which.test(each) ? new CompletableFuture<>() : each.serve());
  }

  static boolean isRead(SimulatedReplicas.Arrival arrival) {
    return arrival.request() instanceof ReplicaRequest read
        && read.asksForAll()
        && !read.listsEmpty();
  }

  /** Makes an increment of worker 0 that reaches worker 1, but not worker 2. */
  final void incrementUnseenByWorker2() {
    refuse(each -> Set.of(each.from(), each.to()).equals(Set.of(0, 2)));
    increment(0, IN_MEMORY);
    pass(1_000);
    assertThat(counts(2, IN_MEMORY)).isEmpty();
  }

  /** Writes buckets that other workers must fetch, and that arrive one at a time in 12 s. */
  final void openSlowGap() {
    replicas.intercept(each -> {
      if (!isRead(each) || each.from() < 2) {
        return each.serve();
      }
      var turn = new CompletableFuture<Void>();
      lastTurn = Collections.max(List.of(lastTurn, cluster.now())).plusMillis(500);
      var _ =
          replicas
              .get(each.to())
              .scheduler()
              .after(lastTurn.minus(cluster.now()), () -> turn.complete(null));
      return turn.thenCompose(_ -> each.serve());
    });
    IntStream.range(0, 24).forEach(i -> increment(0, new Replica.Location("name" + i, false)));
    replicas.get(0).log().discard();
    replicas.get(0).log().addGap();
  }
}
