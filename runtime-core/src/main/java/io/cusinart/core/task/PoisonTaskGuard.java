package io.cusinart.core.task;

import io.cusinart.api.NodeId;
import io.cusinart.api.Receipt.End;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.placement.WorkerDeath;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The nodes that died while running a task and may have been killed by it. Not thread-safe.
 *
 * <p>Nodes that were leaving the cluster do not count, nor do nodes on which the task was only
 * queued. To distinguish these cases, nodes report the start of every attempt except the first.
 *
 * <p>A supervised worker returns, so tasks that were lost twice can be run there one at a time. Its
 * death therefore fails only the task that is singled out in this way.
 */
public final class PoisonTaskGuard {

  private final List<NodeId> nodes = new ArrayList<>(0);
  private Set<Long> leaving = Set.of();
  private Set<Integer> begun = Set.of();
  private List<WorkerDeath> deaths = List.of();
  private long heapFilledOn;
  private boolean heapProven;
  private boolean diedOfHeap;
  private boolean convicted;

  /** Records that the body of an attempt has started. */
  void bodyStarted(int number) {
    var more = new HashSet<>(begun);
    more.add(number);
    begun = Set.copyOf(more);
  }

  /** Records that a node leaves the cluster in an orderly way. */
  void nodeLeaving(long incarnation) {
    var more = new HashSet<>(leaving);
    more.add(incarnation);
    leaving = Set.copyOf(more);
  }

  /** Records the death of the node that had these attempts. */
  void nodeGone(List<Attempt> there) {
    if (there.stream().anyMatch(this::mayHaveKilled)) {
      nodes.add(there.getFirst().node());
      if (isHeapSuspectOn(there.getFirst().incarnation())) {
        diedOfHeap = true;
        convicted = heapProven;
      }
    }
  }

  /** Returns the deaths of the supervised workers that had the task. */
  public List<WorkerDeath> deaths() {
    return deaths.isEmpty()
        ? deaths
        : deaths.stream().filter(each -> each.cause() != WorkerDeath.Cause.REFUTED).toList();
  }

  void inheritDeaths(PoisonTaskGuard earlier) {
    deaths = earlier.deaths();
  }

  /** Takes over the evidence against a batch, except any proof, which concerns only one element. */
  void copy(PoisonTaskGuard batch) {
    inheritDeaths(batch);
    nodes.addAll(batch.nodes);
    leaving = batch.leaving;
    begun = batch.begun;
    diedOfHeap = batch.diedOfHeap;
  }

  /**
   * Returns whether a node's end is explained: it was leaving, or has said what filled its heap.
   */
  boolean isExplained(long incarnation) {
    return leaving.contains(incarnation) || (isHeapSuspectOn(incarnation) && heapProven);
  }

  /**
   * Records the death of the supervised worker of an attempt. Returns whether it may have started.
   *
   * @param conclusive whether no other input can be the cause, or it cannot be repeated
   */
  boolean workerDied(WorkerDeath death, Attempt attempt, boolean conclusive) {
    boolean started = mayHaveKilled(attempt);
    deaths = Stream.concat(deaths().stream(), Stream.of(death)).toList();
    diedOfHeap |= isHeapSuspectOn(death.incarnation());
    // The death must not count a second time when the node is suspected or removed.
    nodeLeaving(death.incarnation());
    if (started && deaths.size() >= TaskStateMachine.MAX_NODE_DEATHS) {
      death.recordCause(WorkerDeath.Cause.CRASHED);
      // After two deaths, the task has had the worker to itself as far as that is possible.
      convicted |= conclusive || deaths.size() > TaskStateMachine.MAX_NODE_DEATHS;
    }
    return started;
  }

  /** Records that a node's heap is filling up, and whether this task may be, or is, the cause. */
  public void heapWarning(long incarnation, boolean suspect, boolean proven) {
    if (suspect) {
      heapFilledOn = incarnation;
      heapProven = proven;
    } else if (!isHeapSuspectOn(incarnation)) {
      nodeLeaving(incarnation);
    }
  }

  /** Records that the node has survived the last warning about its heap. */
  public void heapRecovered() {
    heapProven = false;
  }

  boolean isHeapSuspectOn(long incarnation) {
    return heapFilledOn != 0 && heapFilledOn == incarnation;
  }

  /** Returns whether a node has died whose heap this task may have filled. */
  public boolean diedOfHeap() {
    return diedOfHeap;
  }

  /** Returns whether the task is known to have killed a node, so that no second one is risked. */
  boolean isConvicted() {
    return convicted;
  }

  /** Returns the failure of a task that is not started again. */
  RuntimeFailure failure() {
    List<NodeId> all =
        Stream.concat(deaths().stream().map(WorkerDeath::node), nodes.stream()).toList();
    return diedOfHeap
        ? RuntimeFailure.NodesDied.outOfMemory(all)
        : new RuntimeFailure.NodesDied(all);
  }

  /** Returns the nodes that the task may have killed. */
  List<NodeId> nodes() {
    return nodes;
  }

  /**
   * Returns the number of deaths if all suspected nodes are dead too. A node that refuses
   * connections is usually dead, but the cluster needs some time to confirm that.
   */
  int countPossibleDeaths(List<Attempt> outstanding) {
    int suspects = 0;
    for (Attempt attempt : outstanding) {
      if (attempt.end() == End.SUSPECTED && mayHaveKilled(attempt)) {
        suspects++;
      }
    }
    return nodes.size() + suspects;
  }

  private boolean mayHaveKilled(Attempt attempt) {
    return !leaving.contains(attempt.incarnation())
        && (attempt.number() == 1 || begun.contains(attempt.number()));
  }
}
