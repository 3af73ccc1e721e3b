package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.engine.ClusterExecutionEngine;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.scheduling.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * One period in which a node belongs to its cluster, from joining until removal. Only a {@link
 * MemberIncarnation} uses Pekko. Thread-safe.
 */
interface Incarnation {

  /**
   * The components that an incarnation consists of. Immutable.
   *
   * @param refreshLoads fetches the load reports that are not current; its stage never fails
   */
  record Components(
      NodeSettings settings,
      NodeInfo self,
      NodeManager nodes,
      ClusterViewBuilder views,
      ClusterExecutionEngine engine,
      Optional<WorkerPools> pools,
      Supplier<CompletionStage<Void>> refreshLoads) {}

  /**
   * Time limits of a start.
   *
   * @param discovery for finding a cluster or forming one
   * @param admission for becoming a member of it
   * @param joining further time for a node that the cluster has accepted but not yet marked as up,
   *     which needs the agreement of all members
   */
  record StartTimeouts(Duration discovery, Duration admission, Duration joining) {}

  Components components();

  /** Returns this node with its current state. */
  NodeInfo self();

  /** Tests if this node is visible in the cluster view and no visible worker is still joining. */
  default boolean seesAllWorkers() {
    List<NodeInfo> seen = components().views().view().nodes().stream().map(NodeView::info).toList();
    return seen.stream().anyMatch(each -> each.incarnation() == components().self().incarnation())
        && seen.stream().noneMatch(each -> each.worker() && each.state() == NodeState.JOINING);
  }

  /** Stops accepting tasks and tells the other nodes. */
  void drain();

  /** Leaves the cluster without waiting for tasks. Does not block. */
  void terminate();

  /** Makes a later {@link #terminate} end without waiting for the last replies of other nodes. */
  default void skipLastReplies() {}

  /** Ends the incarnation within seconds, even if its threads have failed. Does not block. */
  void abort();

  /** Tests if the incarnation has begun to end by itself, as it does after a fatal error. */
  boolean hasCrashed();

  /** Calls back if the incarnation still processes messages, and no shutdown is in progress. */
  void ping(Runnable onReply);

  /** Makes the cluster remove this incarnation, as it does when heartbeats are missing. */
  void down();

  /** Returns a stage that completes when the incarnation has ended for any reason. */
  CompletionStage<Void> whenEnded();

  /** Tests if the incarnation has ended. */
  default boolean hasEnded() {
    return whenEnded().toCompletableFuture().isDone();
  }

  /** Tests if the cluster has removed this incarnation. */
  boolean wasRemoved();
}
