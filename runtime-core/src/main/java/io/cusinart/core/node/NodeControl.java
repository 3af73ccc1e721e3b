package io.cusinart.core.node;

import io.cusinart.core.events.EventDetails;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The operations on a node that self-healing needs. Not intended for applications. Thread-safe. */
public interface NodeControl {

  /** Returns the usage of the cpu pool in the current incarnation; empty on a client. */
  Optional<PoolUsage> poolUsage();

  /** Returns how many tasks have started and are not cancelled. */
  int countRunningTasks();

  /** Returns how many running tasks take longer than {@code cusinart.execution.drain-timeout}. */
  int countLongTasks();

  /** Like {@link #countLongTasks}, for the blocking pool. */
  int countLongBlockingTasks();

  /**
   * Returns the share of this node that its running and waiting blocking tasks need, by their
   * number or their declared memory. It is above 1 if they do not fit.
   */
  double blockingShare();

  /** Returns the health issues of this node, or those that another one has last reported to it. */
  List<HealthIssue> healthIssuesOf(PeerId node);

  /** Returns the reason why a service cannot do without this node now. */
  Optional<String> findObjection();

  /** Describes the data that would leave the cluster with this node. */
  List<String> previewLoss();

  /** Appends an event to those that {@code cusinart events} shows. */
  void recordEvent(EventDetails event);

  /**
   * Changes {@code cusinart.cluster.size} here, and soon on all nodes. Blocks until it is on disk.
   */
  void setClusterSize(int size, String by);

  /** Completes when the resize barriers of all services on this node are passed. */
  CompletionStage<Void> whenReplicated(boolean shrinking);

  /**
   * Rejects tasks for the rest of this incarnation and returns waiting ones to their submitters.
   * Running ones go on, and the node stays a member.
   */
  void rejectTasks();

  /**
   * Starts or continues the handover that precedes this node's removal, and returns why the node
   * must not stop yet.
   */
  Optional<String> handOver();

  /** Starts to close the node and returns. */
  void startClosing();
}
