package io.cusinart.childjvms.driver;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A program with restarts on one of its holders. It keeps the process of this worker's attempt
 * within the lease, and reports its exit to the state machine. Not thread-safe; never blocks for
 * longer than a small write.
 */
final class HeldProgram {

  private final ProgramName name;
  private final HolderStateMachine machine;
  private final DriverHost host;

  /** The attempt that this worker starts or has started last, and its lease. */
  private @Nullable ProgramStatus attempt;

  private @Nullable DriverLease lease;

  /** The outcome of an attempt that could not be started. */
  private @Nullable ProgramStatus failure;

  HeldProgram(ProgramName name, HolderStateMachine machine, DriverHost host) {
    this.name = name;
    this.machine = machine;
    this.host = host;
  }

  ProgramName name() {
    return name;
  }

  HolderStateMachine machine() {
    return machine;
  }

  /** Takes over the lease of an attempt, and revokes any earlier one. */
  void onStart(ProgramStatus newAttempt, DriverLease newLease) {
    Optional.ofNullable(lease).ifPresent(DriverLease::revoke);
    attempt = newAttempt;
    lease = newLease;
    enforceLease();
  }

  void onStartFailure(ProgramStatus outcome) {
    failure = outcome;
  }

  /** Renews or revokes the lease, and kills a process that has none. */
  void enforceLease() {
    // This clock is read first, so that a pause between the two readings shortens the lease.
    long nowMillis = System.currentTimeMillis();
    OptionalLong remaining = machine.remainingLeaseMillis();
    ProgramStatus current = machine.record().status();
    if (lease != null && attempt != null) {
      if (remaining.isPresent() && current.isSameAttempt(attempt)) {
        lease.renew(nowMillis + remaining.getAsLong());
      } else {
        lease.revoke();
        lease = null;
      }
    }
    host.findProgram(name).ifPresent(HostedProgram::killIfLeaseIsOver);
  }

  /** Passes a cancellation to the process, and its exit to the state machine. */
  void synchronize(Duration cancelGrace) {
    Optional<HostedProgram> local = host.findProgram(name);
    if (machine.record().isCancelled()) {
      local.ifPresent(program -> program.cancel(machine.record().cancelledBy(), cancelGrace));
    }
    local.flatMap(HostedProgram::findOutcome).ifPresent(machine::onExit);
    Optional.ofNullable(failure).ifPresent(machine::onExit);
  }
}
