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

  /** The incarnations whose processes have ended, which is known before they are removed. */
  private Set<Long> died = Set.of();

  private boolean childJvmAllowed;
  private boolean needsWorker;

  /** Records that the body of an attempt has started. */
  void bodyStarted(int number) {
    var more = new HashSet<>(begun);
    more.add(number);
    begun = Set.copyOf(more);
  }

  /** Forgets an attempt that was returned, so that the announced starts do not accumulate. */
  void forget(int number) {
    if (begun.contains(number)) {
      var fewer = new HashSet<>(begun);
      fewer.remove(number);
      begun = Set.copyOf(fewer);
    }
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
    died = batch.died;
    childJvmAllowed = batch.childJvmAllowed;
    needsWorker = batch.needsWorker;
  }

  /** Takes over the deaths of an earlier submission, if a child JVM can continue the task. */
  public void inheritDeaths(PoisonTaskGuard earlier) {
    if (earlier.childJvmAllowed && earlier.died.size() > died.size()) {
      nodes.clear();
      nodes.addAll(earlier.nodes);
      died = earlier.died;
      childJvmAllowed = true;
    }
  }

  /**
   * Records that the process of a worker has ended, or is exiting, while it may have run the task.
   *
   * @param mayUseChildJvm whether a later attempt can be sent to a child JVM
   */
  public void recordDeath(long incarnation, boolean mayUseChildJvm) {
    var more = new HashSet<>(died);
    more.add(incarnation);
    died = Set.copyOf(more);
    childJvmAllowed = mayUseChildJvm;
  }

  /** Records that a worker which seemed to have died is alive. */
  void nodeReturned(long incarnation) {
    if (died.contains(incarnation)) {
      var fewer = new HashSet<>(died);
      fewer.remove(incarnation);
      died = Set.copyOf(fewer);
    }
  }

  /** Returns whether a worker has died with the task. */
  public boolean wasLost() {
    return !died.isEmpty();
  }

  /** Returns whether the task may start again only in a child JVM, after the deaths of workers. */
  public boolean needsChildJvm() {
    return childJvmAllowed && died.size() >= TaskStateMachine.MAX_NODE_DEATHS;
  }

  /** Records that a child JVM has lacked something that a worker has. */
  void recordNeedOfWorker() {
    needsWorker = true;
  }

  /** Returns whether a child JVM has lacked something that a worker has. */
  public boolean needsWorker() {
    return needsWorker;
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
