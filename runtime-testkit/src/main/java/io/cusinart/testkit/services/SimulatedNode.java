package io.cusinart.testkit.services;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link SimulatedCluster} over all its runs: its process can be killed and started
 * again, while its name, its clock and its files remain. Not thread-safe.
 */
public final class SimulatedNode {

  private static final Duration MAX_LEAVING = Duration.ofSeconds(5);
  private static final Duration MIN_SUSPICION = Duration.ofMillis(50);
  private static final Duration MAX_SUSPICION = Duration.ofMillis(300);
  private static final Duration REMOVAL = Duration.ofSeconds(3);

  private final NodeId id;
  private final boolean worker;
  private final Simulation simulation;
  private final SimulatedNetwork network;
  private final SimulatedMembers members;
  private final SimulatedClock clock;
  private final SimulatedFiles files;
  private PeerId peer;
  private long maxHeapBytes = Runtime.getRuntime().maxMemory();
  private @Nullable SimulatedProcess process;

  SimulatedNode(
      NodeId id,
      boolean worker,
      Simulation simulation,
      SimulatedNetwork network,
      SimulatedMembers members) {
    this.id = id;
    this.worker = worker;
    this.simulation = simulation;
    this.network = network;
    this.members = members;
    this.clock = new SimulatedClock(simulation);
    this.files = new SimulatedFiles(simulation);
    this.peer = new PeerId(id, 0);
    network.add(this);
  }

  /** Returns the name of the node. */
  public NodeId id() {
    return id;
  }

  /** Returns the latest incarnation of the node. */
  public PeerId peer() {
    return peer;
  }

  /**
   * Returns the services of the running process, which end with it.
   *
   * @throws IllegalStateException if the node is not running
   */
  public KernelServices services() {
    return running();
  }

  /** Returns whether the process of the node is running, paused or not. */
  public boolean isRunning() {
    return process != null;
  }

  /**
   * Starts the node with the files that it has, as a new incarnation, and returns its services.
   *
   * @throws IllegalStateException if the node is running
   */
  public KernelServices start() {
    if (process != null) {
      throw new IllegalStateException("node %s is running; kill it first".formatted(id));
    }
    join();
    var started = new SimulatedProcess(this, simulation, network);
    process = started;
    members.tell(started);
    return started;
  }

  private void join() {
    peer = new PeerId(id, simulation.random().nextLong(1, Long.MAX_VALUE));
    members.add(new NodeInfo(id, peer.incarnation(), id + ":7000", Set.of(), worker, NodeState.UP));
  }

  /**
   * Kills the process. Messages that it had sent still arrive; of its logs, what was synced is
   * kept, and some of the rest. The others soon suspect the node and remove it after 3 s.
   */
  public void kill() {
    PeerId killed = peer;
    simulation.note(id, "is killed");
    stop();
    simulation.after(
        simulation.between(MIN_SUSPICION, MAX_SUSPICION),
        () -> members.setState(killed, NodeState.SUSPECTED));
    simulation.after(REMOVAL.toNanos(), () -> members.setState(killed, NodeState.DOWN));
  }

  private void stop() {
    SimulatedProcess stopped = running();
    process = null;
    stopped.end();
    files.crash();
  }

  /**
   * Starts the handover with which a drain begins, and leaves the node running. The stage fails
   * with {@code RuntimeFailure.Invalid} if a service cannot do without the node.
   */
  public CompletionStage<Void> handOver() {
    simulation.note(id, "hands over");
    return running().handover().start();
  }

  /**
   * Removes the node as {@code cusinart drain} does: {@link #handOver}, then {@link #shutDown}.
   *
   * @throws java.util.concurrent.CompletionException if the handover fails; the node then keeps
   *     running
   */
  public void drain() {
    CompletableFuture<Void> handedOver = handOver().toCompletableFuture();
    simulation.await(handedOver);
    handedOver.join();
    shutDown();
  }

  /**
   * Like {@link #drain}, but stops the node even if the handover fails, as {@code --force} does.
   */
  public void leave() {
    simulation.await(handOver().toCompletableFuture());
    shutDown();
  }

  /**
   * Stops the node as SIGTERM does: runs the actions before leaving, removes the node from the
   * cluster and ends its process.
   *
   * @throws IllegalStateException if the actions take more than the 5 s that a node gives them
   */
  public void shutDown() {
    members.setState(peer, NodeState.DRAINING);
    long start = simulation.nowNanos();
    running().runBeforeLeaving();
    var taken = Duration.ofNanos(simulation.nowNanos() - start);
    if (taken.compareTo(MAX_LEAVING) > 0) {
      throw new IllegalStateException(
          "the actions before leaving took %d ms, a node gives them %d ms"
              .formatted(taken.toMillis(), MAX_LEAVING.toMillis()));
    }
    members.setState(peer, NodeState.DOWN);
    stop();
  }

  /** Stops all code of the node until {@link #resume}, as SIGSTOP or a long collection does. */
  public void pause() {
    SimulatedProcess paused = running();
    simulation.note(id, "is paused");
    paused.pause();
    network.closeIfSilent(id, each -> each == paused && each.paused());
  }

  /** Lets a paused node go on, beginning with everything that was due meanwhile. */
  public void resume() {
    simulation.note(id, "goes on");
    running().resume();
  }

  /** Makes the other nodes suspect this one, which stays a member. */
  public void suspect() {
    members.setState(peer, NodeState.SUSPECTED);
  }

  /** Ends the suspicion of the other nodes. */
  public void trust() {
    members.setState(peer, NodeState.UP);
  }

  /**
   * Removes the node from the cluster while its process goes on, as after a long network partition.
   */
  public void remove() {
    members.setState(peer, NodeState.DOWN);
  }

  /** Lets a removed node join again as a new incarnation; its services remain valid. */
  public void rejoin() {
    var _ = running();
    join();
  }

  /** Returns whether the latest incarnation is a member. */
  boolean joined() {
    return members.isMember(peer);
  }

  /** Sends a command to a service of this node, as a tool does, and returns its reply as JSON. */
  public CompletionStage<String> command(String service, String verb, String json) {
    var reply = new SimulatedFuture<String>(simulation);
    SimulatedProcess asked = running();
    asked.executeAfter(
        0,
        true,
        () -> {
          try {
            var _ =
                asked
                    .admin()
                    .handle(service, new Admin.Command(verb, json))
                    .whenComplete((value, failure) -> {
                      if (failure == null) {
                        reply.complete(value);
                      } else {
                        reply.completeExceptionally(failure);
                      }
                    });
          } catch (RuntimeException e) {
            reply.completeExceptionally(e);
          }
        });
    return reply;
  }

  /** Runs the health checks of the services and returns the issues found. */
  public List<HealthIssue> healthIssues() {
    return running().healthIssues();
  }

  /** Sets by how much the clock of the node is ahead of the true time; negative if behind. */
  public void setClockAhead(Duration ahead) {
    clock.setAhead(ahead);
  }

  /** Sets the heap size that the node reports to its services; that of this JVM by default. */
  public void setMaxHeapBytes(long bytes) {
    maxHeapBytes = bytes;
  }

  long maxHeapBytes() {
    return maxHeapBytes;
  }

  /** Returns the files of the node, which can be made to fail. */
  public SimulatedFiles files() {
    return files;
  }

  SimulatedClock clock() {
    return clock;
  }

  /** Returns how far the clock is behind the median of the other nodes' clocks. */
  Duration clockBehindOthers() {
    List<Duration> others = network.clocksOfOthers(id);
    return others.isEmpty() ? Duration.ZERO : others.get(others.size() / 2).minus(clock.ahead());
  }

  @Nullable SimulatedProcess process() {
    return process;
  }

  private SimulatedProcess running() {
    if (process == null) {
      throw new IllegalStateException("node %s is not running; start it first".formatted(id));
    }
    return process;
  }

  @Override
  public String toString() {
    return id.value();
  }
}
