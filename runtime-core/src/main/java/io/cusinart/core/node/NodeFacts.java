package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.console.SharedSettings;
import io.cusinart.core.facts.ClusterFacts;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseService;
import io.cusinart.core.membership.MemberObserver;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.membership.NodeManager;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Publishes the facts of an incarnation and applies those of other nodes. Used by the thread of the
 * guardian.
 */
final class NodeFacts {

  private final Fact.OfNode self;
  private final NodeManager nodes;
  private final SharedSettings settings;
  private final Cluster cluster;
  private final FactHandler handler;
  private final Optional<LeaseService> leases;
  private final ActorRef<ClusterFacts.Command> clusterFacts;
  private final NodeDirectory.Listening registration;
  private NodeDirectory.Listening listing = () -> {};
  private Set<Long> known = Set.of();

  /** True if this node's resources wait for a member that cannot read them from its profile. */
  private boolean resourcesPending;

  /**
   * Creates the facts of an incarnation. Nothing is published before {@link #startPublishing}.
   *
   * @param self the fact that describes this node
   * @param leases passes the facts on to thin clients; empty unless this node is a worker
   */
  NodeFacts(
      ActorContext<?> context,
      Fact.OfNode self,
      FactHandler handler,
      Optional<LeaseService> leases) {
    this.self = self;
    this.nodes = handler.nodes();
    this.settings = handler.settings();
    this.cluster = Cluster.get(context.getSystem());
    this.handler = handler;
    this.leases = leases;
    this.clusterFacts = context.spawn(ClusterFacts.create(this::applyFacts), ClusterFacts.NAME);
    this.registration =
        nodes.onChange(seen -> {
          removeFactsOfGoneNodes(seen);
          if (nodes.hasMemberWithoutProfile()) {
            publishResources();
          }
        });
  }

  /** Runs on virtual threads. */
  private void applyFacts(Collection<Fact> facts) {
    handler.applyFacts(facts);
    leases.ifPresent(each -> each.setFacts(facts));
  }

  /** Removes the facts about nodes that have left. Only the leader does, on behalf of all nodes. */
  private synchronized void removeFactsOfGoneNodes(List<NodeInfo> seen) {
    Set<Long> now = seen.stream().map(NodeInfo::incarnation).collect(Collectors.toSet());
    boolean gone = !now.containsAll(known);
    known = now;
    if (gone && nodes.isCurrent() && MemberObserver.leads(cluster)) {
      clusterFacts.tell(new ClusterFacts.Retain(now));
    }
  }

  /** Requests the facts that other nodes have published, when this node has become a member. */
  void requestFacts(ActorRef<ClusterFacts.FactsRead> replyTo) {
    clusterFacts.tell(new ClusterFacts.ReadFacts(replyTo));
  }

  /** Publishes this node's own facts, after it has received those of the others. */
  void startPublishing() {
    setResourcesPending(self.processors() > 0);
    if (nodes.hasMemberWithoutProfile()) {
      publishResources();
    }
    settings.publishTo(this::publish);
  }

  /**
   * Starts to grant leases to thin clients, which get their facts from this worker. It waits until
   * the registry, which another actor fills, lists the worker.
   */
  void startLeases(NodeInfo worker) {
    leases.ifPresent(service -> {
      var attached = new AtomicBoolean();
      listing =
          nodes.onChange(_ -> {
            if (nodes.isMember(worker.incarnation()) && !attached.getAndSet(true)) {
              service.attach(worker, this::publish, () -> MemberObserver.leader(cluster));
            }
          });
    });
  }

  private synchronized void setResourcesPending(boolean pending) {
    resourcesPending = pending;
  }

  private synchronized void publishResources() {
    if (resourcesPending) {
      resourcesPending = false;
      publish(self);
    }
  }

  void publish(Fact fact) {
    clusterFacts.tell(new ClusterFacts.Publish(fact));
  }

  /** Publishes that this node drains, unless it is a client, to which nobody sends tasks. */
  void publishDraining() {
    setResourcesPending(false);
    if (self.processors() > 0) {
      publish(self.thatDrains());
    }
  }

  void close() {
    listing.close();
    leases.ifPresent(LeaseService::detach);
    registration.close();
    settings.stopPublishing();
  }
}
