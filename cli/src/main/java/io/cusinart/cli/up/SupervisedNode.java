package io.cusinart.cli.up;

import io.cusinart.cli.terminal.NodeUpLine;
import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import io.cusinart.core.console.ConsoleSocket;
import io.cusinart.healing.plan.ProvisionedNode;
import io.cusinart.process.JavaProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The state of one node in the supervisor. Modified only on the supervisor's thread; the log and
 * the methods that parse lines may be used by any thread.
 */
final class SupervisedNode {

  /** The exit status with which a node asks for its restart. */
  private static final int RESTART_STATUS = 70;

  private final NodeSpec spec;
  private final NodeLog log;
  private final Pattern probesLine;
  private final Pattern serviceLine;
  private final Map<String, String> services = new HashMap<>();

  private NodeStatus.State state = NodeStatus.State.STARTING;
  private @Nullable JavaProcess process;
  private String endpoint;
  private @Nullable String probes;
  private @Nullable Long upSinceNanos;
  private @Nullable String restartReason;
  private int failures;
  private int restarts;
  private boolean drained;
  private boolean stopping;
  private boolean retired;

  SupervisedNode(NodeSpec spec, NodeLog log) {
    this.spec = spec;
    this.log = log;
    this.endpoint = "127.0.0.1:" + spec.port();
    this.serviceLine =
        Pattern.compile("node " + Pattern.quote(spec.name()) + " serves (\\S+) at (\\S+:\\d{1,5})");
    this.probesLine =
        Pattern.compile(
            "node " + Pattern.quote(spec.name()) + " answers probes at http://(\\S+:\\d{1,5})/");
  }

  NodeSpec spec() {
    return spec;
  }

  String name() {
    return spec.name();
  }

  NodeLog log() {
    return log;
  }

  int failures() {
    return failures;
  }

  /** Returns the node's endpoint if this line of its output announces that the node is up. */
  Optional<String> endpointIn(String line) {
    return NodeUpLine.find(line)
        .filter(up -> up.node().equals(spec.name()))
        .map(NodeUpLine::address);
  }

  /**
   * Returns the endpoint for probes if this line of the output announces it, which happens before
   * the node is up.
   */
  Optional<String> probesIn(String line) {
    Matcher matcher = probesLine.matcher(line);
    return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  /** Returns the name and the address of a service if this line of the output announces one. */
  Optional<Map.Entry<String, String>> serviceIn(String line) {
    Matcher matcher = serviceLine.matcher(line);
    return matcher.matches()
        ? Optional.of(Map.entry(matcher.group(1), matcher.group(2)))
        : Optional.empty();
  }

  /** Sets the address of a service, which stays listed while the node restarts. */
  void setService(String service, String address) {
    services.put(service, address);
  }

  void setProbes(String newProbes) {
    probes = newProbes;
  }

  /** Tests if this line of the output announces that the cluster removed the node. */
  boolean isRemovedLine(String line) {
    return line.equals(
        "node %s was removed by the cluster and asks to rejoin it".formatted(name()));
  }

  /** Marks the node as rejoining. The time for which it is up continues to count. */
  void markRemoved() {
    state = NodeStatus.State.REJOINING;
  }

  /** Tests if this line of the output announces that the node was drained. */
  boolean isDrainedLine(String line) {
    return line.equals("node %s was drained and has left".formatted(name()));
  }

  /** Marks the node as drained, so that its exit does not count as a failure. */
  void markDrained() {
    drained = true;
  }

  boolean wasDrained() {
    return drained;
  }

  /** Returns the reason if this line of the output announces a planned restart. */
  Optional<String> restartReasonIn(String line) {
    return textAfter("restarts:", line);
  }

  private Optional<String> textAfter(String words, String line) {
    String prefix = "node " + name() + " " + words + " ";
    return line.startsWith(prefix)
        ? Optional.of(line.substring(prefix.length()))
        : Optional.empty();
  }

  void planRestart(String reason) {
    restartReason = reason;
  }

  /** Returns the reason of the restart if an exit with this status is a planned one. */
  Optional<String> findPlannedRestart(int status) {
    return Optional.ofNullable(restartReason).filter(_ -> status == RESTART_STATUS);
  }

  /** Marks the node as having left the cluster for good. */
  void markLeft() {
    process = null;
    upSinceNanos = null;
    state = NodeStatus.State.LEFT;
  }

  /** Forgets earlier failures before a restart that a user requested. */
  void resetFailures() {
    failures = 0;
  }

  boolean runs(JavaProcess candidate) {
    return process == candidate;
  }

  boolean isUp() {
    return state == NodeStatus.State.UP;
  }

  void markStarted(JavaProcess newProcess) {
    process = newProcess;
    stopping = false;
    drained = false;
    restartReason = null;
    probes = null;
    // The reconciler would otherwise wait for a failed node during each further attempt.
    if (state != NodeStatus.State.FAILED || failures == 0) {
      state = NodeStatus.State.STARTING;
    }
  }

  void markUp(String newEndpoint, long nowNanos) {
    endpoint = newEndpoint;
    upSinceNanos = nowNanos;
    state = NodeStatus.State.UP;
  }

  /** Returns how long the node has been up; zero if it is not. */
  Duration upFor(long nowNanos) {
    return upSinceNanos == null ? Duration.ZERO : Duration.ofNanos(nowNanos - upSinceNanos);
  }

  void markEnded(RestartPolicy.Decision decision) {
    process = null;
    upSinceNanos = null;
    failures = decision.failures();
    state =
        switch (decision) {
          case RestartPolicy.Restart _ -> NodeStatus.State.RESTARTING;
          case RestartPolicy.GiveUp _ -> NodeStatus.State.FAILED;
        };
  }

  Optional<JavaProcess> process() {
    return Optional.ofNullable(process);
  }

  /** Records that the process was told to end. */
  void markStopping() {
    stopping = true;
  }

  /** Marks the node as one that is never started again. */
  void retire() {
    retired = true;
  }

  boolean isRetired() {
    return retired;
  }

  private NodeStatus.State state() {
    return stopping && process != null ? NodeStatus.State.STOPPING : state;
  }

  ProvisionedNode asProvisioned() {
    ProvisionedNode.Phase phase =
        switch (state()) {
          case STARTING, RESTARTING -> ProvisionedNode.Phase.STARTING;
          case UP, REJOINING -> ProvisionedNode.Phase.RUNNING;
          case STOPPING -> ProvisionedNode.Phase.STOPPING;
          case FAILED -> ProvisionedNode.Phase.FAILED;
          case LEFT -> ProvisionedNode.Phase.DRAINED;
        };
    return new ProvisionedNode(name(), phase, process == null ? 0 : process.pid(), failures);
  }

  void countRestart() {
    restarts++;
  }

  NodeStatus status() {
    Long pid = process == null ? null : process.pid();
    String console = ConsoleSocket.in(spec.directory()).toString();
    Map<String, String> endpoints = new HashMap<>(Map.of(NodeStatus.NODE, endpoint));
    if (probes != null) {
      endpoints.put(NodeStatus.HTTP, probes);
    }
    return new NodeStatus(name(), pid, endpoints, state(), console, restarts, services);
  }
}
