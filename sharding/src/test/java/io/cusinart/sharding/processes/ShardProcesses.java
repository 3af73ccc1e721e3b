package io.cusinart.sharding.processes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import io.cusinart.process.network.ProcessNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Processes of {@link RegisterNodeMain}, numbered from 1. The connections to each lead through
 * relays of its own, so that the two directions between nodes can be cut separately. Not
 * thread-safe.
 */
final class ShardProcesses implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int MAX_NODES = 4;

  private record Ports(int node, int nodeRelay, int actors, int actorsRelay) {}

  private final Path directory;
  private final ProcessGroup group = ProcessGroup.open();
  private final PrintedHistory history = new PrintedHistory();
  private final List<Ports> ports = new ArrayList<>();
  private final List<ProcessNetwork> inbound = new ArrayList<>();
  private final Map<Integer, JavaProcess> running = new TreeMap<>();
  private final Queue<String> log = new ConcurrentLinkedQueue<>();

  ShardProcesses(Path directory) {
    this.directory = directory;
    Iterator<Integer> free = FreePorts.pick(4 * MAX_NODES).iterator();
    for (int node = 1; node <= MAX_NODES; node++) {
      var own = new Ports(free.next(), free.next(), free.next(), free.next());
      var network = new ProcessNetwork(_ -> true);
      network.doorTo(nameOf(node), own.node, own.nodeRelay);
      network.doorTo(nameOf(node), own.actors, own.actorsRelay);
      network.refuse(nameOf(node));
      ports.add(own);
      inbound.add(network);
    }
  }

  private static String nameOf(int node) {
    return "node-" + node;
  }

  Path dataOf(int node) {
    return directory.resolve(nameOf(node));
  }

  JavaProcess process(int node) {
    return requireNonNull(running.get(node));
  }

  /** Starts three nodes and waits until they serve. */
  void startAll(String... jvmArgs) {
    IntStream.rangeClosed(1, 3).forEach(node -> start(node, jvmArgs));
    awaitComplete();
  }

  void start(int node, String... jvmArgs) {
    log.removeIf(line -> line.startsWith(nameOf(node)));
    inbound.get(node - 1).accept(nameOf(node));
    JavaProcess process = group.start(commandOf(node).plusJvmArgs(jvmArgs));
    inbound.forEach(each -> each.settle(nameOf(node), process.pid()));
    running.put(node, process);
    process.onLine(line -> {
      if (line.startsWith("op ")) {
        history.add(process.pid(), line);
      } else {
        log.add(nameOf(node) + " " + line);
        System.out.println(nameOf(node) + " " + line);
      }
    });
  }

  private JavaCommand commandOf(int node) {
    Ports own = ports.get(node - 1);
    var args = new ArrayList<>(List.of(nameOf(node), Integer.toString(own.node)));
    ports.subList(0, 3).forEach(each -> args.add("127.0.0.1:" + each.nodeRelay));
    return JavaCommand.of(RegisterNodeMain.class)
        .quickJvm()
        .withAotCache()
        .withName(nameOf(node))
        .withArgs(args)
        .plusJvmArgs(
            "-Xmx256m",
            "-Dcusinart.cluster.size=3",
            "-Dcusinart.node.data=" + dataOf(node),
            "-Dcusinart.transport.advertised-port=" + own.nodeRelay,
            "-Dcusinart.transport.actor-port=" + own.actorsRelay,
            "-Dpekko.remote.artery.bind.port=" + own.actors);
  }

  void kill(int node) {
    process(node).kill();
    awaitExit(node);
  }

  void awaitExit(int node) {
    process(node).awaitExit(TIMEOUT);
    running.remove(node);
    inbound.get(node - 1).refuse(nameOf(node));
  }

  /** Holds back the connections that one node opens to another, which carry its messages. */
  void cut(int from, int to) {
    inbound.get(to - 1).cut(nameOf(from), nameOf(to));
  }

  /** Delays the calls to a node and its replies, so that many of them are under way at any time. */
  void delayCallsTo(int node) {
    running.keySet().stream()
        .filter(each -> each != node)
        .forEach(
            each -> inbound.get(node - 1).slow(nameOf(each), nameOf(node), Duration.ofMillis(60)));
  }

  void heal() {
    inbound.forEach(ProcessNetwork::heal);
  }

  OperatorClient operatorOf(int node) {
    return OperatorClient.of("127.0.0.1:" + ports.get(node - 1).node, NodeSettings.defaults());
  }

  private void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .failFast("a node has ended", () -> !running.values().stream().allMatch(JavaProcess::alive))
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(condition);
  }

  void awaitLog(int node, String text) {
    await(
        nameOf(node) + " logs " + text,
        () -> log.stream().anyMatch(line -> line.startsWith(nameOf(node)) && line.contains(text)));
  }

  /** Waits until every running node sees all shards healthy, and for writes. */
  void awaitComplete() {
    for (int node : running.keySet()) {
      awaitLog(node, RegisterNodeMain.UP);
      awaitList(
          node, list -> !list.contains("\"healthy\":false") && list.contains("\"healthy\":true"));
    }
    awaitWrites(Duration.ZERO);
  }

  void awaitList(int node, Predicate<String> condition) {
    try (OperatorClient operator = operatorOf(node)) {
      Awaitility.await(nameOf(node))
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(RuntimeFailure.class)
          .until(() -> operator.query("shards", "list", "{}", TIMEOUT), condition);
    }
  }

  /** Waits until each register has acknowledged a command that was invoked this long after now. */
  void awaitWrites(Duration after) {
    long since = System.nanoTime() + after.toNanos();
    await(
        "writes to all registers", () -> history.writtenSince(since) == RegisterNodeMain.REGISTERS);
  }

  /**
   * Waits until calls to all registers have failed for longer than an election, and none was
   * written.
   */
  void assertWritesRefused() {
    long since = System.nanoTime();
    long late = since + TimeUnit.SECONDS.toNanos(2);
    await(
        "failed calls to all registers",
        () ->
            history.writtenSince(since) > 0
                || history.failedSince(late) == RegisterNodeMain.REGISTERS);
    assertThat(history.writtenSince(since)).as("registers written without a majority").isZero();
  }

  void killAll() {
    List.copyOf(running.keySet()).forEach(this::kill);
  }

  /** Ends all processes and checks what their clients have seen. */
  @Override
  public void close() {
    killAll();
    group.close();
    inbound.forEach(ProcessNetwork::close);
    history.assertLinearizable();
  }
}
