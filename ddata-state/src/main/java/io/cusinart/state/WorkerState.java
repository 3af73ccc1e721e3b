package io.cusinart.state;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.internal.memory.NodeMemory;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.replica.Replica;
import io.cusinart.state.replica.StateSettings;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** The state of a worker, which holds a replica of all of it. Thread-safe. */
final class WorkerState extends StateContext {

  private static final String SERVICE = "state";

  private final Replica replica;
  private final MemoryLimit memory;
  private final Metrics.Counter updates;

  WorkerState(Replica replica, KernelServices node, StateSettings settings) {
    super(node, settings);
    this.replica = replica;
    NodeMemory budget = NodeMemory.of(node);
    budget.declareLimit(SERVICE, () -> 0, 1.0 / MemoryLimit.HEAP_DIVISOR);
    this.memory =
        new MemoryLimit(
            replica::memoryBytes,
            ActorAccess.of(node)::leastWorkerHeapBytes,
            () -> budget.allowanceOf(SERVICE));
    this.updates = new StateMetrics(node.metrics()).registerUpdates();
  }

  Replica replica() {
    return replica;
  }

  void countUpdate() {
    updates.increment();
  }

  /** Adds the state to the memory budget, the health checks and the gauges of its node. */
  List<Registration> addMonitoring() {
    var metrics = new StateMetrics(node.metrics());
    return List.of(
        NodeMemory.of(node).trackSelfLimited(SERVICE, () -> List.of(replica.memoryBytes())),
        node.addHealthCheck("state", memory::issue),
        metrics.registerBytes(replica::memoryBytes),
        metrics.registerNames(() -> names().filter(name -> usageOf(name).isPresent()).count()));
  }

  private Stream<String> names() {
    var names = new HashSet<String>();
    replica.forEach((_, bucket) -> bucket.forEach((key, _) -> names.add(key.name())));
    return names.stream();
  }

  @Override
  WorkerHandleContext contextOf(
      ValueCodec values, EntryKey key, StateKind kind, StateOptions options) {
    return new WorkerHandleContext(this, values, key, kind, options, Consistency.local());
  }

  @Override
  List<StateEntry> entries() {
    replica.awaitOpened();
    return names().sorted().map(this::entryNow).flatMap(Optional::stream).toList();
  }

  @Override
  Optional<StateEntry> entry(String name) {
    replica.awaitOpened(name);
    return entryNow(name);
  }

  @Override
  CompletionStage<Optional<StateEntry>> delete(String name, Consistency consistency) {
    return replica.whenOpened(
        name,
        () -> {
          Optional<StateEntry> there = entryNow(name);
          return deleteAll(name, consistency).thenApply(_ -> there);
        });
  }

  private Optional<StateEntry> entryNow(String name) {
    return usageOf(name)
        .flatMap(usage ->
            StateKindCodes.of(usage.kind())
                .map(kind ->
                    new StateEntry(
                        name,
                        kind,
                        usage.durable(),
                        replica
                            .bucketOf(name, usage.durable())
                            .get(new EntryKey(name, usage.kind()))
                            .filter(store -> isConflict(kind, store))
                            .isPresent())));
  }

  private boolean isConflict(StateKind kind, DotStore store) {
    return kind == StateKind.VERSIONED
        && store.writes().stream()
            .skip(1)
            .anyMatch(each -> !values().isSame(valueOf(store.writes().getFirst()), valueOf(each)));
  }

  private static EncodedValue valueOf(DotStore.Write write) {
    return LastWriterWins.written(write).value();
  }

  /**
   * The kind and durability of a name in use.
   *
   * @param kind its code
   */
  record Usage(int kind, boolean durable) {}

  /**
   * Returns the usage of a name; empty if it is not in use. Nodes with the same state agree on it.
   * A name that was created both durable and in memory is durable.
   */
  Optional<Usage> usageOf(String name) {
    long now = nowMillis();
    int onDisk = settings().store().isEmpty() ? 0 : replica.bucketOf(name, true).kindOf(name, now);
    int kind = onDisk != 0 ? onDisk : replica.bucketOf(name, false).kindOf(name, now);
    return kind == 0 ? Optional.empty() : Optional.of(new Usage(kind, onDisk != 0));
  }

  /** Deletes a name, regardless of its kind: first on disk, then in memory. */
  CompletionStage<Void> deleteAll(String name, Consistency level) {
    CompletionStage<Void> onDisk =
        settings().store().isEmpty()
            ? CompletableFuture.completedStage(null)
            : deleteAll(new Replica.Location(name, true), level);
    return onDisk.thenCompose(_ -> deleteAll(new Replica.Location(name, false), level));
  }

  private CompletionStage<Void> deleteAll(Replica.Location location, Consistency level) {
    Function<DeltaBuilder, Boolean> update =
        builder -> {
          builder.removeAll(location.name());
          return true;
        };
    return replica.update(location, level, Optional.empty(), update, _ -> {}).thenAccept(_ -> {});
  }

  MemoryLimit memory() {
    return memory;
  }

  /**
   * Returns the failure of writes that depend on the clock, if this node's clock differs too much
   * from the others; empty otherwise.
   */
  Optional<RuntimeFailure> clockRejection() {
    Duration limit = settings().maxClockSkew();
    return node.scheduler()
        .clockSkew(limit)
        .map(skew ->
            new RuntimeFailure.Unavailable(
                "this node's clock is %d ms %s those of most others, more than cusinart.state.max-clock-skew %s; synchronize all clocks with the same NTP servers"
                    .formatted(
                        Math.abs(skew.toMillis()),
                        skew.isNegative() ? "ahead of" : "behind",
                        limit),
                Duration.ofSeconds(10)));
  }
}
