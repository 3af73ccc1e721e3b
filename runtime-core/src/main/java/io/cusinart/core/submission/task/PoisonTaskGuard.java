package io.cusinart.core.submission.task;

import io.cusinart.api.NodeId;
import io.cusinart.api.Receipt.End;
import io.cusinart.api.RuntimeFailure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The nodes that died while running a task and may have been killed by it. Not thread-safe.
 *
 * <p>Nodes that were leaving the cluster do not count, nor do nodes on which the task was only
 * queued, or was repeated in a child JVM. To distinguish these cases, nodes report the start in
 * their own JVM of every attempt except the first.
 */
public final class PoisonTaskGuard {

  private final List<NodeId> nodes = new ArrayList<>(0);
  private Set<Long> leaving = Set.of();
  private Set<Integer> begun = Set.of();
  private long heapFilledOn;
  private boolean heapProven;
  private boolean diedOfHeap;
  private boolean convicted;
  private boolean lost;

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

  /** Takes over the evidence against a batch, except any proof, which concerns only one element. */
  void copy(PoisonTaskGuard batch) {
    nodes.addAll(batch.nodes);
    leaving = batch.leaving;
    begun = batch.begun;
    diedOfHeap = batch.diedOfHeap;
    lost = batch.lost;
  }

  /** Records, if the condition holds, that the task may have ended a worker. */
  public void recordLossIf(boolean condition) {
    lost |= condition;
  }

  /** Returns whether the task may have ended a worker, so that it is repeated in child JVMs. */
  public boolean wasLost() {
    return lost;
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
    return diedOfHeap
        ? RuntimeFailure.NodesDied.outOfMemory(nodes)
        : new RuntimeFailure.NodesDied(nodes);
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

  boolean mayHaveKilled(Attempt attempt) {
    return !leaving.contains(attempt.incarnation())
        && (attempt.number() == 1 || begun.contains(attempt.number()));
  }
}
