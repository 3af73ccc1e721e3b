package io.cusinart.testkit.junit;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeState;
import io.cusinart.core.Cusinart;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.network.ProcessNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of workers in their own JVMs, named worker-1, worker-2 and so on, and a node named
 * client in the JVM of the test, with methods that inject faults; see {@link
 * ClusterExtension#processes}.
 *
 * <p>The faults are as real as one machine permits. Processes are killed and paused by signals.
 * Network faults happen in relays that carry all connections between the nodes. A relay can only
 * hold back bytes, so connections stay open, and new ones are accepted. It therefore cannot lose,
 * duplicate or reorder packets, make a connection attempt time out, or simulate a machine that
 * fails together with its network.
 *
 * <p>A cluster continues with a majority of its workers. Of two workers, neither continues without
 * the other, so tests with faults need three or more.
 *
 * <p>Other nodes, and other clusters of processes, may run in the same JVM.
 */
public final class ProcessClusterExtension extends ClusterExtension {

  /** Name of the node in the JVM of the test, for {@link #cut} and {@link #slow}. */
  public static final String CLIENT = "client";

  private static final int MOST = 16;

  private final int count;
  private final Map<String, String> overrides;
  private final List<String> jvmArgs;
  private final boolean withData;
  private final boolean thinClient;
  private volatile @Nullable Running running;

  private record Running(WorkerProcesses processes, Cusinart client) {}

  ProcessClusterExtension(
      int count,
      Map<String, String> overrides,
      List<String> jvmArgs,
      boolean withData,
      boolean thinClient) {
    if (count < 1 || count > MOST) {
      throw new IllegalArgumentException(
          "the number of workers must be 1 to %d but is %d".formatted(MOST, count));
    }
    this.count = count;
    this.overrides = Map.copyOf(overrides);
    this.jvmArgs = List.copyOf(jvmArgs);
    this.withData = withData;
    this.thinClient = thinClient;
  }

  /** Returns a cluster whose nodes have this setting, such as {@code cusinart.health.failures}. */
  public ProcessClusterExtension withSetting(String key, String value) {
    var more = new HashMap<>(overrides);
    more.put(key, value);
    return new ProcessClusterExtension(count, more, jvmArgs, withData, thinClient);
  }

  /**
   * Returns a cluster with these arguments for the workers' JVMs, such as {@code -Xmx1g}; the
   * default heap is 256 MiB.
   */
  public ProcessClusterExtension withJvmArgs(String... args) {
    var more = new ArrayList<>(jvmArgs);
    more.addAll(List.of(args));
    return new ProcessClusterExtension(count, overrides, more, withData, thinClient);
  }

  /**
   * Returns a cluster in which each worker process creates a consumer of this class and passes its
   * node to it, as soon as the node is a member and before a test runs. This starts services that a
   * program runs on its nodes besides computations, such as replicated state.
   *
   * @param beside a public class with a public constructor without parameters
   */
  public ProcessClusterExtension withBeside(Class<? extends Consumer<Cusinart>> beside) {
    return withJvmArgs("-D%s=%s".formatted(ClusterWorkerMain.BESIDE, beside.getName()));
  }

  /**
   * Returns a cluster whose workers have data directories. These survive crashes of the workers and
   * are deleted with the cluster.
   */
  public ProcessClusterExtension withData() {
    return new ProcessClusterExtension(count, overrides, jvmArgs, true, thinClient);
  }

  /**
   * Returns a cluster whose client is thin, like that of {@link Cusinart#connect()}, instead of a
   * member. Its node's name has a random suffix, but faults still refer to it as {@link #CLIENT}.
   * If it is cut from one worker, it reaches that worker through another one.
   */
  public ProcessClusterExtension withThinClient() {
    return new ProcessClusterExtension(count, overrides, jvmArgs, withData, true);
  }

  /** Returns the names of the workers, including those that have crashed. */
  public List<String> workers() {
    return running().processes().workers();
  }

  /** Returns the last lines that a worker has printed since its start, including its log. */
  public List<String> printed(String worker) {
    return running().processes().process(worker).lines();
  }

  /**
   * Kills a worker with SIGKILL. Other nodes find its connections reset and its ports closed, as
   * after a crash of the process on a machine that continues to run. For the failure of a whole
   * machine, which resets no connections, use {@link #isolate}. Blocks until the process has ended.
   */
  public void crash(String worker) {
    fault("crash " + worker, worker);
    running().processes().kill(worker);
  }

  /**
   * Restarts a worker that has crashed or ended, with its name and ports, as a new incarnation.
   * Blocks until it is a member.
   */
  public void restart(String worker) {
    note("restart " + worker);
    running().processes().restart(worker);
  }

  /**
   * Restarts all workers after the last one has crashed or ended; they form a new cluster. Blocks
   * until all see each other.
   */
  public void restartAll() {
    note("restart all");
    running().processes().restartAll();
    awaitMembers(count);
  }

  /**
   * Pauses a worker with SIGSTOP until {@link #resume}. The process does nothing, while its
   * connections stay open and its machine acknowledges received data. This corresponds to a very
   * long pause of the JVM or a machine without free processors, not to a network failure.
   */
  public void pause(String worker) {
    fault("pause " + worker, worker);
    running().processes().pause(worker);
  }

  /** Resumes a paused worker, which continues where it stopped. */
  public void resume(String worker) {
    note("resume " + worker);
    running().processes().resume(worker);
  }

  /**
   * Cuts the connection between two nodes in both directions, without notifying either. Data that
   * is sent in the meantime arrives after {@link #heal}. If the cut between two workers lasts, the
   * cluster removes the one that joined later.
   *
   * @param a a worker, or {@link #CLIENT}
   */
  public void cut(String a, String b) {
    fault("cut %s from %s".formatted(a, b), a, b);
    network(a, b).cut(a, b);
  }

  /** Like {@link #cut}, for the data from one node to another only. */
  public void cutOneWay(String from, String to) {
    fault("cut the way from %s to %s".formatted(from, to), from, to);
    network(from, to).cutOneWay(from, to);
  }

  /**
   * Resets the connections that others have opened to a node, as a restarted firewall does. Data on
   * its way is lost, and the nodes connect again.
   */
  public void reset(String node) {
    fault("reset the connections to " + node, node);
    running().processes().network().reset(node);
  }

  /** Cuts a node from all others at once, like a pulled network cable. */
  public void isolate(String node) {
    fault("isolate " + node, node);
    WorkerProcesses processes = running().processes();
    processes.othersThan(node).forEach(each -> processes.network().cut(node, each));
  }

  /**
   * Delays all data between two nodes in both directions. Data is forwarded in pieces of at most 64
   * KiB, each of which is delayed separately, so the bandwidth is limited as well.
   *
   * @param oneWay the delay in each direction, at least zero
   */
  public void slow(String a, String b, Duration oneWay) {
    if (oneWay.isNegative()) {
      throw new IllegalArgumentException("a delay must not be negative but is " + oneWay);
    }
    fault(String.format(Locale.ROOT, "slow %s and %s by %d ms", a, b, oneWay.toMillis()), a, b);
    network(a, b).slow(a, b, oneWay);
  }

  /**
   * Removes all cuts and delays. Nodes that were removed from the cluster meanwhile rejoin on their
   * own.
   */
  public void heal() {
    note("heal");
    running().processes().network().heal();
  }

  private ProcessNetwork network(String a, String b) {
    WorkerProcesses processes = running().processes();
    processes.portsOf(a);
    processes.portsOf(b);
    return processes.network();
  }

  private void fault(String description, String... nodes) {
    for (String each : nodes) {
      running().processes().portsOf(each);
      rememberIncarnation(each);
    }
    note(description);
  }

  private Running running() {
    Running now = running;
    if (now == null) {
      throw new IllegalStateException("the cluster is not running; use it only within a test");
    }
    return now;
  }

  @Override
  void start(ClusterTrace newTrace) {
    var processes =
        new WorkerProcesses(count, CLIENT, workerArgs(), createDataDirectory(), newTrace);
    try {
      processes.startAll();
      running = new Running(processes, startClient(processes));
      awaitMembers(count);
    } catch (RuntimeException | Error failed) {
      processes.close();
      stop();
      throw failed;
    }
  }

  private Optional<Path> createDataDirectory() {
    try {
      return withData ? Optional.of(Files.createTempDirectory("cusinart-")) : Optional.empty();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private List<String> workerArgs() {
    var args = new ArrayList<String>();
    overrides.forEach((key, value) -> args.add("-D%s=%s".formatted(key, value)));
    args.addAll(jvmArgs);
    return args;
  }

  private Cusinart startClient(WorkerProcesses processes) {
    WorkerProcesses.NodePorts ports = processes.portsOf(CLIENT);
    NodeSettings client =
        settings()
            .withName(CLIENT)
            .withSeeds(processes.workers().stream().map(processes::address).toList())
            .asClient();
    if (thinClient) {
      return Cusinart.connect(client.withPort(0));
    }
    var kernel = client.kernel();
    return Cusinart.start(
        client
            .withPort(ports.node())
            .withKernel(
                kernel.withTransport(
                    kernel
                        .transport()
                        .withActorPort(ports.actors())
                        .withAdvertisedActorPort(ports.actorsRelay())
                        .withAdvertisedPort(ports.nodeRelay()))));
  }

  @Override
  void stop() {
    Running now = running;
    running = null;
    if (now != null) {
      try (WorkerProcesses processes = now.processes()) {
        processes.network().heal();
        now.client().close();
      }
    }
  }

  @Override
  ExecutionEngine runningEngine() {
    return running().client().engine();
  }

  @Override
  boolean isMember() {
    Cusinart client = running().client();
    long self = client.self().incarnation();
    return client.nodes().nodes().stream()
        .anyMatch(each -> each.incarnation() == self && each.state() == NodeState.UP);
  }

  @Override
  Map<String, NodeDirectory> views() {
    Cusinart client = running().client();
    return Map.of(client.self().id().value(), client.nodes());
  }

  @Override
  Map<String, String> addresses() {
    var addresses = new TreeMap<>(running().processes().addresses());
    if (thinClient) {
      addresses.remove(CLIENT);
    }
    return addresses;
  }

  @Override
  NodeSettings settings() {
    return NodeSettings.from(ConfigFactory.parseMap(overrides).withFallback(ConfigFactory.load()));
  }
}
