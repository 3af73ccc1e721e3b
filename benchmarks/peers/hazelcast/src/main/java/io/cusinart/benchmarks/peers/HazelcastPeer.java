package io.cusinart.benchmarks.peers;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.config.ExecutorConfig;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.ExecutionCallback;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IExecutorService;
import com.hazelcast.instance.BuildInfoProvider;
import com.hazelcast.map.IMap;
import io.cusinart.benchmarks.harness.BulkLoop;
import io.cusinart.benchmarks.harness.CompletionCallback;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.Peer;
import io.cusinart.benchmarks.harness.PeerDriver;
import io.cusinart.benchmarks.harness.SequenceChecker;
import io.cusinart.benchmarks.harness.TaskKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Task execution with Hazelcast OSS: its executor service, and entry processors for bulk
 * submission.
 */
public final class HazelcastPeer implements Peer {

  /** The name of the map that holds the counters. */
  static final String COUNTERS = "counters";

  static final int REPLICATION_MILLIS = 200;

  private static final String NAME = "work";
  private static final BulkLoop CHUNKS = new BulkLoop(10_000, 4);

  /** Referenced here, because the level of a logger is lost when it is garbage-collected. */
  private static final Logger LOGGER = Logger.getLogger("com.hazelcast");

  @Override
  public String version() {
    return BuildInfoProvider.getBuildInfo().getVersion();
  }

  @Override
  public List<String> settings() {
    return List.of(
        "the driver is a lite member, which owns no partition and so runs no task",
        "IExecutorService.submit(Callable, ExecutionCallback): a random partition's owner runs it;"
            + " what a dead member had is sent again by Hazelcast",
        String.format(
                Locale.ROOT,
                "executor pool of %d threads a member, its statistics off; tasks are",
                MemberAddress.bodyThreads())
            + " IdentifiedDataSerializable",
        "bulk: IMap.submitToKeys of 10,000 keys, 4 such calls in flight, a read-only EntryProcessor, no"
            + " backups, format OBJECT (IExecutorService has no form for many inputs; Jet is left"
            + " out, as its inputs do not come from the caller nor its results go there one by one)",
        "TCP/IP join on the loopback, multicast off; hazelcast.wait.seconds.before.join=0; phone"
            + " home, metrics collection off; default failure detection");
  }

  @Override
  public void member(MemberAddress address) {
    var _ = start(address);
  }

  @Override
  public PeerDriver drive(MemberAddress address) {
    return new Driver(start(address));
  }

  static HazelcastInstance start(MemberAddress address) {
    Config config = config(address);
    if (address.driver()) {
      // A driver that starts first would otherwise found a cluster that the members never contact.
      config
          .getNetworkConfig()
          .getJoin()
          .getTcpIpConfig()
          .setRequiredMember(address.addresses().getFirst());
    }
    return Hazelcast.newHazelcastInstance(config);
  }

  static Config config(MemberAddress address) {
    LOGGER.setLevel(Level.WARNING);
    var config = new Config();
    config.setClusterName("peers").setInstanceName(address.name()).setLiteMember(address.driver());
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.wait.seconds.before.join", "0");
    config.setProperty("hazelcast.socket.bind.any", "false");
    config.getMetricsConfig().setEnabled(false);
    var network = config.getNetworkConfig();
    network.setPort(address.port()).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface(MemberAddress.HOST);
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getMulticastConfig().setEnabled(false);
    network.getJoin().getTcpIpConfig().setEnabled(true).setMembers(address.addresses());
    config.addExecutorConfig(
        new ExecutorConfig(NAME)
            .setPoolSize(MemberAddress.bodyThreads())
            .setStatisticsEnabled(false));
    config.addMapConfig(
        new MapConfig(NAME)
            .setBackupCount(0)
            .setInMemoryFormat(InMemoryFormat.OBJECT)
            .setStatisticsEnabled(false));
    config.addMapConfig(new MapConfig(COUNTERS).setBackupCount(1).setStatisticsEnabled(false));
    config
        .getCRDTReplicationConfig()
        .setReplicationPeriodMillis(REPLICATION_MILLIS)
        .setMaxConcurrentReplicationTargets(Math.max(1, address.members() - 1));
    HazelcastTasks.register(config.getSerializationConfig());
    return config;
  }

  private record Driver(
      HazelcastInstance instance, IExecutorService executor, IMap<Integer, Integer> map)
      implements PeerDriver {

    Driver(HazelcastInstance instance) {
      this(instance, instance.getExecutorService(NAME), instance.getMap(NAME));
    }

    @Override
    public int members() {
      return (int)
          instance.getCluster().getMembers().stream().filter(member -> !lite(member)).count();
    }

    private static boolean lite(Member member) {
      return member.isLiteMember();
    }

    @Override
    public void submit(TaskKind body, int number, CompletionCallback<Long> callback) {
      executor.submit(new HazelcastTasks.BodyTask(body, number), new Callback<>(callback));
    }

    @Override
    public long call(int number) throws Exception {
      return executor.submit(new HazelcastTasks.BodyTask(TaskKind.NO_OP, number)).get();
    }

    @Override
    public List<Long> spinAll(int micros, int count) throws Exception {
      var task = new HazelcastTasks.BodyTask(TaskKind.SPIN, micros);
      var results = new ArrayList<Long>(count);
      for (Future<Long> each : executor.invokeAll(Collections.nCopies(count, task))) {
        results.add(each.get());
      }
      return results;
    }

    @Override
    public void echo(byte[] bytes, CompletionCallback<byte[]> callback) {
      executor.submit(new HazelcastTasks.EchoTask(bytes), new Callback<>(callback));
    }

    @Override
    public void bulk(SequenceChecker numbers) throws Exception {
      CHUNKS.run(
          numbers,
          chunk ->
              map.submitToKeys(new HashSet<>(chunk), new HazelcastTasks.NumberProcessor())
                  .thenApply(Map::values));
    }
  }

  private record Callback<T>(CompletionCallback<T> callback) implements ExecutionCallback<T> {

    @Override
    public void onResponse(T value) {
      callback.done(value);
    }

    @Override
    public void onFailure(Throwable cause) {
      callback.failed(cause);
    }
  }
}
