package io.cusinart.cli.up;

import io.cusinart.cli.logging.RotatedLog;
import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import io.cusinart.core.node.restarts.SupervisedProcess;
import io.cusinart.healing.plan.ProvisionedNode;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessFailure;
import io.cusinart.process.ProcessGroup;
import io.cusinart.process.ShutdownGuard;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster of node processes on this machine and restarts nodes that end unexpectedly.
 * Thread-safe.
 *
 * <p>The supervisor locks its directory, keeps {@code cluster.json} there up to date, and writes
 * the output of each node to {@code logs/NAME.log}. A shutdown hook closes it when this JVM is
 * interrupted. Nodes whose main method calls {@code ParentWatch} also end when this JVM is killed.
 *
 * <p>The state of nodes changes only on the thread of {@link SupervisorLoop}. Processes report
 * their output and exit on other threads, which hand these events over to the loop. Events of a
 * node's earlier processes are ignored.
 */
public final class LocalClusterSupervisor implements AutoCloseable {

  /** Begins the line in which a node says why it cannot start. */
  private static final String FAILURE_PREFIX = "cusinart node: ";

  // Exit status of a shell for a command that cannot be run.
  private static final int NOT_STARTED = 127;

  private static final Duration REQUEST_POLL_INTERVAL = Duration.ofMillis(500);

  private final LocalClusterSettings settings;
  private final DirectoryLock lock;
  private final NodeRoster roster;
  private final PortsFile portsFile;
  private final List<SupervisedNode> nodes;
  private final NodeStatusBoard board;
  private final ProcessGroup group;
  private final Map<String, JavaProcess> running = new ConcurrentHashMap<>();
  private final SupervisorLoop loop;
  private final ShutdownGuard guard;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final StartQueue<SupervisedNode> starts =
      new StartQueue<>(Runtime.getRuntime().availableProcessors(), this::startInTurn);

  /** Number of changes so far. Used only on the loop. */
  private long version;

  /** The URL of the dashboard. Used only on the loop. */
  private @Nullable String dashboard;

  private LocalClusterSupervisor(LocalClusterSettings settings, DirectoryLock lock) {
    this.settings = settings;
    this.lock = lock;
    this.roster = new NodeRoster(settings.directory());
    this.portsFile = new PortsFile(settings.directory(), settings.out());
    this.nodes =
        new CopyOnWriteArrayList<>(
            specs(settings, roster.namesToStart(settings.nodes())).stream()
                .map(spec -> node(settings, spec))
                .toList());
    this.board = new NodeStatusBoard(statuses());
    this.group = ProcessGroup.graceful(settings.stopDeadline());
    this.loop = new SupervisorLoop(settings.out());
    this.guard = ShutdownGuard.run("supervisor shutdown", this::close);
  }

  /**
   * Starts the nodes, a few at a time, and returns without waiting for them; see {@link
   * #awaitAllUp}.
   *
   * @throws DirectoryInUseException if another supervisor uses the directory
   * @throws java.io.UncheckedIOException if the directory cannot be written
   */
  public static LocalClusterSupervisor start(LocalClusterSettings settings) {
    DirectoryLock lock = DirectoryLock.acquire(settings.directory());
    boolean started = false;
    try {
      NodeLog.restrictAll(settings.directory().resolve("logs"));
      LocalClusterSupervisor supervisor = new LocalClusterSupervisor(settings, lock);
      supervisor.loop.run(() -> supervisor.nodes.forEach(supervisor::discardRequestAndStart));
      started = true;
      return supervisor;
    } finally {
      if (!started) {
        lock.close();
      }
    }
  }

  private List<NodeSpec> specs(LocalClusterSettings settings, List<String> names) {
    List<Integer> ports = names.stream().map(portsFile::nodePortOf).toList();
    List<String> seeds = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    List<NodeSpec> specs = new ArrayList<>();
    for (int port : ports) {
      String name = names.get(specs.size());
      specs.add(new NodeSpec(name, port, seeds, settings.directory().resolve(name)));
    }
    return specs;
  }

  static String nodeName(int number) {
    return "node-" + number;
  }

  private static SupervisedNode node(LocalClusterSettings settings, NodeSpec spec) {
    Path log = RotatedLog.ofSupervised(settings.directory().resolve(spec.name())).file();
    return new SupervisedNode(spec, NodeLog.open(log, NodeLog.LIMIT_BYTES));
  }

  private void discardRequestAndStart(SupervisedNode node) {
    boolean _ = StartRequests.consume(settings.directory(), node.name());
    starts.add(node);
  }

  private void startInTurn(SupervisedNode node) {
    loop.runAfter(StartQueue.MAX_TURN, () -> starts.finish(node));
    startNode(node);
  }

  private void startNode(SupervisedNode node) {
    JavaProcess process;
    try {
      String supervised = "-D" + SupervisedProcess.PROPERTY;
      var command = settings.commands().command(node.spec()).plusJvmArgs(supervised);
      process = group.start(command.withName(node.name()));
    } catch (RuntimeException e) { // from the caller's factory, or from the start itself
      node.log().add("cannot be started: " + e);
      onFailure(node, NOT_STARTED);
      return;
    }
    node.markStarted(process);
    settings.commands().onStart(node.spec(), process.pid());
    running.put(node.name(), process);
    publish();
    process.onLine(line -> onLine(node, process, line));
    var _ = process.onExit().thenAccept(status -> loop.run(() -> onExit(node, process, status)));
  }

  private void onLine(SupervisedNode node, JavaProcess process, String line) {
    node.log().add(line);
    node.probesIn(line).ifPresent(probes -> loop.run(() -> onProbes(node, process, probes)));
    node.serviceIn(line).ifPresent(service -> loop.run(() -> onService(node, process, service)));
    node.endpointIn(line).ifPresent(endpoint -> loop.run(() -> onUp(node, process, endpoint)));
    node.restartReasonIn(line).ifPresent(reason -> loop.run(() -> node.planRestart(reason)));
    if (line.startsWith(FAILURE_PREFIX)) {
      printLine(node.name() + ": " + line.substring(FAILURE_PREFIX.length()));
    }
    if (node.isRemovedLine(line)) {
      loop.run(() -> onRemoved(node, process));
    }
    if (node.isDrainedLine(line)) {
      loop.run(node::markDrained);
    }
  }

  private void onProbes(SupervisedNode node, JavaProcess process, String probes) {
    if (node.runs(process)) {
      node.setProbes(probes);
      emit(new SupervisorEvent.NodeServesHttp(node.name(), probes, System.nanoTime()));
    }
  }

  private void onService(
      SupervisedNode node, JavaProcess process, Map.Entry<String, String> service) {
    if (node.runs(process)) {
      node.setService(service.getKey(), service.getValue());
      emit(
          new SupervisorEvent.NodeServes(
              node.name(), service.getKey(), service.getValue(), System.nanoTime()));
    }
  }

  private void onUp(SupervisedNode node, JavaProcess process, String endpoint) {
    if (!node.runs(process) || node.isUp()) {
      return;
    }
    long now = System.nanoTime();
    // A request that arrived during the start must not undo a later drain.
    boolean _ = StartRequests.consume(settings.directory(), node.name());
    node.markUp(endpoint, now);
    publish();
    emit(new SupervisorEvent.NodeUp(node.name(), endpoint, process.pid(), now));
    starts.finish(node);
  }

  private void onRemoved(SupervisedNode node, JavaProcess process) {
    if (node.runs(process)) {
      node.markRemoved();
      publish();
      emit(new SupervisorEvent.NodeRemoved(node.name(), System.nanoTime()));
    }
  }

  private void onExit(SupervisedNode node, JavaProcess process, int status) {
    if (node.runs(process)) {
      running.remove(node.name(), process);
      loop.runGuarded(() -> settings.commands().onExit(node.spec()));
      Optional<String> planned = node.findPlannedRestart(status);
      if (node.isRetired()) {
        forgetNode(node);
      } else if (planned.isPresent()) {
        onPlannedExit(node, planned.get());
      } else if (node.wasDrained()) {
        onLeft(node);
      } else {
        onFailure(node, status);
      }
    }
  }

  private void onPlannedExit(SupervisedNode node, String reason) {
    Duration delay = settings.policy().firstDelay();
    node.markEnded(new RestartPolicy.Restart(delay, 0));
    publish();
    emit(new SupervisorEvent.NodeRestartsAsPlanned(node.name(), reason, System.nanoTime()));
    loop.runAfter(delay, () -> restart(node));
  }

  private void onLeft(SupervisedNode node) {
    node.markLeft();
    publish();
    emit(new SupervisorEvent.NodeLeft(node.name(), System.nanoTime()));
    awaitRequest(node, ChronoUnit.FOREVER.getDuration());
  }

  /** Restarts a node that is out of the cluster when a user requests it, or else after a delay. */
  private void awaitRequest(SupervisedNode node, Duration delay) {
    if (StartRequests.consume(settings.directory(), node.name())) {
      node.resetFailures();
      restart(node);
    } else if (!delay.isPositive()) {
      restart(node);
    } else if (!node.isRetired()) {
      Duration remaining = delay.minus(REQUEST_POLL_INTERVAL);
      loop.runAfter(REQUEST_POLL_INTERVAL, () -> awaitRequest(node, remaining));
    }
  }

  private void onFailure(SupervisedNode node, int status) {
    long now = System.nanoTime();
    RestartPolicy.Decision decision = settings.policy().onExit(node.failures(), node.upFor(now));
    node.markEnded(decision);
    publish();
    emit(new SupervisorEvent.NodeDied(node.name(), status, now));
    starts.finish(node);
    switch (decision) {
      case RestartPolicy.Restart(Duration delay, int failures) -> {
        loop.runAfter(delay, () -> restart(node));
        emit(new SupervisorEvent.NodeRestarting(node.name(), status, delay, failures, now));
      }
      case RestartPolicy.GiveUp(int failures) -> {
        emit(new SupervisorEvent.NodeGaveUp(node.name(), failures, node.log().file(), now));
        awaitRequest(node, settings.policy().maxDelay());
      }
    }
  }

  private void restart(SupervisedNode node) {
    if (!node.isRetired()) {
      node.countRestart();
      startNode(node);
    }
  }

  /** Returns the loop, on which all of the following package-private methods must be called. */
  SupervisorLoop loop() {
    return loop;
  }

  long version() {
    return version;
  }

  List<ProvisionedNode> provisionedNodes() {
    return nodes.stream().map(SupervisedNode::asProvisioned).toList();
  }

  /** Returns the names that nodes get when they are added, in that order. */
  Stream<String> unusedNames() {
    return IntStream.iterate(1, number -> number + 1)
        .mapToObj(LocalClusterSupervisor::nodeName)
        .filter(name -> nodes.stream().noneMatch(node -> node.name().equals(name)));
  }

  /** Starts one more node. It is the last of its own seeds, so that it joins the others. */
  void addNode() {
    String name = unusedNames().findFirst().orElseThrow();
    List<Integer> taken = nodes.stream().map(node -> node.spec().port()).toList();
    int port = portsFile.nodePortOf(name);
    List<String> seeds =
        Stream.concat(taken.stream(), Stream.of(port)).map(each -> "127.0.0.1:" + each).toList();
    SupervisedNode added =
        node(settings, new NodeSpec(name, port, seeds, settings.directory().resolve(name)));
    nodes.add(added);
    nodes.sort(Comparator.comparing(SupervisedNode::name, NodeRoster.BY_NUMBER));
    discardRequestAndStart(added);
  }

  /** Ends a node for good; it may drain for the grace period. */
  void removeNode(String name, Duration grace) {
    SupervisedNode node = nodeNamed(name);
    node.retire();
    node.process()
        .ifPresentOrElse(
            process -> stopProcess(node, process, "drains and leaves", grace),
            () -> forgetNode(node));
  }

  /**
   * Ends this process of a node. Its exit counts as a failure, so that one {@link RestartPolicy}
   * limits all restarts.
   *
   * @param grace time from SIGTERM to SIGKILL
   * @return false if the node no longer has this process
   */
  boolean restartNode(String name, long pid, String why, Duration grace) {
    SupervisedNode node = nodeNamed(name);
    Optional<JavaProcess> process = node.process().filter(each -> each.pid() == pid);
    process.ifPresent(each -> stopProcess(node, each, why, grace));
    return process.isPresent();
  }

  SupervisedNode nodeNamed(String name) {
    return nodes.stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(() -> unknownNode(name));
  }

  private void stopProcess(SupervisedNode node, JavaProcess process, String why, Duration grace) {
    node.markStopping();
    publish();
    emit(new SupervisorEvent.NodeStopping(node.name(), why, System.nanoTime()));
    process.terminate();
    loop.runAfter(grace, process::kill);
  }

  private void forgetNode(SupervisedNode node) {
    nodes.remove(node);
    starts.finish(node);
    publish();
    emit(new SupervisorEvent.NodeRetired(node.name(), System.nanoTime()));
    loop.runGuarded(node.log()::close);
  }

  private List<NodeStatus> statuses() {
    return nodes.stream().map(SupervisedNode::status).toList();
  }

  // Writes the file before it wakes the threads that wait for a status, because they may read the
  // file. A failed write is only reported, because a full disk must not keep nodes down.
  private void publish() {
    version++;
    List<NodeStatus> statuses = statuses();
    loop.runGuarded(() ->
        roster.save(
            statuses.stream()
                .filter(each -> each.state() != NodeStatus.State.LEFT)
                .map(NodeStatus::name)
                .toList()));
    loop.runGuarded(() ->
        new ClusterFile(ProcessHandle.current().pid(), statuses, dashboard)
            .write(settings.directory()));
    board.publish(statuses);
  }

  private void emit(SupervisorEvent event) {
    event.line().ifPresent(line -> loop.runGuarded(() -> settings.out().accept(line)));
    loop.runGuarded(() -> settings.listener().accept(event));
  }

  /** Returns the current status of the nodes, ordered by number. */
  public List<NodeStatus> nodes() {
    return board.statuses();
  }

  /**
   * Waits until every node is up. Blocks.
   *
   * @param timeout the longest time in which no further node comes up, at a normal load
   * @throws ProcessFailure when the timeout expires, or as soon as a node has failed too often
   */
  public void awaitAllUp(Duration timeout) {
    board.awaitAllUp(timeout, HangDetector::currentSlowdown, settings.directory().resolve("logs"));
  }

  /** Prints a line after those of all events so far. Does not block. */
  public void printLine(String line) {
    loop.run(() -> settings.out().accept(line));
  }

  /**
   * Adds the dashboard's public URL to {@code cluster.json}, then prints its URL. Does not block.
   */
  void announceDashboard(String url, String publicUrl) {
    loop.run(() -> {
      dashboard = publicUrl;
      publish();
      settings.out().accept("dashboard at " + url);
    });
  }

  /**
   * Kills a node with SIGKILL and returns without waiting. The supervisor restarts it like any
   * other node that died.
   *
   * @throws IllegalArgumentException if there is no such node
   * @throws IllegalStateException if the node has no running process
   */
  public void kill(String name) {
    NodeStatus.State state = statusOf(name).state();
    JavaProcess process = running.get(name);
    if (process == null) {
      throw new IllegalStateException(
          "%s has no process to kill: it is %s".formatted(name, state.word()));
    }
    process.kill();
  }

  /**
   * Returns how often a node was restarted.
   *
   * @throws IllegalArgumentException if there is no such node
   */
  public int restartsOf(String name) {
    return statusOf(name).restarts();
  }

  private NodeStatus statusOf(String name) {
    return nodes().stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(() -> unknownNode(name));
  }

  private IllegalArgumentException unknownNode(String name) {
    return new IllegalArgumentException(
        "there is no node [%s]: they are %s to %s"
            .formatted(name, nodes.getFirst().name(), nodes.getLast().name()));
  }

  /** Waits until the supervisor is closed. Blocks. */
  public void awaitClosed() throws InterruptedException {
    closed.await();
  }

  /**
   * Stops the cluster: removes {@code cluster.json}, sends SIGTERM to every node and kills those
   * that are left after the stop deadline. Blocks; further calls wait for the first one.
   *
   * @throws IllegalStateException if called by a listener on the supervisor's thread
   * @throws ProcessFailure if a node survived SIGKILL
   */
  @Override
  public void close() {
    loop.close();
    release();
  }

  private synchronized void release() {
    if (closed.getCount() == 0) {
      return;
    }
    try {
      loop.runGuarded(() -> ClusterFile.remove(settings.directory()));
      group.close();
    } finally {
      nodes.forEach(node -> loop.runGuarded(node.log()::close));
      loop.runGuarded(lock::close);
      guard.remove();
      closed.countDown();
    }
  }
}
