package io.cusinart.childjvms.isolation;

import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.operator.debug.ChildRecorders;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.settings.ExecutionSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The child JVMs of a worker. A task takes an idle child of its kind, or else waits for the next
 * one that becomes idle or has started. Children start one at a time. If there is no room for
 * another, an idle one of another kind ends, or one of another worker of the host. Thread-safe.
 *
 * <p>Tasks that wait for nested tasks could occupy all children. As a last resort, a nested task
 * therefore runs in a child of such tasks.
 */
final class ChildPool implements ChildJvms {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int CHILDREN_PER_THREAD = 4;

  /** A child that is idle for less time is probably between two inputs of a job. */
  private static final Duration IDLE_AFTER = Duration.ofSeconds(1);

  /** The time for which a task waits while the children of other workers have all the room. */
  private static final Duration ROOM_TIMEOUT = Duration.ofSeconds(30);

  /** The shorter time for a nested task, whose own parent may be in such a child. */
  private static final Duration NESTED_ROOM_TIMEOUT = Duration.ofSeconds(2);

  private final KernelServices node;
  private final ExecutionSettings execution;
  private final ChildCommandLine commands;
  private final HostMemory memory = new HostMemory();
  private final RecordedChildren recorded = new RecordedChildren();
  private final Neighbours neighbours;
  private final int maxChildren;
  private final boolean userPlugins;
  private final long configuredHeapBytes;

  // Guarded by this object.
  private final List<ChildJvm> children = new ArrayList<>();

  /** Creates a pool without children. The limit and the heap are 0 for their defaults. */
  ChildPool(
      KernelServices node,
      ExecutionSettings execution,
      ChildCommandLine commands,
      Neighbours neighbours,
      int maxChildren,
      long heapBytes) {
    this.node = node;
    this.execution = execution;
    this.commands = commands;
    this.neighbours = neighbours;
    this.userPlugins =
        ServiceLoader.load(NodePlugin.class, commands.loader()).stream()
            .anyMatch(each -> !each.type().getName().startsWith("io.cusinart."));
    this.maxChildren =
        maxChildren > 0 ? maxChildren : CHILDREN_PER_THREAD * execution.effectiveCpuThreads();
    this.configuredHeapBytes = heapBytes;
  }

  ChildRecorders recorders() {
    return recorded;
  }

  @Override
  public boolean hasUserPlugins() {
    return userPlugins;
  }

  @Override
  public Reply run(
      Request.RunTask task,
      TaskContext context,
      ChildJvms.Attempt attempt,
      ChildJvms.@Nullable Slice slice) {
    var run = new ChildRun(task, context, attempt, slice, node.service(BlockService.class));
    try {
      // Well within the grace, so that the thread is not given up as stuck.
      Duration patience = execution.cancelGrace().dividedBy(2);
      return acquire(run, context)
          .map(child -> child.run(run, patience))
          .orElseGet(() ->
              new Reply.Refused(
                  task.key(),
                  Outcome.Reason.QUEUE_FULL,
                  "node %s: the child JVMs of other workers claim all the spare memory of its machine or container"
                      .formatted(context.node()),
                  IDLE_AFTER));
    } catch (InterruptedException _) {
      return new Reply.GivenUp(task.key(), false);
    }
  }

  /** Returns empty if other workers have kept the room for too long. */
  private Optional<ChildJvm> acquire(ChildRun run, TaskContext context)
      throws InterruptedException {
    long declared = IsolationHeaders.memoryBytesOf(run.task.originOrNone().headers());
    var kind = new ChildJvm.Kind(run.program(), run.attempt.build(), declared > 0);
    long heap = declared > 0 ? ChildMemory.heapFor(declared) : configuredHeapBytes;
    Predicate<ChildJvm> suits = child -> child.suits(kind, heap);
    long roomDeadline =
        System.nanoTime() + (run.task.depth() > 0 ? NESTED_ROOM_TIMEOUT : ROOM_TIMEOUT).toNanos();
    Optional<ChildJvm> started = Optional.empty();
    ProgramEnvironment environment = ProgramEnvironment.of(context);
    boolean released = false;
    try {
      while (!context.cancelled()) {
        boolean blocksNestedTasks;
        synchronized (this) {
          children.removeIf(ChildJvm::hasEnded);
          Optional<ChildJvm> taken = take(run, suits, false);
          if (taken.isEmpty() && children.stream().noneMatch(ChildJvm::isStarting)) {
            started.ifPresent(ChildJvm::checkStart);
            started = startIfRoom(kind, heap, environment, children.stream().anyMatch(suits));
            taken = started.isPresent() || endIdleChild() ? taken : take(run, suits, true);
          }
          if (taken.isPresent() || (children.isEmpty() && System.nanoTime() - roomDeadline >= 0)) {
            return taken;
          }
          run.attempt.checkWait();
          blocksNestedTasks = mayBlockNestedTasks();
          if (released || !blocksNestedTasks) {
            wait(POLL_INTERVAL.toMillis());
          }
        }
        if (blocksNestedTasks && !released) {
          run.attempt.setWaiting(true);
          released = true;
        }
      }
      throw new InterruptedException();
    } finally {
      if (released) {
        run.attempt.setWaiting(false);
      }
    }
  }

  private boolean mayBlockNestedTasks() {
    return children.stream().noneMatch(ChildJvm::isChanging)
        && children.stream().flatMap(each -> each.runs().stream()).anyMatch(ChildRun::isWaiting);
  }

  private Optional<ChildJvm> take(ChildRun run, Predicate<ChildJvm> suits, boolean besideParents) {
    return children.stream()
        .filter(each -> suits.test(each) && each.tryTake(run, besideParents))
        .findFirst();
  }

  /**
   * Starts a child, unless the present ones of all workers leave no room.
   *
   * @param wantedHeap 0 for the default
   * @param mayWait whether one of them suits the task
   * @throws RuntimeFailure.Invalid if there is no room even without them
   */
  private Optional<ChildJvm> startIfRoom(
      ChildJvm.Kind kind, long wantedHeap, ProgramEnvironment environment, boolean mayWait) {
    if (children.size() >= maxChildren) {
      return Optional.empty();
    }
    ChildMemory now = memory.recent();
    long heap =
        wantedHeap > 0 ? wantedHeap : now.defaultHeap(countPlannedChildren(), node.maxHeapBytes());
    if (ChildMemory.sizeOf(heap) > now.roomBytes()
        && !mayWait
        && (wantedHeap > 0 || children.isEmpty())) {
      throw new RuntimeFailure.Invalid(
          "a child JVM with a heap of %s MiB needs %s MiB, but the machine or container has %s MiB to spare; declare less memory, or lower the heap of the worker"
              .formatted(heap >> 20, ChildMemory.sizeOf(heap) >> 20, now.roomBytes() >> 20));
    }
    long own = children.stream().mapToLong(each -> ChildMemory.sizeOf(each.heapBytes)).sum();
    long others =
        now.claimedBesides(children.stream().map(ChildJvm::pid).collect(Collectors.toSet()));
    if (own + others + ChildMemory.sizeOf(heap) > now.roomBytes()) {
      if (others > 0 && !mayWait) {
        neighbours.askForRoom();
      }
      return Optional.empty();
    }
    var child = new ChildJvm(kind, heap, commands, memory, recorded, this::onChange);
    children.add(child);
    child.start(environment, now);
    return Optional.of(child);
  }

  /** Leaves half of the room for further programs, and counts the other workers of this host. */
  private int countPlannedChildren() {
    return (1 + neighbours.list().size())
        * Math.min(maxChildren, 2 * execution.effectiveCpuThreads());
  }

  /** Ends the oldest idle child, unless one is ending already. Returns false if there is none. */
  private boolean endIdleChild() {
    if (children.stream().anyMatch(ChildJvm::isChanging)) {
      return true;
    }
    Optional<ChildJvm> idle = children.stream().filter(each -> each.runs().isEmpty()).findFirst();
    idle.ifPresent(ChildJvm::retire);
    return idle.isPresent();
  }

  /** Ends a child that is not needed at the moment, because another worker lacks room. */
  synchronized void makeRoom() {
    children.stream()
        .filter(each -> each.isIdleFor(IDLE_AFTER))
        .findFirst()
        .ifPresent(ChildJvm::retire);
  }

  private synchronized void onChange() {
    children.removeIf(ChildJvm::hasEnded);
    notifyAll();
  }

  /** Asks all children at once, and blocks briefly. */
  List<ChildReport.Child> describe() {
    List<ChildJvm> started;
    synchronized (this) {
      started = children.stream().filter(each -> each.pid() != 0).toList();
    }
    List<CompletableFuture<ChildReport.Child>> reports =
        started.stream().map(ChildJvm::describe).toList();
    return reports.stream().map(CompletableFuture::join).toList();
  }
}
