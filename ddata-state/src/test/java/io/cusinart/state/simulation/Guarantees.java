package io.cusinart.state.simulation;

import io.cusinart.api.state.Consistency;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Follows which writes each worker must have, by the promises of the guide. Not thread-safe. */
final class Guarantees {
  private final boolean durable;
  private final boolean hasDisks;
  private final Map<Integer, WorkerRun> runs = new TreeMap<>();
  private final Map<Integer, Knowledge> disks = new HashMap<>();

  /** The writes that a majority has. */
  private Knowledge confirmed = new Knowledge();

  /** The writes that all workers will have when the faults have ended. */
  private final Knowledge lasting = new Knowledge();

  private boolean singleFault = true;
  private boolean majoritiesOverlap = true;

  Guarantees(boolean hasDisks, boolean durable) {
    this.hasDisks = hasDisks;
    this.durable = durable;
  }

  List<WorkerRun> runs() {
    return List.copyOf(runs.values());
  }

  /** A worker that loses its copy during a second fault may not reach those that have a write. */
  void onFaultsPlanned(int faults, boolean loseCopies) {
    singleFault = faults <= 1;
    majoritiesOverlap = singleFault || !loseCopies;
  }

  private Knowledge diskOf(WorkerRun run) {
    return hasDisks ? disks.computeIfAbsent(run.worker, _ -> new Knowledge()) : new Knowledge();
  }

  void onStarted(WorkerRun run) {
    runs.put(run.worker, run);
    run.known.add(diskOf(run));
    if (singleFault) {
      run.known.add(confirmed);
    }
  }

  void onEnded(WorkerRun run, boolean gracefully) {
    runs.remove(run.worker);
    run.ended = true;
    run.established = false;
    if (gracefully && singleFault) {
      lasting.add(run.known);
    }
  }

  /** Records that a worker has stopped in the planned way, and will return with its disk. */
  void onSaved(WorkerRun run) {
    if (hasDisks && !durable) {
      diskOf(run).add(run.known);
      lasting.add(run.known);
    }
  }

  /**
   * Notes what the workers have now. The result records a crash of all workers, after their disks
   * have had the time to catch up with it: every later write may be lost.
   */
  Runnable prepareCrash() {
    Knowledge majority = confirmed.copy();
    var saved = new LinkedHashMap<WorkerRun, Knowledge>();
    runs().forEach(each -> saved.put(each, each.known.copy()));
    return () -> {
      confirmed = majority;
      saved.forEach((run, known) -> {
        onEnded(run, false);
        diskOf(run).add(known);
        lasting.add(known);
      });
    };
  }

  /** Records that all replicas and their disks are equal. */
  void onConverged() {
    confirmed.add(lasting);
    runs().forEach(each -> confirmed.add(each.known));
    for (WorkerRun each : runs()) {
      each.known.add(confirmed);
      diskOf(each).add(confirmed);
      each.established = true;
    }
    onFaultsPlanned(0, false);
  }

  /**
   * Begins a read. When it has succeeded, the result supplies the writes that it must have seen.
   */
  Supplier<Knowledge> beginRead(WorkerRun run, Consistency level) {
    Knowledge known = run.known.copy();
    if (majoritiesOverlap && !(level instanceof Consistency.Local)) {
      known.add(confirmed);
    }
    var others = new LinkedHashMap<WorkerRun, Knowledge>();
    reachedBy(level).forEach(each -> others.put(each, each.known.copy()));
    return () -> {
      others.forEach((other, theirs) -> {
        if (other.established) {
          known.add(theirs);
        }
      });
      return known;
    };
  }

  private Stream<WorkerRun> reachedBy(Consistency level) {
    return runs().stream().filter(each -> each.established && level instanceof Consistency.All);
  }

  /** Records a successful write, which has replaced or removed some others. */
  void onWritten(RecordedWrite write, BitSet replaced) {
    Knowledge effect = write.effect;
    effect.seen().set(write.number);
    (write.removal ? effect.removed() : write.run.known.overwritten()).or(replaced);
    write.run.known.add(effect);
    if (durable) {
      diskOf(write.run).add(effect);
    }
    if (!(write.level instanceof Consistency.Local)) {
      confirmed.add(effect);
    }
    reachedBy(write.level).forEach(each -> each.known.add(effect));
  }
}
