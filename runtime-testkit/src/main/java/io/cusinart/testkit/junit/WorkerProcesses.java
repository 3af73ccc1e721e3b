package io.cusinart.testkit.junit;

import io.cusinart.core.settings.HostPort;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import io.cusinart.process.network.ProcessNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The worker JVMs of a test cluster and the network between them and a client. Thread-safe. */
final class WorkerProcesses implements AutoCloseable {

  private static final String HOST = "127.0.0.1";

  /** Port at which a worker's actor system listens, behind its relay. This is Pekko's own key. */
  private static final String BIND_PORT = "pekko.remote.artery.bind.port";

  /** Exceeds the 70 s after which a worker that finds no cluster exits and prints the reason. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The ports of a node: those at which it listens, and those of the relays through which other
   * nodes reach it.
   *
   * @param node the port for tasks
   * @param actors the port of the actor system
   */
  record NodePorts(int node, int nodeRelay, int actors, int actorsRelay) {}

  private final ClusterTrace trace;
  private final List<String> jvmArgs;

  /** Parent of the workers' data directories; empty if they have none. */
  private final Optional<Path> data;

  private final Path crashReports = createCrashReports();
  private final ProcessGroup group = ProcessGroup.open();
  private final ProcessNetwork network = new ProcessNetwork(AllowedAccounts.own()::admits);
  private final Map<String, NodePorts> nodePorts = new TreeMap<>();
  private final Map<String, JavaProcess> processes = new HashMap<>();
  private final Set<String> paused = new HashSet<>();
  private final Set<String> workers = new TreeSet<>();

  WorkerProcesses(
      int count, String client, List<String> jvmArgs, Optional<Path> data, ClusterTrace trace) {
    this.jvmArgs = jvmArgs;
    this.data = data;
    this.trace = trace;
    Iterator<Integer> ports = FreePorts.pick(4 * (count + 1)).iterator();
    for (int i = 1; i <= count; i++) {
      workers.add("worker-" + i);
    }
    try {
      workers.forEach(each -> openRelays(each, ports));
      openRelays(client, ports);
      network.settle(client, ProcessHandle.current().pid());
    } catch (RuntimeException failed) {
      close();
      throw failed;
    }
  }

  private void openRelays(String name, Iterator<Integer> ports) {
    var own = new NodePorts(ports.next(), ports.next(), ports.next(), ports.next());
    nodePorts.put(name, own);
    network.doorTo(name, own.node(), own.nodeRelay());
    network.doorTo(name, own.actors(), own.actorsRelay());
  }

  /**
   * Starts all workers, the first one before the others, which join it. Blocks until they are
   * members.
   */
  void startAll() {
    String first = workers.iterator().next();
    launch(first, List.of());
    awaitUp(first);
    List<String> others = workers.stream().skip(1).toList();
    others.forEach(each -> launch(each, List.of(address(first))));
    others.forEach(this::awaitUp);
  }

  /** Creates a private directory, which outlives this JVM only if it contains a report. */
  private static Path createCrashReports() {
    try {
      Path directory = Files.createTempDirectory("cusinart-crash-reports-");
      directory.toFile().deleteOnExit();
      return directory;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private synchronized void launch(String name, List<String> seeds) {
    NodePorts own = portsOf(name);
    if (processes.containsKey(name)) {
      // The relay accepts connections only now. Before, it refused them, because the worker was not
      // running.
      network.accept(name);
    }
    var args = new ArrayList<>(List.of(name, Integer.toString(own.node())));
    args.addAll(seeds);
    JavaProcess process =
        group.start(
            JavaCommand.of(ClusterWorkerMain.class)
                .quickJvm()
                .withAotCacheOfTests()
                .plusJvmArgs("-Xmx256m", "-XX:ErrorFile=" + crashReports + "/hs_err_pid%p.log")
                .plusJvmArgs(
                    "-Dcusinart.transport.advertised-port=" + own.nodeRelay(),
                    "-Dcusinart.transport.actor-port=" + own.actorsRelay(),
                    String.format(Locale.ROOT, "-D%s=%d", BIND_PORT, own.actors()))
                .plusJvmArgs(
                    data.map(each -> "-Dcusinart.node.data=" + each.resolve(name)).stream()
                        .toList())
                .plusJvmArgs(jvmArgs)
                .withName(name)
                .withArgs(args));
    processes.put(name, process);
    network.settle(name, process.pid());
    trace.event(String.format(Locale.ROOT, "%s starts (pid %d)", name, process.pid()));
    process.onLine(line -> trace.printed(name, line));
    var _ = process.onExit().thenAccept(status -> onExit(name, process, status));
  }

  // The relay of a dead process must refuse connections, as the process's machine would.
  private synchronized void onExit(String name, JavaProcess process, int status) {
    trace.event(
        String.format(Locale.ROOT, "%s (pid %d) has exited with %d", name, process.pid(), status));
    if (processes.get(name) == process) {
      network.refuse(name);
    }
  }

  private void awaitUp(String name) {
    process(name)
        .awaitLine(
            line -> line.endsWith(ClusterWorkerMain.UP), "the line that it is up", START_TIMEOUT);
  }

  void kill(String name) {
    JavaProcess process = process(name);
    process.kill();
    // Waits without holding the lock, because the thread that reports the exits of processes needs
    // it.
    process.awaitExit(EXIT_TIMEOUT);
    synchronized (this) {
      paused.remove(name);
      network.refuse(name);
    }
  }

  /** Restarts a worker, which joins the cluster of the others. Blocks until it is up. */
  void restart(String name) {
    synchronized (this) {
      requireEnded(name);
      // The worker is not among its own seeds, because it must join the existing cluster and not
      // form a new one.
      launch(name, workers.stream().filter(each -> !each.equals(name)).map(this::address).toList());
    }
    awaitUp(name);
  }

  /** Restarts all workers; the first one forms a new cluster. Blocks until they are members. */
  void restartAll() {
    workers.forEach(this::requireEnded);
    startAll();
  }

  private synchronized void requireEnded(String name) {
    if (process(name).alive()) {
      throw new IllegalStateException("%s is running; crash it first".formatted(name));
    }
  }

  synchronized void pause(String name) {
    process(name).pause();
    paused.add(name);
  }

  synchronized void resume(String name) {
    process(name).resume();
    paused.remove(name);
  }

  ProcessNetwork network() {
    return network;
  }

  /** Returns the names of all workers, regardless of their state. */
  List<String> workers() {
    return List.copyOf(workers);
  }

  /**
   * Returns the direct addresses of all nodes that run, which bypass the relays and their faults.
   */
  synchronized Map<String, String> addresses() {
    var addresses = new TreeMap<String, String>();
    nodePorts.forEach((name, own) -> {
      JavaProcess process = processes.get(name);
      if ((process == null || process.alive()) && !paused.contains(name)) {
        addresses.put(name, new HostPort(HOST, own.node()).toString());
      }
    });
    return addresses;
  }

  /** Returns the address at which other nodes reach this one. */
  String address(String name) {
    return new HostPort(HOST, portsOf(name).nodeRelay()).toString();
  }

  /**
   * Returns the ports of a node.
   *
   * @throws IllegalArgumentException if there is no node of this name
   */
  NodePorts portsOf(String name) {
    NodePorts found = nodePorts.get(name);
    if (found == null) {
      throw new IllegalArgumentException(
          "no node is named [%s]; there are %s".formatted(name, nodePorts.keySet()));
    }
    return found;
  }

  synchronized JavaProcess process(String name) {
    portsOf(name);
    @Nullable JavaProcess process = processes.get(name);
    if (process == null) {
      throw new IllegalArgumentException(
          "[%s] runs in the JVM of the test and cannot be crashed or paused; the workers are %s"
              .formatted(name, workers));
    }
    return process;
  }

  /** Returns the names of all nodes except this one. */
  Stream<String> othersThan(String name) {
    portsOf(name);
    return nodePorts.keySet().stream().filter(each -> !each.equals(name));
  }

  /** Kills all workers and closes all relays. Blocks. */
  @Override
  public void close() {
    group.close();
    network.close();
    data.ifPresent(TemporaryDirectory::delete);
  }
}
