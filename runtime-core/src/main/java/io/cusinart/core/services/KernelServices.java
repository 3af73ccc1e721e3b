package io.cusinart.core.services;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.KeyOwners;
import io.cusinart.api.RuntimeFailure;
import java.net.InetSocketAddress;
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

  /**
   * Returns the codec for users' objects, which also encodes tasks and their results. On the thread
   * of a task whose code was shipped, it is the codec for the classes of that build.
   */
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

  /** Lets a service answer {@code Target.ownerOf(service, key)} for the tasks of this node. */
  default Registration addKeyOwners(String service, KeyOwners owners) {
    return () -> {};
  }

  /**
   * Makes an object available to tasks and other services on this node, in place of an earlier one
   * of this type.
   *
   * @param service must be thread-safe
   */
  default <T> Registration provide(Class<T> type, T service) {
    return () -> {};
  }

  /** Returns the object that is provided for a type now. Starts nothing and does not block. */
  default <T> Optional<T> findService(Class<T> type) {
    return Optional.empty();
  }

  /**
   * Returns the object that is provided for a type, as {@code TaskContext.service} does. Blocks for
   * up to a minute if its service has to start. The node itself provides its {@code Cusinart}, and
   * the {@code Configurators} to which a service adds its live settings.
   *
   * @throws RuntimeFailure.Invalid if no service provides the type
   * @throws RuntimeFailure.Unavailable if the service does not start in time
   */
  default <T> T service(Class<T> type) {
    return findService(type)
        .orElseThrow(() ->
            new RuntimeFailure.Invalid(
                "no service on this node provides %s; start one first".formatted(type.getName())));
  }

  /** Returns the node's configuration, in which the settings of services are below "cusinart". */
  default Config config() {
    return ConfigFactory.load();
  }

  /**
   * Adds an event to those that {@code cusinart events} shows for this node.
   *
   * @param kind one word, such as the name of the service
   * @param text one line for operators
   */
  default void recordEvent(String kind, String text) {}

  /**
   * Publishes the address at which a service accepts its clients. {@code cusinart node} and {@code
   * up} print the addresses that were published while the node started.
   */
  default void publishAddress(String service, InetSocketAddress address) {}

  /**
   * Adds an action that runs when the node is closed by its program, by an operator or by the end
   * of its JVM: after its tasks have ended and before it leaves the cluster. Actions run in reverse
   * order. Each has 5 s, and all together have 10 s.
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

  /**
   * Returns the memory that the services of this node share. A node always returns the same budget;
   * the default implementation returns a new one.
   */
  default MemoryBudget memory() {
    return MemoryBudget.ofHeap(maxHeapBytes());
  }
}
