package io.cusinart.sharding.entity;

import io.cusinart.api.NodeId;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.PartitionResolver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The adapter of an {@link AllocationPolicy} to Pekko's shard coordinator, the only actor that
 * calls it.
 */
final class TableAllocationStrategy extends AbstractShardAllocationStrategy {

  private final AllocationPolicy policy;
  private final Cluster cluster;

  TableAllocationStrategy(AllocationPolicy policy, Cluster cluster) {
    this.policy = policy;
    this.cluster = cluster;
  }

  /**
   * Leaves the request for a waiting shard unanswered: its region asks again, and a failure would
   * be logged as an error.
   */
  @Override
  public Future<ActorRef> allocateShard(
      ActorRef requester, String shard, Map<ActorRef, IndexedSeq<String>> current) {
    Map<Address, NodeId> staying = stayingMembers();
    return policy
        .allocate(
            Integer.parseInt(shard),
            shardsByNode(current, staying),
            Set.copyOf(staying.values()),
            System.nanoTime())
        .flatMap(node ->
            current.keySet().stream()
                .filter(region -> node.equals(staying.get(addressOf(region))))
                .findAny())
        .map(Future::successful)
        .orElseGet(() -> Promise.<ActorRef>apply().future());
  }

  @Override
  public Future<Set<String>> rebalance(
      Map<ActorRef, IndexedSeq<String>> current, Set<String> moving) {
    boolean allReachable = PartitionResolver.unreachable(cluster).isEmpty();
    return Future.successful(
        policy
            .rebalance(shardsByNode(current, stayingMembers()), allReachable, System.nanoTime())
            .stream()
            .map(String::valueOf)
            .filter(shard -> !moving.contains(shard))
            .collect(Collectors.toSet()));
  }

  private Map<Address, NodeId> stayingMembers() {
    Set<Member> unreachable = PartitionResolver.unreachable(cluster);
    var names = new HashMap<Address, NodeId>();
    for (Member each : cluster.state().getMembers()) {
      if (each.status().equals(MemberStatus.up()) && !unreachable.contains(each)) {
        names.put(each.address(), MemberRoles.name(each.getRoles(), "unnamed"));
      }
    }
    return names;
  }

  private Map<NodeId, List<Integer>> shardsByNode(
      Map<ActorRef, IndexedSeq<String>> regions, Map<Address, NodeId> names) {
    var byNode = new TreeMap<NodeId, List<Integer>>();
    regions.forEach((region, shards) -> {
      NodeId node = names.get(addressOf(region));
      if (node != null) {
        byNode.put(
            node, CollectionConverters.asJava(shards).stream().map(Integer::valueOf).toList());
      }
    });
    return byNode;
  }

  private Address addressOf(ActorRef region) {
    Address address = region.path().address();
    return address.hasLocalScope() ? cluster.selfAddress() : address;
  }
}
