package io.cusinart.benchmarks.peers;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.MemberView;
import io.cusinart.benchmarks.harness.ScalePeer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityEvent;
import org.apache.pekko.cluster.ClusterEvent.UnreachableMember;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sbr.SplitBrainResolverProvider;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;

/** A member of a Pekko cluster with default settings. */
public final class PekkoScale implements ScalePeer {

  @Override
  public String description() {
    return "version "
        + org.apache.pekko.Version.current()
        + ", a typed actor system; default settings, plus the cluster provider and the split brain"
        + " resolver";
  }

  @Override
  public void join(MemberAddress address, Consumer<MemberView> listener) {
    String seed = "pekko://peers@" + address.addresses().getFirst();
    Config config =
        ConfigFactory.parseMap(
            Map.of(
                "pekko.loglevel",
                "WARNING",
                "pekko.actor.provider",
                "cluster",
                "pekko.remote.artery.canonical.hostname",
                MemberAddress.HOST,
                "pekko.remote.artery.canonical.port",
                address.port(),
                "pekko.cluster.seed-nodes",
                List.of(seed),
                "pekko.cluster.downing-provider-class",
                SplitBrainResolverProvider.class.getName()));
    var _ =
        ActorSystem.create(reportViews(listener), "peers", ConfigFactory.load(config))
            .getWhenTerminated()
            .thenRun(() -> listener.accept(MemberView.EMPTY));
  }

  private static Behavior<ClusterDomainEvent> reportViews(Consumer<MemberView> listener) {
    return Behaviors.setup(context -> {
      var subscriptions = Cluster.get(context.getSystem()).subscriptions();
      subscriptions.tell(Subscribe.create(context.getSelf().narrow(), MemberEvent.class));
      subscriptions.tell(Subscribe.create(context.getSelf().narrow(), ReachabilityEvent.class));
      var state = new ClusterState();
      return Behaviors.receiveMessage(event -> {
        state.applyEvent(event);
        listener.accept(state.view());
        return Behaviors.same();
      });
    });
  }

  /** Built from the events, because {@code Cluster.state()} may lag behind them. */
  private static final class ClusterState {

    private final Set<Integer> members = new HashSet<>();
    private final Set<Integer> up = new HashSet<>();
    private final Set<Integer> unreachable = new HashSet<>();

    void applyEvent(ClusterDomainEvent event) {
      if (event instanceof MemberEvent change) {
        MemberStatus status = change.member().status();
        include(members, change.member(), !status.equals(MemberStatus.removed()));
        include(up, change.member(), status.equals(MemberStatus.up()));
      } else if (event instanceof ReachabilityEvent change) {
        include(unreachable, change.member(), change instanceof UnreachableMember);
      }
    }

    MemberView view() {
      var reachable = new HashSet<>(up);
      reachable.removeAll(unreachable);
      return new MemberView(members, reachable);
    }

    private static void include(Set<Integer> ports, Member member, boolean included) {
      int port = member.address().getPort().orElseThrow();
      if (included) {
        ports.add(port);
      } else {
        ports.remove(port);
      }
    }
  }
}
