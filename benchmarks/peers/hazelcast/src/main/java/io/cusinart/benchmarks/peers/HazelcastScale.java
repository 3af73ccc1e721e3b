package io.cusinart.benchmarks.peers;

import com.hazelcast.cluster.InitialMembershipEvent;
import com.hazelcast.cluster.InitialMembershipListener;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.MemberView;
import io.cusinart.benchmarks.harness.ScalePeer;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A member of a Hazelcast cluster that holds no data. */
public final class HazelcastScale implements ScalePeer {

  @Override
  public String description() {
    return "version "
        + new HazelcastPeer().version()
        + " without data; TCP/IP join with hazelcast.wait.seconds.before.join=0; phone home and"
        + " metrics collection off; default failure detection";
  }

  @Override
  public void join(MemberAddress address, Consumer<MemberView> listener) {
    Config config = HazelcastPeer.config(address);
    config.setProperty("hazelcast.shutdownhook.policy", "GRACEFUL");
    String seed = address.addresses().getFirst();
    var join = config.getNetworkConfig().getJoin().getTcpIpConfig().setMembers(List.of(seed));
    if (address.index() > 1) {
      // A member that starts faster than the seed would otherwise found a cluster of its own.
      join.setRequiredMember(seed);
    }
    var _ =
        Hazelcast.newHazelcastInstance(config)
            .getCluster()
            .addMembershipListener(new ViewListener(listener));
  }

  private record ViewListener(Consumer<MemberView> listener) implements InitialMembershipListener {

    @Override
    public void init(InitialMembershipEvent event) {
      reportView(event.getMembers());
    }

    @Override
    public void memberAdded(MembershipEvent event) {
      reportView(event.getMembers());
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
      reportView(event.getMembers());
    }

    private void reportView(Set<Member> members) {
      Set<Integer> ports =
          members.stream().map(each -> each.getAddress().getPort()).collect(Collectors.toSet());
      listener.accept(new MemberView(ports, ports));
    }
  }
}
