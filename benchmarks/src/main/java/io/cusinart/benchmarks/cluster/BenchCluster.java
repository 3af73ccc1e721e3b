package io.cusinart.benchmarks.cluster;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster of worker processes w1, w2, … with a client in this JVM. Not thread-safe. */
public final class BenchCluster implements AutoCloseable {

  private static final String CLIENT = "bench-client";
  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

  private final ProcessGroup group = ProcessGroup.open();
  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, JavaProcess> processes = new TreeMap<>();
  private final List<String> jvmArgs;
  private final Map<String, String> config;
  private final @Nullable TemporaryCertificates certificates;
  private @Nullable Cusinart client;

  private BenchCluster(
      List<String> jvmArgs,
      Map<String, String> config,
      @Nullable TemporaryCertificates certificates) {
    this.jvmArgs = jvmArgs;
    this.config = config;
    this.certificates = certificates;
  }

  /** Starts a cluster with default settings and new certificates. Blocks. */
  public static BenchCluster startWithTls(int workers, List<String> jvmArgs) {
    return start(
        ClusterConfig.defaults(), workers, jvmArgs, TemporaryCertificates.create(workers, CLIENT));
  }

  /** Starts a cluster whose nodes have this configuration, the client included. Blocks. */
  public static BenchCluster start(Map<String, String> config, int workers, List<String> jvmArgs) {
    return start(config, workers, jvmArgs, null);
  }

  private static BenchCluster start(
      Map<String, String> config,
      int workers,
      List<String> jvmArgs,
      @Nullable TemporaryCertificates certificates) {
    if (certificates != null) {
      config.putAll(certificates.config());
    }
    var cluster = new BenchCluster(jvmArgs, config, certificates);
    List<Integer> free = FreePorts.pick(workers);
    for (int i = 1; i <= workers; i++) {
      cluster.ports.put("w" + i, free.get(i - 1));
    }
    try {
      cluster.startAll();
      return cluster;
    } catch (RuntimeException failed) {
      cluster.close();
      throw failed;
    }
  }

  private void startAll() {
    launch("w1", List.of());
    awaitLine("w1");
    List<String> rest = names().stream().skip(1).toList();
    rest.forEach(name -> launch(name, List.of(address("w1"))));
    rest.forEach(this::awaitLine);
    client =
        Cusinart.start(
            ClusterConfig.settings(config).withName(CLIENT).asClient().withSeeds(addresses()));
    awaitNodes(
        String.format(Locale.ROOT, "%d workers to be up", ports.size()),
        nodes -> up(nodes) == ports.size());
  }

  private static long up(List<NodeInfo> nodes) {
    return nodes.stream().filter(BenchCluster::isUp).count();
  }

  private static boolean isUp(NodeInfo node) {
    return node.worker() && node.state() == NodeState.UP;
  }

  /** Returns the names of all workers. */
  public List<String> names() {
    return List.copyOf(ports.keySet());
  }

  /** Returns the engine of the client. */
  public ExecutionEngine engine() {
    return client().engine();
  }

  /** Returns the client. */
  public Cusinart client() {
    if (client == null) {
      throw new IllegalStateException("the cluster has no client yet");
    }
    return client;
  }

  /** Returns the settings of further clients, which use the same certificate. */
  public NodeSettings clientSettings() {
    return ClusterConfig.settings(config).withName(CLIENT).withSeeds(addresses());
  }

  /** Returns the process ids of this JVM and of all live workers. */
  public List<Long> pids() {
    return Stream.concat(
            Stream.of(ProcessHandle.current().pid()),
            processes.values().stream().filter(JavaProcess::alive).map(JavaProcess::pid))
        .toList();
  }

  /** Returns the addresses of the workers, as seeds for other clients. */
  public List<String> addresses() {
    return names().stream().map(this::address).toList();
  }

  /** Returns the workers that are up, as the client sees them. */
  public List<NodeInfo> workers() {
    return client().nodes().available().stream().filter(BenchCluster::isUp).toList();
  }

  private void launch(String name, List<String> seeds) {
    processes.put(
        name, group.start(BenchWorkerMain.command(name, port(name), seeds, jvmArgs, config)));
  }

  private void awaitLine(String name) {
    String line = BenchWorkerMain.upLine(name);
    process(name).awaitLine(line::equals, line, START_TIMEOUT);
  }

  private void awaitNodes(String what, Predicate<List<NodeInfo>> wanted) {
    var seen = new CountDownLatch(1);
    try (var _ =
        client()
            .nodes()
            .onChange(nodes -> {
              if (wanted.test(nodes)) {
                seen.countDown();
              }
            })) {
      if (!seen.await(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new MeasurementFailure("waited %s for %s in vain".formatted(START_TIMEOUT, what));
      }
    } catch (InterruptedException _) {
      throw MeasurementFailure.interrupted(what);
    }
  }

  private String address(String name) {
    return "127.0.0.1:" + port(name);
  }

  private int port(String name) {
    return ports.getOrDefault(name, 0);
  }

  private JavaProcess process(String name) {
    JavaProcess process = processes.get(name);
    if (process == null) {
      throw new IllegalArgumentException("no worker " + name + " among " + names());
    }
    return process;
  }

  /** Stops the client and all workers. Blocks. */
  @Override
  public void close() {
    try (group) {
      if (client != null) {
        client.engine().close(Duration.ZERO);
        client.close();
      }
    } finally {
      if (certificates != null) {
        certificates.close();
      }
    }
  }
}
