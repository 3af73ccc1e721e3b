package io.cusinart.state;

import io.cusinart.api.Stages;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.serialization.schemas.SchemaRegistry;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.handles.HandleFactory;
import io.cusinart.state.internal.handles.StateKindCodes;
import io.cusinart.state.internal.handles.ValueCodec;
import io.cusinart.state.internal.worker.WorkerHandleContext;
import io.cusinart.state.internal.worker.WorkerState;
import io.cusinart.state.replica.SimulatedReplicas;
import io.cusinart.testkit.services.SimulatedCluster;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.function.Executable;

/**
 * The handles of three {@link SimulatedReplicas} whose streams of changes are withheld. One real
 * node lends them its codec and memory budget. As an extension of JUnit, it runs each test {@link
 * #withBlockingCalls}.
 */
public final class SimulatedWorkers implements InvocationInterceptor {
  static final int SIZE = 3;
  static final Consistency MAJORITY = Consistency.majority(Duration.ofSeconds(30));

  final SimulatedReplicas replicas;
  private final Cusinart host;
  private final Map<Integer, WorkerState> workers = new HashMap<>();

  SimulatedWorkers(Cusinart host, Path folder, Random random) {
    this.host = host;
    var cluster = new SimulatedCluster(SIZE, random.nextLong());
    cluster.setLatency(Duration.ZERO, Duration.ofNanos(10_000));
    this.replicas =
        new SimulatedReplicas(
            cluster, Optional.of(folder), Duration.ofMinutes(1), Duration.ofSeconds(10));
    isolate(-1);
    replicas.converge();
  }

  WorkerState worker(int node) {
    return workers.computeIfAbsent(
        node, _ -> new WorkerState(replicas.get(node), host.services(), replicas.settings));
  }

  StateManager at(int node) {
    return handlesOf(worker(node));
  }

  /** Returns the handles of a replica without a real node. */
  public static StateManager handlesOf(SimulatedReplicas replicas, int node) {
    return handlesOf(
        new WorkerState(replicas.get(node), replicas.services(node), replicas.settings));
  }

  /** The handles store no schemas, which would take another thread. */
  private static StateManager handlesOf(WorkerState worker) {
    var schemas =
        new SchemaRegistry() {
          @Override
          public void register(long fingerprint, String schema) {}

          @Override
          public Optional<String> find(long fingerprint) {
            return Optional.empty();
          }
        };
    var values = new ValueCodec(worker.values().objects(), schemas);
    return new HandleFactory(worker, values, StateOptions.DEFAULT);
  }

  /** Returns the context that serves the clients of a set or map. */
  WorkerHandleContext contextOf(int node, String name, StateKind kind, StateOptions options) {
    WorkerState worker = worker(node);
    return worker.contextOf(
        worker.values(), new EntryKey(name, StateKindCodes.numberOf(kind)), kind, options);
  }

  /** Refuses all requests from and to one node; none if it is -1. */
  void isolate(int node) {
    replicas.withholdChanges((from, to) -> from != node && to != node);
  }

  void restart(int node) {
    replicas.kill(node);
    replicas.start(node);
    workers.remove(node);
  }

  void settle() {
    replicas.settle();
  }

  /**
   * Runs code that may block for other workers or the disk. A pool without a spare thread calls its
   * predicate on the thread that is about to block, so the simulation runs there and stays
   * deterministic.
   */
  void withBlockingCalls(Executable code) {
    Predicate<ForkJoinPool> beforeBlocking =
        _ -> {
          settle();
          return true;
        };
    var pool =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            1,
            1,
            1,
            beforeBlocking,
            1,
            TimeUnit.MINUTES);
    try {
      Stages.join(CompletableFuture.runAsync(() -> Assertions.assertDoesNotThrow(code), pool));
    } finally {
      pool.shutdownNow();
    }
  }

  @Override
  public void interceptTestMethod(
      Invocation<@Nullable Void> test,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context) {
    withBlockingCalls(test::proceed);
  }
}
