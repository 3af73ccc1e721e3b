package io.cusinart.core.shared.lineage;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.PartLocation;
import io.cusinart.core.internal.blocks.ResultSummary;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.shared.lineage.ResultNode.Input;
import io.cusinart.core.shared.lineage.ResultNode.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The shared results of one owner: their states, holders, uses and lineage. It has no clock, thread
 * or side effect of its own, and nothing in it is recursive. Not thread-safe.
 *
 * <p>A lost result is computed again from its lineage when it is needed, as in Zaharia et al.,
 * "Resilient Distributed Datasets" (NSDI 2012). Invariants, for any order of events:
 *
 * <ul>
 *   <li>A result is released only if its handle is closed and it has no use, or if it is lost.
 *   <li>A result has at most one pending run, and only one run at all unless it is repeatable.
 *   <li>All readers of a result get versions that {@linkplain ResultSummary#matches match}.
 *   <li>Every use that waits is woken when its inputs exist, or one of them has failed.
 *   <li>A result is forgotten when it is closed, unused, and not in the lineage of another one.
 * </ul>
 */
final class ResultGraph {

  /** Estimated size of the objects that keep a result, and of each of its inputs and parts. */
  private static final int NODE_BYTES = 1_024;

  private static final int ENTRY_BYTES = 32;

  /** Receives the decisions. Its methods must not call the graph. */
  interface Effects {

    /** Runs an action after the current call of the graph has returned. */
    void runLater(Runnable action);

    /** Has a node delete the results of a run. */
    void release(PeerId holder, TaskId run);
  }

  private final Effects effects;
  private final Map<TaskId, ResultNode> nodes = new HashMap<>();

  /** The results by the runs that are pending, or whose results are stored. */
  private final Map<TaskId, ResultNode> runs = new HashMap<>();

  /** The results that can be computed again, oldest first, with their share of the limit. */
  private final SequencedMap<ResultNode, Long> lineage = new LinkedHashMap<>();

  private final Deque<ResultNode> unsettled = new ArrayDeque<>();
  private long lineageBytes;

  ResultGraph(Effects effects) {
    this.effects = effects;
  }

  /** Returns the number of results that are not forgotten. */
  int size() {
    return nodes.size();
  }

  /** Returns whether the results of a run may still be read. */
  boolean isNeeded(TaskId run) {
    return runs.containsKey(run);
  }

  /**
   * Starts a use of results.
   *
   * @throws RuntimeFailure.Invalid if one of them is closed and has no other use
   */
  ResultUse use(List<ResultRef> refs) {
    var inputs = new ArrayList<Input>(refs.size());
    for (ResultRef ref : refs) {
      ResultNode node = nodes.get(ref.result());
      if (node == null || (!node.open && node.uses == 0)) {
        throw ResultRef.closed(ref.result());
      }
      inputs.add(new Input(node, ref.part()));
    }
    return useOf(inputs);
  }

  private static ResultUse useOf(List<Input> inputs) {
    inputs.forEach(input -> input.node().uses++);
    return new ResultUse(inputs);
  }

  /** Ends a use. Idempotent. */
  void close(ResultUse use) {
    end(use);
    settle();
  }

  private void end(ResultUse use) {
    use.awaited.forEach(node -> node.waiters.remove(use));
    use.awaited.clear();
    use.wakes.clear();
    for (Input input : use.inputs) {
      input.node().uses--;
      unsettled.add(input.node());
    }
    use.inputs = List.of();
  }

  /** Adds a result with an open handle. Its first run has the same id, and takes over the use. */
  void add(TaskId id, ResultRecipe recipe, ResultUse inputs) {
    var node = new ResultNode(id, recipe, inputs.inputs);
    node.inputs.forEach(input -> input.node().descendants++);
    node.runInputs = inputs;
    nodes.put(id, node);
    if (recipe.isRepeatable()) {
      addWeight(node, NODE_BYTES + recipe.bytes() + (long) ENTRY_BYTES * node.inputs.size());
    } else {
      node.whyNoRecipe =
          "its delivery allows only one attempt; use Delivery.atLeastOnce(2) or more";
    }
  }

  private void addWeight(ResultNode node, long bytes) {
    lineage.merge(node, bytes, Long::sum);
    lineageBytes += bytes;
  }

  /**
   * Records the task of a first run or a recomputation, before it is submitted.
   *
   * @param cancel cancels the task
   */
  void runStarted(TaskId result, TaskId run, Runnable cancel) {
    ResultNode node = requireNonNull(nodes.get(result));
    node.cancel = cancel;
    runs.put(run, node);
    if (node.abandoned) {
      effects.runLater(cancel);
    }
  }

  /** Records that a run has completed, and that these nodes have its result. */
  void runCompleted(TaskId run, ResultSummary summary, Set<PeerId> holders) {
    ResultNode node = endRun(run);
    if (node.version != null && node.reads > 0 && !node.summary().matches(summary)) {
      holders.forEach(holder -> effects.release(holder, run));
      fail(
          node,
          new InputGate.Failed(
              node.lost(
                  "was lost, and its recomputation differs from what was already read; make the computation deterministic: use no clock or unseeded random numbers, and sort the elements of Set.of, Set.copyOf, Map.of and of hashed sets or maps of enums, whose order differs between JVMs")));
    } else {
      if (node.version == null && lineage.containsKey(node)) {
        addWeight(node, (long) ENTRY_BYTES * summary.sizes().length);
      }
      node.state = State.STORED;
      node.version = new ResultNode.Version(run, summary);
      node.holders.addAll(holders);
      runs.put(run, node);
      if (!lineage.containsKey(node)) {
        discardRecipe(node);
      }
      notifyWaiters(node);
    }
    settle();
  }

  /**
   * Records that a run has ended without a result.
   *
   * @param mayRepeat whether the owner, and not the task, is the reason, so that it may run again
   */
  void runFailed(TaskId run, InputGate.State failure, boolean mayRepeat) {
    boolean abandoned = requireNonNull(runs.get(run)).abandoned;
    ResultNode node = endRun(run);
    if (mayRepeat || abandoned) {
      node.state = State.ABSENT;
      if (!mayRepeat && !lineage.containsKey(node)) {
        discardRecipe(node);
      }
      if (!node.waiters.isEmpty()) {
        restore(node);
      }
    } else {
      fail(node, failure);
    }
    settle();
  }

  private ResultNode endRun(TaskId run) {
    ResultNode node = requireNonNull(runs.remove(run));
    end(requireNonNull(node.runInputs));
    node.runInputs = null;
    node.cancel = null;
    node.abandoned = false;
    unsettled.add(node);
    return node;
  }

  private void fail(ResultNode node, InputGate.State failure) {
    node.state = State.FAILED;
    node.failure = failure;
    discardRecipe(node);
    notifyWaiters(node);
  }

  private void notifyWaiters(ResultNode node) {
    for (ResultUse use : node.waiters) {
      use.awaited.remove(node);
      use.failure = use.failure == null ? node.failure : use.failure;
      if (use.failure != null || use.awaited.isEmpty()) {
        use.wakes.forEach(effects::runLater);
        use.wakes.clear();
      }
    }
    node.waiters.clear();
  }

  /** Has an absent result computed again, or fails it. */
  private void restore(ResultNode node) {
    ResultRecipe recipe = node.recipe;
    if (recipe == null) {
      fail(
          node,
          new InputGate.Failed(
              node.lost("was lost and cannot be computed again: " + node.whyNoRecipe)));
      return;
    }
    ResultUse inputs = useOf(node.inputs);
    PeerId near = node.cutOffReader;
    node.state = State.RUNNING;
    node.runInputs = inputs;
    node.cutOffReader = null;
    effects.runLater(() -> recipe.recompute(node.id, inputs, near));
  }

  /**
   * Returns the state of the inputs as {@link InputGate#check} does.
   *
   * @param bytes the other inputs of the task, to which these are added if they are ready
   */
  InputGate.State check(ResultUse use, Runnable wake, InputBytes bytes) {
    if (use.awaited.isEmpty()) {
      for (int i = 0; i < use.inputs.size() && use.failure == null; i++) {
        request(use, use.inputs.get(i));
      }
    }
    settle();
    if (use.failure != null) {
      return use.failure;
    }
    if (!use.awaited.isEmpty()) {
      use.wakes.add(wake);
      return new InputGate.Waiting(use.awaited.getFirst().id);
    }
    use.inputs.forEach(bytes::add);
    return bytes.toReady();
  }

  private void request(ResultUse use, Input input) {
    ResultNode node = input.node();
    if (node.state == State.ABSENT) {
      restore(node);
    }
    if (node.state == State.RUNNING) {
      use.awaited.add(node);
      node.waiters.add(use);
    } else if (node.state == State.FAILED) {
      use.failure = node.failure;
    } else if (input.part() < ResultRef.WHOLE || input.part() >= node.summary().partCount()) {
      use.failure =
          new InputGate.Failed(
              new ResultRef(node.id, input.part()).mismatch(node.summary().partCount()));
    }
  }

  /** Returns the number of parts of the first input, which was ready; 0 if it has none. */
  int partCountOf(ResultUse use) {
    return use.inputs.getFirst().node().summary().partCount();
  }

  /** Returns the locations of inputs that were ready, which from now on count as read. */
  List<PartLocation> locate(ResultUse use, PeerId reader) {
    var locations = new ArrayList<PartLocation>(use.inputs.size());
    for (Input input : use.inputs) {
      ResultNode node = input.node();
      node.reads++;
      // A result that was never read may have been replaced by one with fewer parts.
      input
          .indexes()
          .filter(index -> index < node.summary().sizes().length)
          .forEach(index -> locations.add(node.locate(index, reader)));
      if (node.state == State.STORED && node.isCopied()) {
        node.copies.add(reader);
      }
    }
    return locations;
  }

  /** Records that a reader has fetched the inputs, so that it can serve its copies. */
  void fetched(ResultUse use, PeerId reader) {
    for (Input input : use.inputs) {
      if (input.node().copies.contains(reader)) {
        input.node().holders.add(reader);
      }
    }
  }

  /**
   * Records that a reader could not fetch the inputs, and has read none of them. Returns the
   * failure for a reader that gives up.
   */
  RuntimeFailure returned(ResultUse use, PeerId reader, List<InputGate.MissingCopy> missing) {
    use.inputs.forEach(input -> input.node().reads--);
    String problem =
        "could not be fetched by node %s in %s tries; check the network and the disks of the workers"
            .formatted(reader, InputGate.MAX_RETURNS);
    RuntimeFailure failure = null;
    for (InputGate.MissingCopy copy : missing) {
      ResultNode node = runs.get(copy.run());
      if (node != null && node.state == State.STORED) {
        failure = failure == null ? node.lost(problem) : failure;
        // A holder that one reader cannot reach may still have the only copy that there will be.
        if (node.recipe != null || node.holders.size() > 1) {
          node.cutOffReader = reader;
          removeHolders(node, holder -> holder.incarnation() == copy.holder());
        }
      }
    }
    return failure == null ? new RuntimeFailure.ResultLost("a shared result " + problem) : failure;
  }

  /**
   * Forgets the copies on nodes that have left, and the results of the owner's past incarnations.
   */
  void retainMembers(long owner, Set<Long> members) {
    for (ResultNode node : nodes.values()) {
      if (node.state == State.STORED) {
        boolean orphaned = requireNonNull(node.version).run().submitter() != owner;
        removeHolders(node, holder -> orphaned || !members.contains(holder.incarnation()));
      }
    }
  }

  private void removeHolders(ResultNode node, Predicate<PeerId> which) {
    node.copies.removeIf(which);
    node.holders.removeIf(which);
    if (node.holders.isEmpty()) {
      release(node);
    }
  }

  private void release(ResultNode node) {
    TaskId run = requireNonNull(node.version).run();
    node.copies.addAll(node.holders);
    node.copies.forEach(holder -> effects.release(holder, run));
    node.copies.clear();
    node.holders.clear();
    node.state = State.ABSENT;
    runs.remove(run);
  }

  /**
   * Closes the handle of a result. Idempotent.
   *
   * @param cancel whether its first run is cancelled if no task needs it
   */
  void closeHandle(TaskId id, boolean cancel) {
    ResultNode node = nodes.get(id);
    if (node != null && node.open) {
      node.open = false;
      node.cancelsIfUnused = cancel;
      unsettled.add(node);
      settle();
    }
  }

  /** Returns the estimated memory that the lineage takes. */
  long lineageBytes() {
    return lineageBytes;
  }

  /** Gives up the lineage of the oldest result that has one. Returns false if there is none. */
  boolean dropOldestLineage() {
    Map.Entry<ResultNode, Long> oldest = lineage.pollFirstEntry();
    if (oldest == null) {
      return false;
    }
    ResultNode node = oldest.getKey();
    lineageBytes -= oldest.getValue();
    node.whyNoRecipe =
        "the tasks of all results exceeded an eighth of the submitter's heap; close results earlier, or raise -Xmx";
    if (node.state != State.RUNNING) {
      discardRecipe(node);
      settle();
    }
    return true;
  }

  private void discardRecipe(ResultNode node) {
    if (node.recipe != null) {
      effects.runLater(node.recipe::discard);
      node.recipe = null;
    }
    lineageBytes -= Objects.requireNonNullElse(lineage.remove(node), 0L);
    for (Input input : node.inputs) {
      input.node().descendants--;
      unsettled.add(input.node());
    }
    node.inputs = List.of();
  }

  /** Cancels, releases and forgets what is no longer needed. */
  private void settle() {
    for (ResultNode node = unsettled.poll(); node != null; node = unsettled.poll()) {
      if (node.open || node.uses > 0) {
        continue;
      }
      if (node.state == State.RUNNING) {
        abandon(node);
        continue;
      }
      if (node.state == State.STORED) {
        release(node);
      }
      if (node.descendants == 0) {
        nodes.remove(node.id);
        discardRecipe(node);
      }
    }
  }

  private void abandon(ResultNode node) {
    if (!node.abandoned && (node.cancelsIfUnused || node.version != null)) {
      node.abandoned = true;
      if (node.cancel != null) {
        effects.runLater(node.cancel);
      }
    }
  }
}
