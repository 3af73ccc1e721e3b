package io.cusinart.testkit.services;

import io.cusinart.core.operator.NodeHandover;
import io.cusinart.core.services.Handover;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MemoryBudget;
import io.cusinart.core.services.ObjectCodec;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.services.Storage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** One run of a node, from its start until it is killed or has left. Not thread-safe. */
final class SimulatedProcess implements KernelServices {

  private final SimulatedNode node;
  private final Simulation simulation;
  private final SimulatedMembership membership;
  private final SimulatedPeers peers;
  private final SimulatedScheduler scheduler;
  private final SimulatedAdmin admin = new SimulatedAdmin();
  private final Map<String, Storage> storages = new LinkedHashMap<>();
  private final Map<String, Supplier<Optional<HealthIssue>>> checks = new LinkedHashMap<>();
  private final Map<Class<?>, Object> provided = new LinkedHashMap<>();
  private final Deque<Runnable> beforeLeaving = new ArrayDeque<>();
  private final Queue<Runnable> delayed = new ArrayDeque<>();
  private final NodeHandover handover =
      new NodeHandover(
          admin, poll -> executeAfter(NodeHandover.POLL_INTERVAL.toNanos(), false, poll));
  private @Nullable MemoryBudget memory;
  private boolean paused;
  private boolean ended;

  SimulatedProcess(SimulatedNode node, Simulation simulation, SimulatedNetwork network) {
    this.node = node;
    this.simulation = simulation;
    this.membership = new SimulatedMembership(this);
    this.peers = new SimulatedPeers(this, simulation, network);
    this.scheduler = new SimulatedScheduler(this, node.clock(), simulation.random());
  }

  NodeHandover handover() {
    return handover;
  }

  SimulatedNode node() {
    return node;
  }

  /**
   * Runs code of this process: later if the process is paused, never if it has ended.
   *
   * @param mayWait whether the code may wait for a stage
   */
  void execute(boolean mayWait, Runnable code) {
    if (ended) {
      return;
    }
    if (paused) {
      delayed.add(() -> execute(mayWait, code));
      return;
    }
    try {
      simulation.run(mayWait, code);
    } catch (ProcessEndedException e) {
      if (!ended) {
        throw e;
      }
    }
  }

  /**
   * Runs a call to a service: on a virtual thread of its own if it may wait for a stage, which here
   * is an event of its own.
   */
  void dispatch(boolean mayWait, Runnable call) {
    if (mayWait) {
      executeAfter(0, true, call);
    } else {
      execute(false, call);
    }
  }

  /** Runs code of this process after a delay. */
  void executeAfter(long delayNanos, boolean mayWait, Runnable code) {
    simulation.after(delayNanos, () -> execute(mayWait, code));
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    for (int i = delayed.size(); i > 0 && !paused; i--) {
      delayed.remove().run();
    }
  }

  boolean paused() {
    return paused;
  }

  boolean ended() {
    return ended;
  }

  /** Stops all code of this process. */
  void end() {
    ended = true;
    delayed.clear();
    peers.end();
  }

  /** Runs the registered actions, latest first. */
  void runBeforeLeaving() {
    while (!beforeLeaving.isEmpty()) {
      execute(true, beforeLeaving.removeLast());
    }
  }

  /** Runs the health checks and returns the issues found. */
  List<HealthIssue> healthIssues() {
    var issues = new ArrayList<HealthIssue>();
    List.copyOf(checks.values())
        .forEach(check -> execute(true, () -> check.get().ifPresent(issues::add)));
    return issues;
  }

  /** Throws an exception that ends the calling code if it belongs to an ended process. */
  void requireRunning() {
    if (ended) {
      throw new ProcessEndedException(node.id());
    }
  }

  @Override
  public SimulatedMembership membership() {
    requireRunning();
    return membership;
  }

  @Override
  public SimulatedPeers peers() {
    requireRunning();
    return peers;
  }

  @Override
  public Scheduler scheduler() {
    requireRunning();
    return scheduler;
  }

  @Override
  public Optional<Storage> storage(String service) {
    requireRunning();
    return Optional.of(storages.computeIfAbsent(service, name -> node.files().open(name, this)));
  }

  @Override
  public SimulatedAdmin admin() {
    requireRunning();
    return admin;
  }

  @Override
  public ObjectCodec objects() {
    requireRunning();
    return SimulatedObjects.CODEC;
  }

  @Override
  public Optional<SSLEngine> newServerTls() {
    requireRunning();
    return Optional.empty();
  }

  @Override
  public Registration addHealthCheck(String name, Supplier<Optional<HealthIssue>> check) {
    requireRunning();
    if (checks.putIfAbsent(name, check) != null) {
      throw new IllegalStateException(
          "a health check named [%s] is already registered".formatted(name));
    }
    return () -> checks.remove(name, check);
  }

  @Override
  public long maxHeapBytes() {
    return node.maxHeapBytes();
  }

  /** Creates the budget at its first use, because a test sets the heap after the node's start. */
  @Override
  public MemoryBudget memory() {
    if (memory == null) {
      memory = MemoryBudget.ofHeap(maxHeapBytes());
    }
    return memory;
  }

  @Override
  public Registration beforeRemoval(Handover service) {
    requireRunning();
    return handover.add(service);
  }

  @Override
  public <T> Registration provide(Class<T> type, T service) {
    provided.put(type, service);
    return () -> provided.remove(type, service);
  }

  @Override
  public <T> Optional<T> findService(Class<T> type) {
    return Optional.ofNullable(type.cast(provided.get(type)));
  }

  @Override
  public Registration beforeLeaving(Runnable action) {
    requireRunning();
    beforeLeaving.add(action);
    return () -> beforeLeaving.remove(action);
  }
}
