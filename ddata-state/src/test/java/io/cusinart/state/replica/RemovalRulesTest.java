package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.state.SimulatedWorkers;
import io.cusinart.state.internal.worker.SessionReplica;
import io.cusinart.state.internal.worker.SimulatedSessions;
import io.cusinart.testkit.services.SimulatedCluster;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A writer changes an entry, a remover learns of that and removes the entry, and a reader that
 * still has the first value runs a task of the remover.
 */
final class RemovalRulesTest {
  private static final int WRITER = 0;
  private static final int REMOVER = 1;
  private static final int READER = 2;
  private static final int RELAY = 3;
  private static final String NAME = "name";
  private static final int KEY = 7;
  private static final Consistency MAJORITY = Consistency.majority(Duration.ofSeconds(1));

  enum Removal {
    SET_REMOVE,
    SET_UPDATE,
    MAP_REMOVE,
    MAP_UPDATE,
    SPREAD_REMOVE,
    SPREAD_UPDATE,
    SPREAD_DELETE,
    REGISTER_UPDATE,
    REGISTER_DELETE,
    FLAG_DISABLE,
    FLAG_UPDATE,
    COUNTER_DELETE;

    boolean isSpread() {
      return Set.of(SPREAD_REMOVE, SPREAD_UPDATE, SPREAD_DELETE).contains(this);
    }

    CompletionStage<?> put(StateManager state, Consistency level) {
      return switch (this) {
        case SET_REMOVE, SET_UPDATE -> state.orSet(NAME).at(level).add(KEY);
        case REGISTER_UPDATE, REGISTER_DELETE -> state.lwwRegister(NAME).at(level).set("value");
        case FLAG_DISABLE, FLAG_UPDATE -> state.flag(NAME).at(level).enable();
        case COUNTER_DELETE -> state.pnCounter(NAME).at(level).increment(1);
        default -> state.orMap(NAME).at(level).put(KEY, "value");
      };
    }

    CompletionStage<?> remove(StateManager state) {
      return switch (this) {
        case SET_REMOVE -> state.orSet(NAME).remove(KEY);
        case SET_UPDATE -> state.orSet(NAME).update(_ -> Set.of("another"));
        case MAP_REMOVE, SPREAD_REMOVE -> state.orMap(NAME).remove(KEY);
        case MAP_UPDATE, SPREAD_UPDATE -> state.orMap(NAME).update(Removal::withoutKey);
        case REGISTER_UPDATE -> state.lwwRegister(NAME).update(_ -> Optional.empty());
        case FLAG_DISABLE -> state.flag(NAME).disable();
        case FLAG_UPDATE -> state.flag(NAME).update(_ -> false);
        default -> state.delete(NAME, Consistency.local());
      };
    }

    private static Map<Object, Object> withoutKey(Map<Object, Object> map) {
      var rest = new HashMap<>(map);
      rest.remove(KEY);
      return rest;
    }

    CompletionStage<Boolean> isPresent(StateManager state, Consistency level) {
      return switch (this) {
        case SET_REMOVE, SET_UPDATE -> state.orSet(NAME).at(level).contains(KEY);
        case REGISTER_UPDATE, REGISTER_DELETE ->
            state.lwwRegister(NAME).at(level).get().thenApply(Optional::isPresent);
        case FLAG_DISABLE, FLAG_UPDATE -> state.flag(NAME).at(level).get();
        case COUNTER_DELETE -> state.pnCounter(NAME).at(level).get().thenApply(sum -> sum != 0);
        default -> state.orMap(NAME).at(level).get(KEY).thenApply(Optional::isPresent);
      };
    }
  }

  /** The ways by which the remover learns of the writer's second value. */
  enum Route {
    CHANGES,
    MAJORITY_WRITE,
    MAJORITY_READ,
    REPAIR,
    REPAIR_FROM_RELAY,
    GOSSIP,
    KILLED_WRITER,
    SUSPECTED_WRITER
  }

  private static final class RemovalCluster {
    final SimulatedCluster cluster;
    final SimulatedReplicas replicas;
    final List<StateManager> states;
    final List<SessionReplica> sessions;
    final LongAdder misses = new LongAdder();

    RemovalCluster(int size) {
      cluster = new SimulatedCluster(size, 1);
      cluster.setLatency(Duration.ZERO, Duration.ofNanos(100_000));
      replicas =
          new SimulatedReplicas(
              cluster, Optional.empty(), Duration.ofMinutes(1), Duration.ofSeconds(1));
      pass(3_000);
      states =
          replicas.running().stream().map(i -> SimulatedWorkers.handlesOf(replicas, i)).toList();
      sessions =
          replicas.running().stream()
              .map(i -> SimulatedSessions.of(replicas, i, misses::add))
              .toList();
    }

    void pass(long millis) {
      cluster.advance(Duration.ofMillis(millis));
    }

    /** Writes the first value, and lets the next changes of the writer reach only these workers. */
    void prepare(Removal kind, Set<Integer> receivers) {
      for (int i = 0; kind.isSpread() && i < 30; i++) {
        cluster.await(states.get(WRITER).orMap(NAME).put(-i, "x".repeat(8_000)));
      }
      cluster.await(kind.put(states.get(WRITER), Consistency.local()));
      pass(2_000);
      replicas.intercept(each ->
          each.refuseIf(
              each.from() == WRITER
                  && (each.to() == READER
                      || (each.request() instanceof PeerRequest.Changes
                          && !receivers.contains(each.to())))));
    }

    void checkRemoval(Removal kind) {
      cluster.await(kind.remove(states.get(REMOVER)));
      StateToken token = sessions.get(REMOVER).writes();
      CompletableFuture<Boolean> task =
          sessions
              .get(READER)
              .catchUp(token)
              .thenCompose(_ -> kind.isPresent(states.get(READER), Consistency.local()));
      pass(200);
      replicas.intercept(SimulatedReplicas.Arrival::serve);

      assertThat(cluster.await(task)).as("the entry is present").isFalse();
      assertThat(misses.sum()).isZero();
      pass(3_000);
      assertThat(sessions.get(REMOVER).writes()).isEqualTo(StateToken.NONE);
    }

    /** Returns the bytes of all requests and replies while an action runs. */
    long countBytes(Runnable action) {
      var bytes = new LongAdder();
      replicas.intercept(each -> {
        bytes.add(sizeOf(PeerWire.PROTOCOL.requests(), each.request()));
        return each.serve()
            .whenComplete((reply, _) -> bytes.add(sizeOf(PeerWire.PROTOCOL.replies(), reply)));
      });
      action.run();
      pass(2_000);
      return bytes.sum();
    }

    private static <M> int sizeOf(MessageCodec<M> codec, M message) {
      ByteBuf buffer = Unpooled.buffer();
      codec.write(message, new ProtobufWriter(buffer));
      return buffer.readableBytes();
    }
  }

  @ParameterizedTest
  @EnumSource
  void entryThatAnotherWorkerHasRemovedFirstIsNotRead(Removal kind) {
    var workers = new RemovalCluster(3);
    workers.prepare(kind, Set.of(REMOVER));
    workers.cluster.await(kind.remove(workers.states.get(WRITER)));
    workers.pass(100);

    workers.checkRemoval(kind);
  }

  @ParameterizedTest
  @EnumSource
  void overwrittenValueOfARemovedEntryIsNotRead(Route route) {
    checkOverwritten(new RemovalCluster(route == Route.REPAIR_FROM_RELAY ? 4 : 3), route);
  }

  @Test
  void overwrittenValueIsNotReadOnAPacedCluster() {
    checkOverwritten(new RemovalCluster(PacedRequests.PER_TASK + 2), Route.MAJORITY_READ);
  }

  private static void checkOverwritten(RemovalCluster workers, Route route) {
    Removal kind = Removal.MAP_REMOVE;
    workers.prepare(
        kind,
        switch (route) {
          case CHANGES, KILLED_WRITER, SUSPECTED_WRITER -> Set.of(REMOVER);
          case REPAIR_FROM_RELAY -> Set.of(RELAY);
          default -> Set.of();
        });
    Consistency level = route == Route.MAJORITY_WRITE ? MAJORITY : Consistency.local();
    workers.cluster.await(kind.put(workers.states.get(WRITER), level));
    workers.pass(100);
    switch (route) {
      case CHANGES, MAJORITY_WRITE -> {}
      case MAJORITY_READ ->
          workers.cluster.await(
              kind.isPresent(workers.states.get(REMOVER), Consistency.all(Duration.ofSeconds(1))));
      case REPAIR -> workers.replicas.repair(REMOVER);
      case REPAIR_FROM_RELAY -> repairFromRelay(workers);
      case GOSSIP -> workers.replicas.gossip(WRITER, REMOVER);
      case KILLED_WRITER -> workers.replicas.kill(WRITER);
      case SUSPECTED_WRITER -> workers.replicas.node(WRITER).suspect();
    }
    workers.pass(route == Route.KILLED_WRITER ? 4_000 : 10);

    workers.checkRemoval(kind);
  }

  private static void repairFromRelay(RemovalCluster workers) {
    ChangeExchange exchange = workers.replicas.lifecycle(REMOVER).exchange().orElseThrow();
    long relay = workers.replicas.get(RELAY).changes().writer();
    workers.cluster.await(exchange.link(relay).orElseThrow().repair().loop().request());
  }

  @Test
  void overwrittenValueIsNotReadAfterTheFirstPartOfLargeChanges() {
    var workers = new RemovalCluster(3);
    workers.prepare(Removal.MAP_REMOVE, Set.of());
    workers.replicas.intercept(each ->
        each.refuseIf(
            each.from() == WRITER
                && each.request() instanceof PeerRequest.Changes changes
                && (each.to() == READER || changes.upTo() > 0)));
    StateManager writer = workers.states.get(WRITER);
    workers.cluster.await(Removal.MAP_REMOVE.put(writer, Consistency.local()));
    for (int i = 0; i < 100; i++) {
      workers.cluster.await(writer.lwwRegister("ballast" + i).set("x".repeat(12_000)));
    }
    workers.pass(60);

    workers.checkRemoval(Removal.MAP_REMOVE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rejoinedWorkerReadsNoEntryThatWasRemovedWhileItWasAway(boolean removerHasWritten) {
    var workers = new RemovalCluster(3);
    if (removerHasWritten) {
      workers.cluster.await(workers.states.get(REMOVER).flag("another").enable());
    }
    workers.prepare(Removal.FLAG_DISABLE, Set.of(REMOVER));
    workers.replicas.node(READER).remove();
    workers.cluster.await(Removal.FLAG_DISABLE.remove(workers.states.get(WRITER)));
    workers.pass(2_000);
    workers.replicas.intercept(each -> each.refuseIf(each.from() == READER));
    workers.replicas.node(READER).rejoin();
    workers.pass(100);

    workers.checkRemoval(Removal.FLAG_DISABLE);
  }

  @Test
  void putDependsOnNoOtherWriter() {
    var workers = new RemovalCluster(3);
    workers.prepare(Removal.MAP_REMOVE, Set.of(REMOVER));
    workers.cluster.await(Removal.MAP_REMOVE.put(workers.states.get(WRITER), Consistency.local()));
    workers.pass(100);

    workers.cluster.await(Removal.MAP_REMOVE.put(workers.states.get(REMOVER), Consistency.local()));

    assertThat(workers.sessions.get(REMOVER).writes().numbers()).hasSize(1);
  }

  /** A bucket has about 150 KB here. Each call is followed by a task on the next worker. */
  @ParameterizedTest
  @CsvSource({"3, false", "3, true", "12, false", "12, true"})
  void frequentRemovalsFromALargeMapSendNoWholeBuckets(int size, boolean putsAtMajority) {
    var workers = new RemovalCluster(size);
    int keys = 1_000;
    int calls = 300;
    String value = "x".repeat(100);
    IntStream.range(0, keys).forEach(i -> workers.states.getFirst().orMap(NAME).put(i, value));
    workers.pass(2_000);
    var random = new Random(1);
    Consistency level = putsAtMajority ? MAJORITY : Consistency.local();

    long bytes =
        workers.countBytes(() -> {
          for (int i = 0; i < calls; i++) {
            int worker = random.nextInt(size);
            var map = workers.states.get(worker).orMap(NAME);
            int key = random.nextInt(keys);
            workers.cluster.await(i % 2 == 0 ? map.remove(key) : map.at(level).put(key, value));
            workers.cluster.await(
                workers
                    .sessions
                    .get((worker + 1) % size)
                    .catchUp(workers.sessions.get(worker).writes()));
            workers.pass(2);
          }
        });

    assertThat(bytes / calls / (size - 1)).as("bytes for each call and receiver").isLessThan(300);
    assertThat(workers.replicas.haveConverged()).isTrue();
  }
}
