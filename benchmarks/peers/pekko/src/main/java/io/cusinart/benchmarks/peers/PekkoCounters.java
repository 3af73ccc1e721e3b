package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.AckLevel;
import io.cusinart.benchmarks.harness.CounterMember;
import io.cusinart.benchmarks.harness.CounterPeer;
import io.cusinart.benchmarks.harness.MemberAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.PNCounter;
import org.apache.pekko.cluster.ddata.PNCounterKey;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.pattern.Patterns;

/** Counters of Pekko Distributed Data, used without this project. */
public final class PekkoCounters implements CounterPeer {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Override
  public String version() {
    return new PekkoPeer().version();
  }

  @Override
  public List<String> settings() {
    return List.of(
        "Patterns.ask of the replicator to update a PNCounter, by WriteLocal and by"
            + " WriteMajority(5 s)",
        "distributed-data.gossip-interval 1 s, as ours has it: deltas are sent every 200 ms; Artery and"
            + " membership as for tasks");
  }

  @Override
  public CounterMember join(MemberAddress address) {
    System.setProperty("pekko.cluster.distributed-data.gossip-interval", "1s");
    var system = Adapter.toClassic(PekkoPeer.start(Behaviors.empty(), address));
    DistributedData data = DistributedData.get(system);
    return new Member(Cluster.get(system), data.replicator(), data.selfUniqueAddress());
  }

  private record Member(Cluster cluster, ActorRef replicator, SelfUniqueAddress self)
      implements CounterMember {

    @Override
    public int members() {
      return (int)
          StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
              .filter(member -> member.status().equals(MemberStatus.up()))
              .count();
    }

    private static Key<PNCounter> key(AckLevel level) {
      return PNCounterKey.create(level.name());
    }

    private Object ask(Object question) throws Exception {
      return Patterns.ask(replicator, question, TIMEOUT.plusSeconds(1)).toCompletableFuture().get();
    }

    @Override
    public void increment(AckLevel level) throws Exception {
      Replicator.WriteConsistency consistency =
          switch (level) {
            case HERE -> Replicator.writeLocal();
            case MAJORITY -> new Replicator.WriteMajority(TIMEOUT);
          };
      Object answer =
          ask(
              new Replicator.Update<>(
                  key(level),
                  PNCounter.create(),
                  consistency,
                  counter -> counter.increment(self, 1)));
      if (!(answer instanceof Replicator.UpdateSuccess<?>)) {
        throw new IllegalStateException(answer.toString());
      }
    }

    @Override
    public long value(AckLevel level) throws Exception {
      return ask(new Replicator.Get<>(key(level), Replicator.readLocal()))
              instanceof Replicator.GetSuccess<?> found
          ? ((PNCounter) found.dataValue()).getValue().longValueExact()
          : 0;
    }
  }
}
