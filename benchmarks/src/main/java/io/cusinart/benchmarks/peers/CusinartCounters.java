package io.cusinart.benchmarks.peers;

import io.cusinart.api.NodeState;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.PNCounter;
import io.cusinart.benchmarks.harness.AckLevel;
import io.cusinart.benchmarks.harness.CounterMember;
import io.cusinart.benchmarks.harness.CounterPeer;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.core.Cusinart;
import io.cusinart.state.ReplicatedState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** The replicated counters of this project. */
public final class CusinartCounters implements CounterPeer {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Override
  public String version() {
    return new CusinartPeer().version();
  }

  @Override
  public List<String> settings() {
    return List.of(
        "StateManager.pnCounter(name).increment(), at Consistency.local() and"
            + " Consistency.majority(5 s)",
        "here: at Consistency.local(), a write outside a task is acknowledged when a second member has it",
        "puts: StateManager.orMap(name).blocking().put(key, value), at Consistency.local()",
        "cusinart.cluster.size = 3; in memory, as all others are; other settings are defaults");
  }

  @Override
  public CounterMember join(MemberAddress address) {
    var size = Map.of("cusinart.cluster.size", Integer.toString(address.members()));
    var node = Cusinart.start(CusinartPeer.settings(address, size).withPort(address.port()));
    var state = ReplicatedState.start(node);
    return new Member(
        node,
        state.learned(),
        state.pnCounter("here"),
        state.pnCounter("majority").at(Consistency.majority(TIMEOUT)),
        state.<String, String>orMap("map").blocking());
  }

  @Override
  public Client connect(MemberAddress address) {
    var state =
        ReplicatedState.start(
            Cusinart.connect(CusinartPeer.settings(address, Map.of()).withPort(0)));
    var map = state.<String, String>orMap("map").blocking();
    return new Client(
        state.pnCounter("client").blocking()::increment,
        map::put,
        key -> map.get(key).orElseThrow());
  }

  private record Member(
      Cusinart node,
      CompletionStage<Void> learned,
      PNCounter here,
      PNCounter majority,
      ORMap.Blocking<String, String> map)
      implements CounterMember {

    @Override
    public int members() {
      return learned.toCompletableFuture().isDone()
          ? (int)
              node.nodes().available().stream().filter(each -> each.state() == NodeState.UP).count()
          : 0;
    }

    private PNCounter counter(AckLevel level) {
      return switch (level) {
        case HERE -> here;
        case MAJORITY -> majority;
      };
    }

    @Override
    public void increment(AckLevel level) throws Exception {
      var _ = counter(level).increment().toCompletableFuture().get();
    }

    @Override
    public Optional<BiConsumer<String, String>> mapPut() {
      return Optional.of(map::put);
    }

    @Override
    public long value(AckLevel level) throws Exception {
      return counter(level).at(Consistency.local()).get().toCompletableFuture().get();
    }
  }
}
