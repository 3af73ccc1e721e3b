package io.cusinart.cli.isolation;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.context.IsolationHeaders;
import io.cusinart.core.internal.isolation.ChildJvms;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.settings.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The child JVMs of a worker. A task takes an idle child of its kind, or else waits for the next
 * one that becomes idle or has started. Children start one at a time. If there is no room for
 * another, an idle one of another kind ends. Thread-safe.
 *
 * <p>Tasks that wait for nested tasks could occupy all children. As a last resort, a nested task
 * therefore runs in a child of such tasks.
 */
final class ChildPool implements ChildJvms {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration MEASURE_INTERVAL = Duration.ofSeconds(1);
  private static final int CHILDREN_PER_THREAD = 4;

  private final KernelServices node;
  private final ExecutionSettings execution;
  private final ChildCommandLine commands;
  private final int maxChildren;
  private final long configuredHeapBytes;

  // Guarded by this object.
  private final List<ChildJvm> children = new ArrayList<>();
  private @Nullable ChildMemory memory;
  private long measuredNanos;

  /** Creates a pool without children. The limit and the heap are 0 for their defaults. */
  ChildPool(
      KernelServices node,
      ExecutionSettings execution,
      ChildCommandLine commands,
      int maxChildren,
      long heapBytes) {
    this.node = node;
    this.execution = execution;
    this.commands = commands;
    this.maxChildren =
        maxChildren > 0 ? maxChildren : CHILDREN_PER_THREAD * execution.effectiveCpuThreads();
    this.configuredHeapBytes = heapBytes;
  }

  @Override
  public Reply run(Request.RunTask task, TaskContext context, ChildJvms.Attempt attempt) {
    var run = new ChildRun(task, context, attempt, node.service(BlockService.class));
    try {
      // Well within the grace, so that the thread is not given up as stuck.
      return acquire(run, context).run(run, execution.cancelGrace().dividedBy(2));
    } catch (InterruptedException _) {
      return new Reply.GivenUp(task.key(), false);
    }
  }

  private ChildJvm acquire(ChildRun run, TaskContext context) throws InterruptedException {
    long declared = IsolationHeaders.memoryBytesOf(run.task.originOrNone().headers());
    var kind = new ChildJvm.Kind(run.program(), run.attempt.build(), declared > 0);
    long heap = declared > 0 ? ChildMemory.heapFor(declared) : configuredHeapBytes;
    Predicate<ChildJvm> suits =
        child ->
            child.kind.equals(kind)
                && (declared == 0 || (heap <= child.heapBytes && child.heapBytes <= 2 * heap));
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
          if (taken.isPresent()) {
            return taken.get();
          }
          blocksNestedTasks =
              children.stream().noneMatch(ChildJvm::isChanging)
                  && children.stream()
                      .flatMap(each -> each.runs().stream())
                      .anyMatch(ChildRun::isWaiting);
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

  private Optional<ChildJvm> take(ChildRun run, Predicate<ChildJvm> suits, boolean besideParents) {
    return children.stream()
        .filter(each -> suits.test(each) && each.tryTake(run, besideParents))
        .findFirst();
  }

  /**
   * Starts a child, unless the present ones leave no room.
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
    ChildMemory now = measure();
    long heap =
        wantedHeap > 0 ? wantedHeap : now.defaultHeap(countPlannedChildren(), node.maxHeapBytes());
    if (ChildMemory.sizeOf(heap) > now.roomBytes()
        && !mayWait
        && (wantedHeap > 0 || children.isEmpty())) {
      throw new RuntimeFailure.Invalid(
          "a child JVM with a heap of %s MiB needs %s MiB, but the machine or container has %s MiB to spare; declare less memory, or lower the heap of the worker"
              .formatted(heap >> 20, ChildMemory.sizeOf(heap) >> 20, now.roomBytes() >> 20));
    }
    long taken = children.stream().mapToLong(each -> ChildMemory.sizeOf(each.heapBytes)).sum();
    if (taken + ChildMemory.sizeOf(heap) > now.roomBytes()) {
      return Optional.empty();
    }
    var child = new ChildJvm(kind, heap, commands, node, this::onChange);
    children.add(child);
    child.start(environment);
    return Optional.of(child);
  }

  private ChildMemory measure() {
    if (memory == null || System.nanoTime() - measuredNanos >= MEASURE_INTERVAL.toNanos()) {
      memory =
          ChildMemory.measure(children.stream().map(ChildJvm::pid).collect(Collectors.toSet()));
      measuredNanos = System.nanoTime();
    }
    return memory;
  }

  /** Leaves half of the room for further programs, and counts the other workers of this host. */
  private int countPlannedChildren() {
    String host = commands.host();
    long workers =
        node.membership().now().nodes().stream()
            .filter(each -> each.worker() && HostPort.of(each.address()).host().equals(host))
            .count();
    return (int) Math.max(1, workers) * Math.min(maxChildren, 2 * execution.effectiveCpuThreads());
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

  private synchronized void onChange() {
    children.removeIf(ChildJvm::hasEnded);
    notifyAll();
  }

  synchronized List<ChildReport.Child> describe() {
    return children.stream()
        .filter(each -> each.pid() != 0)
        .map(each ->
            new ChildReport.Child(
                each.pid(),
                each.heapBytes,
                each.runs().stream().map(run -> run.task.key().task().toString()).toList()))
        .toList();
  }
}
