package io.cusinart.core.services;

import io.cusinart.api.KeyOwners;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * The parts of a node on which distributed services are built. They remain valid when the node is
 * removed from its cluster and joins again. Thread-safe.
 */
public interface KernelServices {

  /** Returns the members of the cluster. */
  Membership membership();

  /** Returns the protocols between the nodes. */
  Peers peers();

  /** Returns the node's time and timers. */
  Scheduler scheduler();

  /**
   * Returns the files of a service; empty if the node has no data directory.
   *
   * @param service name of the service: lower-case letters, digits and hyphens
   */
  Optional<Storage> storage(String service);

  /** Returns the registry of commands that operators' tools can send to this node. */
  Admin admin();

  /** Returns the registry of the metrics that the node serves. */
  default Metrics metrics() {
    return Metrics.NONE;
  }

  /** Returns the codec for users' objects, which also encodes tasks and their results. */
  ObjectCodec objects();

  /**
   * Creates the TLS engine of one connection that a service has accepted at its own port; empty if
   * the node has no certificate.
   */
  Optional<SSLEngine> newServerTls();

  /**
   * Adds a health check, which runs at the interval of the node's own checks. Its issues appear in
   * {@code status}, {@code events}, {@code /ready} and the log.
   *
   * @param name one word
   * @param check returns the issue found, if any; runs on a virtual thread and may block
   */
  Registration addHealthCheck(String name, Supplier<Optional<HealthIssue>> check);

  /**
   * Lets a service answer {@code Target.ownerOf} for the tasks that this node submits. Of several
   * services the one that was added last answers; key owners that the node was started with take
   * precedence. Does nothing by default, as in a simulation, which has no tasks.
   */
  default Registration addKeyOwners(KeyOwners owners) {
    return () -> {};
  }

  /**
   * Adds an action that runs when the node is closed by its program, by an operator or by the end
   * of its JVM: after its tasks have ended and before it leaves the cluster. Actions run in reverse
   * order and have 5 s together.
   */
  Registration beforeLeaving(Runnable action);

  /**
   * Adds a handover that must complete before {@code cusinart drain} or self-healing removes this
   * node. It does not run when the node is only stopped.
   */
  default Registration beforeRemoval(Handover handover) {
    return () -> {};
  }

  /**
   * Returns the reason why this node must not create a service's initial state yet: nodes that are
   * not in its view of the cluster may already have that state. Does not block.
   */
  default Optional<String> findFoundingObstacle() {
    return Optional.empty();
  }

  /** Returns the maximum size of this node's heap. */
  default long maxHeapBytes() {
    return Runtime.getRuntime().maxMemory();
  }
}
