package io.cusinart.benchmarks.peers;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.benchmarks.cluster.ClusterConfig;
import io.cusinart.benchmarks.harness.CompletionCallback;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.Peer;
import io.cusinart.benchmarks.harness.PeerDriver;
import io.cusinart.benchmarks.harness.SequenceChecker;
import io.cusinart.benchmarks.harness.TaskKind;
import io.cusinart.benchmarks.load.Burn;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The task engine of this project. */
public final class CusinartPeer implements Peer {

  @Override
  public String version() {
    return "of this commit";
  }

  @Override
  public List<String> settings() {
    return List.of(
        LaunchedPeer.isCurrentProcess()
            ? "members are "
                + LaunchedPeer.NODES
                + "; the driver is"
                + " `cusinart submit --local`, which starts when they are up and calls Cusinart.connect()"
            : "Cusinart.start under plain java, without an AOT cache; the driver is a member that runs no task",
        "ExecutionEngine.submit with Options.DEFAULT; what a dead node had is sent again by the"
            + " engine, three attempts in all",
        String.format(
            Locale.ROOT,
            "cpu lane of %d threads a member; costs of tasks are declared LIGHT",
            MemberAddress.bodyThreads()),
        "bulk: ExecutionEngine.map over an endless iterable, unlimited demand",
        "default settings, so frames of more than 16 KiB pass through LZ4; all members are seeds");
  }

  @Override
  public void member(MemberAddress address) {
    var _ = Cusinart.start(settings(address).withPort(address.port()));
  }

  @Override
  public PeerDriver drive(MemberAddress address) {
    return new Driver(
        LaunchedPeer.isCurrentProcess()
            ? Cusinart.connect()
            : Cusinart.start(settings(address).asClient()));
  }

  private static NodeSettings settings(MemberAddress address) {
    return settings(address, Map.of());
  }

  /** Returns the settings of a node, with additional configuration. */
  static NodeSettings settings(MemberAddress address, Map<String, String> more) {
    Map<String, String> config = ClusterConfig.defaults();
    config.putAll(more);
    return ClusterConfig.settings(config).withName(address.name()).withSeeds(address.addresses());
  }

  private record Driver(Cusinart client) implements PeerDriver {

    @Override
    public int members() {
      return (int)
          client.nodes().available().stream()
              .filter(node -> node.worker() && node.state() == NodeState.UP)
              .count();
    }

    @Override
    public void submit(TaskKind body, int number, CompletionCallback<Long> callback) {
      tell(
          switch (body) {
            case NO_OP -> client.engine().submit(new NoOp(), number, Options.DEFAULT);
            case BURN -> client.engine().submit(new Burn(), number, Options.DEFAULT);
            case SPIN -> client.engine().submit(new Spin(), number, Options.DEFAULT);
          },
          callback);
    }

    @Override
    public long call(int number) {
      return client.engine().submit(new NoOp(), number, Options.DEFAULT).join();
    }

    @Override
    public List<Long> spinAll(int micros, int count) {
      return client.engine().mapAll(new Spin(), Collections.nCopies(count, micros));
    }

    @Override
    public void echo(byte[] bytes, CompletionCallback<byte[]> callback) {
      tell(client.engine().submit(new Echo(), bytes, Options.DEFAULT), callback);
    }

    private static <T> void tell(TaskHandle<T> task, CompletionCallback<T> callback) {
      var _ = task.result().whenComplete(callback::ended);
    }

    @Override
    public void bulk(SequenceChecker numbers) throws InterruptedException {
      MappedNumbers.run(inputs -> client.engine().map(new NoOp(), inputs), numbers);
    }
  }

  record NoOp() implements DistributedComputation<Integer, Long> {

    @Override
    public Long execute(Integer number, TaskContext context) {
      return TaskKind.NO_OP.run(number);
    }

    @Override
    public ComputationCost estimateCost(Integer number) {
      return ComputationCost.LIGHT;
    }
  }

  record Spin() implements DistributedComputation<Integer, Long> {

    @Override
    public Long execute(Integer micros, TaskContext context) {
      return TaskKind.SPIN.run(micros);
    }

    @Override
    public ComputationCost estimateCost(Integer micros) {
      return ComputationCost.LIGHT;
    }
  }

  record Echo() implements DistributedComputation<byte[], byte[]> {

    @Override
    public byte[] execute(byte[] bytes, TaskContext context) {
      return bytes;
    }

    @Override
    public ComputationCost estimateCost(byte[] bytes) {
      return ComputationCost.LIGHT;
    }
  }
}
