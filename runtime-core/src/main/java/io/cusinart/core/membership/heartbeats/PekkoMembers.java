package io.cusinart.core.membership.heartbeats;

import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.monitoring.MonitoringRing;
import io.cusinart.core.membership.monitoring.RingMember;
import io.cusinart.core.membership.monitoring.SwimDetector;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterHeartbeatReceiver;
import org.apache.pekko.cluster.ClusterHeartbeatSender;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.Reachability;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The failure detector's access to Pekko's membership: it reads the members and their reports,
 * sends heartbeats, and publishes this node's reports. The heartbeats are Pekko's own messages, so
 * members with any failure detector answer them. They and the reachability table are not part of
 * Pekko's public API. Not thread-safe.
 */
final class PekkoMembers {
  private final Cluster cluster;
  private final long self;
  private final Map<Long, Member> members = new HashMap<>();

  /** Pekko's immutable set from which the other fields were derived. */
  private @Nullable Object source;

  private MonitoringRing ring;
  private boolean fullMesh;
  private Set<Address> published = Set.of();

  PekkoMembers(Cluster cluster) {
    this.cluster = cluster;
    this.self = cluster.selfUniqueAddress().longUid();
    this.ring = new MonitoringRing(self, List.of());
  }

  /** Reads the current membership. */
  @SuppressWarnings("ReferenceEquality") // Comparing the elements would cost as much as reading.
  SwimDetector.View view(Set<Long> suspected) {
    if (cluster.state().members() != source) {
      readMembers();
    }
    return new SwimDetector.View(ring, reportedByOtherWorkers(), suspected, fullMesh);
  }

  private void readMembers() {
    var state = cluster.state();
    source = state.members();
    members.clear();
    state.getMembers().forEach(each -> members.put(each.uniqueAddress().longUid(), each));
    ring = new MonitoringRing(self, members.values().stream().map(PekkoMembers::peerOf).toList());
    List<Member> workers = members.values().stream().filter(PekkoMembers::isLiveWorker).toList();
    // Without workers, only the clients can report each other.
    fullMesh =
        workers.isEmpty() || workers.stream().anyMatch(each -> !each.hasRole(HeartbeatConfig.ROLE));
  }

  private static RingMember peerOf(Member member) {
    RingMember.Phase phase =
        switch (member.status().toString()) {
          case "Joining", "WeaklyUp" -> RingMember.Phase.JOINING;
          case "Down", "Exiting", "Removed" -> RingMember.Phase.ENDED;
          default -> RingMember.Phase.UP;
        };
    return new RingMember(
        member.uniqueAddress().longUid(), member.hasRole(MemberRoles.WORKER), phase);
  }

  private static boolean isLiveWorker(Member member) {
    return member.hasRole(MemberRoles.WORKER) && peerOf(member).phase() != RingMember.Phase.ENDED;
  }

  private Map<Long, Integer> reportedByOtherWorkers() {
    Reachability reachability = cluster.readView().reachability();
    if (reachability.isAllReachable()) {
      return Map.of();
    }
    var reported = new HashMap<Long, Integer>();
    for (Reachability.Record each : CollectionConverters.asJava(reachability.records())) {
      long observer = each.observer().longUid();
      if (observer != self
          && find(observer).filter(PekkoMembers::isLiveWorker).isPresent()
          && !reachability.isReachable(each.observer(), each.subject())) {
        reported.merge(each.subject().longUid(), 1, Integer::sum);
      }
    }
    return Collections.unmodifiableMap(reported);
  }

  /** Returns a member of the last view. */
  Optional<Member> find(long incarnation) {
    return Optional.ofNullable(members.get(incarnation));
  }

  /** Sends a heartbeat, which is answered with {@link ClusterHeartbeatSender.HeartbeatRsp}. */
  void ping(long incarnation, ActorRef replyTo) {
    find(incarnation)
        .ifPresent(member ->
            cluster
                .system()
                .actorSelection(ClusterHeartbeatReceiver.path(member.address()))
                .tell(new ClusterHeartbeatSender.Heartbeat(cluster.selfAddress(), 0, 0), replyTo));
  }

  /** Makes exactly these members unreachable from this node, in the gossip of the membership. */
  void publish(Set<Long> unreachable) {
    Set<Address> next =
        unreachable.stream()
            .flatMap(each -> find(each).stream())
            .map(Member::address)
            .collect(Collectors.toUnmodifiableSet());
    // Repeated each time, because Pekko drops the detector of an address when a member joins there.
    next.forEach(cluster.failureDetector()::heartbeat);
    if (!next.equals(published)) {
      published.stream()
          .filter(each -> !next.contains(each))
          .forEach(cluster.failureDetector()::remove);
      published = next;
      cluster
          .clusterCore()
          .tell(InternalClusterAction.ReapUnreachableTick$.MODULE$, ActorRef.noSender());
    }
  }
}
