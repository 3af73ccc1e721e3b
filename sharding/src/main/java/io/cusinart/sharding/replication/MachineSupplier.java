package io.cusinart.sharding.replication;

import io.cusinart.sharding.ReplicatedStateMachine;
import java.lang.ref.WeakReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A program's supplier of state machines, with one warning if it returns an object twice. That is
 * not refused, because it is harmless for a state machine without state. Thread-safe.
 */
final class MachineSupplier implements Supplier<ReplicatedStateMachine> {

  private static final Logger LOG = LoggerFactory.getLogger(MachineSupplier.class);

  private final String name;
  private final Supplier<ReplicatedStateMachine> machines;
  private WeakReference<ReplicatedStateMachine> latest = new WeakReference<>(null);
  private boolean warned;

  MachineSupplier(String name, Supplier<ReplicatedStateMachine> machines) {
    this.name = name;
    this.machines = machines;
  }

  @Override
  public ReplicatedStateMachine get() {
    ReplicatedStateMachine machine = machines.get();
    check(machine);
    return machine;
  }

  private synchronized void check(ReplicatedStateMachine machine) {
    if (!warned && latest.refersTo(machine)) {
      warned = true;
      LOG.warn(
          "Several replicas of the shards [{}] share one state machine, which mixes their states; let the supplier create a new {} for each call",
          name,
          machine.getClass().getName());
    }
    latest = new WeakReference<>(machine);
  }
}
