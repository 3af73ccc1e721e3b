package io.cusinart.core.joining;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.MemberObserver;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.operator.OperatorService;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.DataDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster for each incarnation of a node, among its seeds and the members that it
 * remembers. Thread-safe, but only one incarnation may join at a time.
 */
public final class ClusterDiscovery implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterDiscovery.class);

  private final NodeSettings settings;
  private final HostPort address;
  private final SeedLookup seeds;
  private final AnnouncedNodes announced = new AnnouncedNodes();
  private final NodeManager nodes;
  private final Optional<DataDirectory> data;
  private final NodeClient client;
  private final Runnable leave;
  private final AtomicReference<NodeDirectory.Listening> memberListener =
      new AtomicReference<>(() -> {});
  private final ClusterReunion reunion;
  private volatile List<HostPort> otherMembers;
  private volatile boolean rejoining;
  private volatile Optional<HostPort> invitation = Optional.empty();
  private volatile Supplier<Optional<Introduction>> ownIntroduction = Optional::empty;
  private volatile JoinDecision.JoinIntent intent = JoinDecision.JoinIntent.NONE;

  /**
   * Creates the discovery for the node at this address.
   *
   * @param leave makes the node leave its cluster and join again; must not block
   */
  public ClusterDiscovery(
      NodeSettings settings,
      HostPort address,
      NodeManager nodes,
      Optional<DataDirectory> data,
      NodeClient client,
      Runnable leave) {
    this.settings = settings;
    this.address = address;
    this.seeds = new SeedLookup(settings.seeds(), address);
    this.nodes = nodes;
    this.data = data;
    this.client = client;
    this.leave = leave;
    this.otherMembers =
        data.map(directory -> directory.members().memory().others()).orElse(List.of());
    this.reunion =
        ClusterReunion.start(
            new ClusterReunion.LocalNode(
                () -> ownIntroduction.get(),
                nodes::nodes,
                this::known,
                seeds,
                address,
                this::joinOther),
            client);
  }

  private List<HostPort> known() {
    return Stream.concat(seeds.latest().addresses().stream(), otherMembers.stream()).toList();
  }

  /**
   * Leaves the cluster as if the other nodes had removed this one, and joins the cluster of the
   * given member.
   */
  private synchronized void joinOther(HostPort member) {
    if (!settings.kernel().cluster().comeBack() || isInvited()) {
      return;
    }
    LOG.info(
        "Node [{}] leaves its cluster and joins the one of the node at [{}]",
        settings.name(),
        member);
    invitation = Optional.of(member);
    leave.run();
  }

  /**
   * Starts to join a cluster, or forms one. Blocks until that is decided.
   *
   * @param onWait receives the reason whenever the node has to wait
   */
  public void join(Cluster cluster, Duration timeout, Consumer<String> onWait) {
    intent = JoinDecision.JoinIntent.NONE;
    var candidate =
        new ClusterJoiner.Candidate(
            introduction(cluster),
            address,
            seeds,
            announced,
            Stream.concat(invitation.stream(), otherMembers.stream()).distinct().toList(),
            settings.kernel().cluster().formAfter(),
            rejoining);
    new ClusterJoiner(candidate, client, cluster, onWait, seen -> intent = seen)
        .startJoining(timeout, invitation);
  }

  /** Returns whether the node has accepted an invitation and has not joined that cluster yet. */
  public boolean isInvited() {
    return invitation.isPresent();
  }

  /** Records that an incarnation has started, so that it can be introduced to other nodes. */
  public void onStarted(Cluster cluster) {
    ownIntroduction = () -> Optional.of(introduction(cluster));
  }

  /** Records that the node is a member, and stores the other members' addresses from now on. */
  public void onJoined() {
    invitation = Optional.empty();
    announced.clear();
    reunion.resetAge();
    var members = new RejoinSeeds(address, otherMembers, System.nanoTime());
    memberListener.set(nodes.onChange(seen -> storeMembers(members, seen)));
  }

  private void storeMembers(RejoinSeeds members, List<NodeInfo> seen) {
    if (nodes.isCurrent()) {
      reunion.onMembers(seen);
      otherMembers = members.update(seen, System.nanoTime());
      data.ifPresent(directory -> directory.members().others(otherMembers));
    }
  }

  /** Records that the node is no longer a member and is about to rejoin. */
  public void onRemoved() {
    memberListener.get().close();
    rejoining = true;
    ownIntroduction = Optional::empty;
  }

  /** Returns a handler that answers invitations of other clusters and passes the rest on. */
  public OperatorService.RequestHandler withInvitations(OperatorService.RequestHandler next) {
    return request -> {
      if (!(request instanceof OperatorRequest.Invite invite)) {
        return next.handle(request);
      }
      Optional<Introduction> searching = ownIntroduction.get().filter(self -> !self.member());
      Optional<HostPort> sender = HostPort.parse(invite.address());
      if (invite.workers() == 0 && searching.isPresent() && sender.isPresent()) {
        announced.add(sender.get());
        return CompletableFuture.completedStage(searching.get());
      }
      return settings.kernel().cluster().comeBack()
          ? reunion.answerInvite(invite)
          : next.handle(request);
    };
  }

  /** Returns the reply of this node to others that look for a cluster. */
  public Introduction introduction(Cluster cluster) {
    NodeInfo self = MemberObserver.describe(cluster.selfMember());
    Address actors = cluster.selfMember().address();
    return new Introduction(
        settings.cluster(),
        settings.name().value(),
        self.incarnation(),
        actors.getHost().orElse("?") + ":" + actors.getPort().orElse(0),
        self.state() == NodeState.UP,
        (mayFormCluster() || intent.standsIn()) && !intent.blocked(),
        intent.awaits(),
        intent.joins());
  }

  /**
   * Tests if this node may form a cluster. Any worker that rejoins may, because the first seed may
   * have crashed.
   */
  private boolean mayFormCluster() {
    return (rejoining && settings.worker())
        || settings.seeds().isEmpty()
        || HostPort.of(settings.seeds().getFirst()).equals(address);
  }

  @Override
  public void close() {
    reunion.close();
  }
}
