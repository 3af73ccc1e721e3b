package io.cusinart.benchmarks.scale;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.MemberView;
import io.cusinart.benchmarks.harness.PeerMain;
import io.cusinart.benchmarks.harness.ScalePeer;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * The processes of one growing cluster. Not thread-safe. Closing it, or the end of this JVM, stops
 * them.
 */
final class ScaleCluster implements AutoCloseable {

  /** The JVM of a node, which is the same for all systems. */
  static final JavaCommand JVM = JavaCommand.of(PeerMain.class).plusJvmArgs("-Xmx160m").quickJvm();

  private static final Duration POLL = Duration.ofMillis(50);

  private record Node(int port, JavaProcess process) {}

  private final ClusterViews views = new ClusterViews();
  private final List<Node> nodes = new ArrayList<>();
  private final ScalePlan plan;
  private final BenchmarkedSystem system;
  private final List<Integer> ports;
  private final BenchJvms jvms;
  private int started;
  private volatile String description = "";

  ScaleCluster(ScalePlan plan, BenchmarkedSystem system) {
    this.plan = plan;
    this.system = system;
    // A member's address reserves the first port for a driver, and one more node joins at each
    // size.
    this.ports = FreePorts.pick(1 + plan.sizes().getLast() + plan.sizes().size());
    this.jvms = new BenchJvms("scale");
  }

  /**
   * Starts nodes in groups until the cluster has this size, and waits until every node sees all. A
   * group starts when the nodes before it are up.
   *
   * @return the time that this took
   * @throws MeasurementFailure if the deadline passes or a node exits
   */
  Duration growTo(int size) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    while (nodes.size() < size) {
      for (int i = 0; i < ScalePlan.GROUP && nodes.size() < size; i++) {
        startNode();
      }
      awaitAll(views::countJoined, "were up", startNanos);
    }
    awaitAll(views::countSeeingAll, "saw all others", startNanos);
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /**
   * Lets the newest node leave, and waits until the others have removed it.
   *
   * @throws MeasurementFailure if the deadline passes or another node exits
   */
  void removeNewest() throws InterruptedException {
    Node node = nodes.removeLast();
    views.forgetNode(node.port());
    node.process().terminate();
    awaitAll(views::countSeeingAll, "saw a node leave", System.nanoTime());
    node.process().kill();
  }

  private void startNode() throws IOException {
    started++;
    int port = ports.get(started);
    Path own = Files.createDirectory(jvms.directory().resolve("node-" + started));
    String allPorts = ports.stream().map(Object::toString).collect(Collectors.joining(","));
    views.addNode(port);
    JavaProcess process =
        jvms.start(
            JVM.withName("node " + started)
                .withClassPath(system.classPath(plan.home()))
                .withDirectory(own)
                .withArgs("scale", Integer.toString(started), allPorts, own.toString()));
    nodes.add(new Node(port, process));
    process.onLine(line -> {
      MemberView.parse(line).ifPresent(view -> views.recordView(port, view));
      if (line.startsWith(ScalePeer.DESCRIPTION)) {
        description = line.substring(ScalePeer.DESCRIPTION.length());
      }
    });
  }

  private void awaitAll(IntSupplier count, String what, long startNanos)
      throws InterruptedException {
    for (int reached = count.getAsInt(); reached < nodes.size(); reached = count.getAsInt()) {
      checkAlive();
      if (System.nanoTime() - startNanos > plan.deadline().toNanos()) {
        throw new MeasurementFailure(
            String.format(
                Locale.ROOT,
                "%d of %d started nodes %s after %d s",
                reached,
                nodes.size(),
                what,
                plan.deadline().toSeconds()));
      }
      Thread.sleep(POLL);
    }
  }

  private void checkAlive() {
    for (Node node : nodes) {
      JavaProcess process = node.process();
      if (!process.alive()) {
        int status = process.awaitExit(plan.deadline());
        // Skips the views and the indented lines of stack traces.
        String last =
            process.lines().reversed().stream()
                .filter(line -> line.matches("[^@\\s].*"))
                .findFirst()
                .orElse("no message");
        throw new MeasurementFailure(
            process.name() + " exited with status " + status + ": " + last);
      }
    }
  }

  /** Returns the process ids of the nodes. */
  List<Long> pids() {
    return nodes.stream().map(node -> node.process().pid()).toList();
  }

  /** Returns the number of nodes that were removed or have exited without being asked to. */
  int countRemoved() {
    nodes.stream()
        .filter(node -> !node.process().alive())
        .forEach(node -> views.recordExit(node.port()));
    return views.countRemoved();
  }

  /** Returns the version and settings of the system; empty if no node has printed them. */
  Optional<String> description() {
    return Optional.of(description).filter(text -> !text.isEmpty());
  }

  @Override
  public void close() {
    jvms.close();
  }
}
