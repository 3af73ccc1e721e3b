package io.cusinart.core.shared.lineage;

import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.SharedResult;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.blocks.PinnedPart;
import io.cusinart.core.internal.blocks.ResultSummary;
import io.cusinart.core.internal.handles.Captures;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.internal.handles.ResultHandle;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.core.shared.SharedValues;
import io.cusinart.core.submission.EncodedTask;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The shared results that a node owns, through all its incarnations. It feeds the outcomes of tasks
 * and the changes of the cluster into a {@link ResultGraph}. Thread-safe.
 */
public final class OwnedResults {

  private static final long COLLECTION_INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long EVENT_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
  private static final int MAX_EVENTS_PER_INTERVAL = 10;

  /** The encoded task of a shared result, which its engine can submit again. */
  public interface Producer {

    /** Returns the task. */
    EncodedTask task();

    /**
     * Submits the task again, and reports it to {@link #runStarted} and {@link #runEnded}. Does not
     * block.
     *
     * @param near the nodes that it should prefer; empty for those of its first run
     */
    void recompute(TaskId result, InputGate inputs, Set<NodeId> near);
  }

  private final KernelServices kernel;
  private final BlockService blocks;
  private final SharedValues shared;
  private final GraphAccess graph;
  private final long maxLineageBytes;
  private final Metrics.Counter recomputations;

  // Guarded by this object.
  private long collectedNanos;
  private long eventsSinceNanos;
  private int events;

  /** Starts the service of a node, which lasts as long as the node. */
  public OwnedResults(KernelServices kernel, BlockService blocks, SharedValues shared) {
    this.kernel = kernel;
    this.blocks = blocks;
    this.shared = shared;
    this.graph = new GraphAccess(blocks);
    this.maxLineageBytes = kernel.maxHeapBytes() / 8;
    this.recomputations =
        kernel
            .metrics()
            .counter(
                "cusinart_shared_recomputations_total",
                "Lost shared results that were computed again");
    this.eventsSinceNanos = kernel.scheduler().nanoTime();
    this.collectedNanos = eventsSinceNanos - COLLECTION_INTERVAL_NANOS;
    blocks.answerForOwner(run -> graph.call(locked -> locked.isNeeded(run)));
    var _ = kernel.membership().onChange(this::onMembership);
  }

  private void onMembership(MembershipView view) {
    Set<Long> members =
        view.nodes().stream()
            .filter(node -> view.joined() && node.state() != NodeState.DOWN)
            .map(NodeInfo::incarnation)
            .collect(Collectors.toSet());
    var _ =
        graph.call(locked -> {
          locked.retainMembers(view.self().incarnation(), members);
          return true;
        });
  }

  /** Returns the number of results that this node still knows. */
  public int size() {
    return graph.call(ResultGraph::size);
  }

  /**
   * Keeps the results in a task or a computation until the gate is closed.
   *
   * @throws RuntimeFailure.Invalid if one of them was closed
   */
  public InputGate open(Captures captures) {
    List<PinnedPart> borrowed = borrow(captures);
    return gateOf(use(captures, borrowed), borrowed);
  }

  private InputGate gateOf(ResultUse use, List<PinnedPart> borrowed) {
    return new ResultGate(graph, blocks, kernel.membership(), use, borrowed);
  }

  private List<PinnedPart> borrow(Captures captures) {
    var pins = new ArrayList<PinnedPart>();
    try {
      captures.results().stream()
          .filter(ResultHandle::isBorrowed)
          .forEach(handle -> pins.addAll(blocks.borrow(handle.ref())));
    } catch (RuntimeFailure.Invalid unavailable) {
      pins.forEach(PinnedPart::close);
      throw unavailable;
    }
    return pins;
  }

  /** Starts a use of this node's own results. If that fails, closes the pins. */
  private ResultUse use(Captures captures, List<PinnedPart> borrowed) {
    List<ResultHandle<?>> own =
        captures.results().stream().filter(handle -> !handle.isBorrowed()).toList();
    try {
      for (ResultHandle<?> handle : own) {
        if (!(handle.source() instanceof OwnedHandle owned && owned.belongsTo(graph))) {
          throw new RuntimeFailure.Invalid(
              "%s belongs to another engine; submit its dependents to the engine that has returned it"
                  .formatted(handle));
        }
      }
      List<ResultRef> refs = own.stream().map(ResultHandle::ref).toList();
      return graph.call(locked -> locked.use(refs));
    } catch (RuntimeFailure.Invalid refused) {
      borrowed.forEach(PinnedPart::close);
      throw refused;
    } finally {
      Reference.reachabilityFence(captures);
    }
  }

  /**
   * Adds a result whose first run is about to be submitted. Returns the gate of that run, which
   * {@link #runEnded} closes.
   *
   * @param id the first run
   * @throws RuntimeFailure.Invalid if one of its inputs was closed
   */
  public InputGate add(TaskId id, Producer producer, Captures captures) {
    List<PinnedPart> borrowed = borrow(captures);
    ResultUse use = use(captures, borrowed);
    var recipe = new Recipe(producer, borrowed, shared.retain(captures.sharedValues()));
    graph.update(locked -> locked.add(id, recipe, use));
    limitLineage();
    return gateOf(use, borrowed);
  }

  private void limitLineage() {
    boolean dropped = true;
    while (dropped) {
      long room = maxLineageBytes - shared.retainedBytes();
      dropped =
          graph.apply(
              locked -> locked.lineageBytes() > room && locked.dropOldestLineage(), Runnable::run);
    }
  }

  /** Returns the handle of a result that was added, whose values this codec decodes. */
  public <T> SharedResult<T> handleOf(TaskHandle<Long> firstRun, UserObjectCodec codec) {
    return new ResultHandle<>(
        new ResultRef(firstRun.id(), ResultRef.WHOLE),
        new OwnedHandle(graph, blocks, kernel.membership(), codec, firstRun));
  }

  /** Records a run of a result before it is submitted, with the action that cancels it. */
  public void runStarted(TaskId result, TaskId run, Runnable cancel) {
    graph.update(locked -> locked.runStarted(result, run, cancel));
  }

  /**
   * Records the outcome of a run. The caller must not hold the lock of a task.
   *
   * @param mayRepeat whether a run without a result may be repeated, because its owner was paused
   *     or removed from the cluster
   */
  public void runEnded(Outcome<ResultSummary> outcome, boolean mayRepeat) {
    TaskId run = outcome.receipt().task();
    var holders = new LinkedHashSet<PeerId>();
    var losers = new HashSet<PeerId>();
    for (Receipt.Attempt attempt : outcome.receipt().attempts()) {
      (attempt.end() == Receipt.End.COMPLETED ? holders : losers)
          .add(new PeerId(attempt.node(), attempt.incarnation()));
    }
    losers.removeAll(holders);
    losers.forEach(loser -> blocks.release(loser, List.of(run)));
    if (!(outcome instanceof Outcome.Completed<ResultSummary>(ResultSummary summary, _))) {
      graph.update(locked -> locked.runFailed(run, failureOf(outcome), mayRepeat));
      return;
    }
    byte[] small = summary.value();
    if (small != null && blocks.storeSmall(run, summary.attempt(), small)) {
      holders.add(kernel.membership().now().self());
    }
    graph.update(locked -> locked.runCompleted(run, summary.withoutValue(), holders));
    if (summary.spilling() && isCollectionDue()) {
      // Handles that the program has dropped without closing them may be what fills the workers.
      kernel.scheduler().execute(System::gc);
    }
  }

  /** Returns the state in which an outcome without a result leaves the tasks that depend on it. */
  private static InputGate.State failureOf(Outcome<?> outcome) {
    if (outcome instanceof Outcome.Failed<?> failed) {
      return new InputGate.Failed(failed.cause());
    }
    if (outcome instanceof Outcome.Cancelled<?> cancelled
        && cancelled.by() != Outcome.Cause.DEADLINE) {
      return new InputGate.Cancelled(cancelled.by());
    }
    try {
      outcome.orThrow();
    } catch (RuntimeFailure failure) {
      return new InputGate.Failed(failure);
    } catch (CancellationException timedOut) {
      return new InputGate.Failed(
          new RuntimeFailure.Invalid(String.valueOf(timedOut.getMessage())));
    }
    throw new IllegalArgumentException("the task has completed");
  }

  private synchronized boolean isCollectionDue() {
    long now = kernel.scheduler().nanoTime();
    boolean due = now - collectedNanos >= COLLECTION_INTERVAL_NANOS;
    collectedNanos = due ? now : collectedNanos;
    return due;
  }

  /** Limits the events, so that the loss of many results does not displace that of their node. */
  private synchronized boolean mayRecordEvent() {
    long now = kernel.scheduler().nanoTime();
    if (now - eventsSinceNanos >= EVENT_INTERVAL_NANOS) {
      eventsSinceNanos = now;
      events = 0;
    }
    return events++ < MAX_EVENTS_PER_INTERVAL;
  }

  /** A producer with the borrowed results and the shared values that it refers to. */
  private final class Recipe implements ResultRecipe {
    private final Producer producer;
    private final List<PinnedPart> borrowed;
    private final Registration sharedValues;

    Recipe(Producer producer, List<PinnedPart> borrowed, Registration sharedValues) {
      this.producer = producer;
      this.borrowed = borrowed;
      this.sharedValues = sharedValues;
    }

    @Override
    public String name() {
      return producer.task().name();
    }

    @Override
    public long bytes() {
      return producer.task().encodedBytes();
    }

    @Override
    public boolean isRepeatable() {
      return producer.task().options().delivery() instanceof Delivery.AtLeastOnce(int attempts)
          && attempts > 1;
    }

    @Override
    public void recompute(TaskId result, ResultUse inputs, @Nullable PeerId near) {
      recomputations.increment();
      if (mayRecordEvent()) {
        blocks.recordRecomputation(
            "the lost result %s of [%s] is computed again".formatted(result, name()));
      }
      producer.recompute(
          result, gateOf(inputs, borrowed), near == null ? Set.of() : Set.of(near.id()));
    }

    @Override
    public void discard() {
      borrowed.forEach(PinnedPart::close);
      sharedValues.close();
    }
  }
}
