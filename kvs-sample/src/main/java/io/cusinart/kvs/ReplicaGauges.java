package io.cusinart.kvs;

import io.cusinart.core.node.memory.Allowance;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.cusinart.kvs.store.StoreStateMachine;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The gauges for the keys in the replicas of one node. Thread-safe. */
final class ReplicaGauges {
  /** Weak, so that the state machine of a replica that has moved away is released. */
  private final Set<StoreStateMachine> machines = Collections.newSetFromMap(new WeakHashMap<>());

  private final Supplier<Allowance> allowance;

  ReplicaGauges(Supplier<Allowance> allowance) {
    this.allowance = allowance;
  }

  /** Creates the state machine of a replica and counts it from now on. */
  synchronized StoreStateMachine newStateMachine(LongSupplier wallClock) {
    var machine = new StoreStateMachine(wallClock, () -> allowance.get().shardBytes());
    machines.add(machine);
    return machine;
  }

  List<Registration> register(Metrics metrics) {
    return List.of(
        metrics.gauge(
            "cusinart_kvs_keys",
            "Keys in the replicas of this node.",
            () -> sum(StoreStateMachine::size)),
        metrics.gauge(
            "cusinart_kvs_bytes",
            "Bytes of these keys that count towards kvs.max-memory.",
            () -> sum(StoreStateMachine::bytes)));
  }

  synchronized long largestBytes() {
    return machines.stream().mapToLong(StoreStateMachine::bytes).max().orElse(0);
  }

  private synchronized double sum(ToDoubleFunction<StoreStateMachine> figure) {
    return machines.stream().mapToDouble(figure).sum();
  }
}
