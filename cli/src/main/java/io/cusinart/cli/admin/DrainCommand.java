package io.cusinart.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.operator.NodeHandover;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.Drain;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.support.text.ShellWords;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Removes one node from the cluster without losing its tasks or the majority of a shard. */
@Command(
    name = "drain",
    mixinStandardHelpOptions = true,
    description =
        "Removes a node from the cluster after its shards and tasks have moved to other nodes.")
public final class DrainCommand implements Callable<Integer> {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LEAVE_MARGIN = Duration.ofSeconds(30);

  @Parameters(paramLabel = "NODE", description = "Name of the node.")
  private String node = "";

  @Option(
      names = "--dry-run",
      description = "Only shows how many tasks would move and how long the drain may take.")
  private boolean dryRun;

  @Option(
      names = "--force",
      description = "Drains the node even if no other worker is up, or shards still need it.")
  private boolean force;

  @Mixin private Endpoint endpoint = new Endpoint();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    Status status = endpoint.ask(OperatorClient::status);
    NodeLine target = findNode(status);
    if (!force && target.node().worker() && target.node().state() != NodeState.DRAINING) {
      requireOpenShards(status);
    }
    String by = System.getProperty("user.name", "unknown user");
    Drain drain =
        endpoint.askAt(target.node().address(), client -> client.drain(dryRun, force, by));
    print(drain, out);
    return dryRun || awaitLeft(status, target, drain, out)
        ? ExitStatus.DONE
        : ExitStatus.MAYBE_CHANGED;
  }

  /** Refuses a node that is still starting, which does not know yet that it has replicas. */
  private void requireOpenShards(Status status) {
    Optional<String> space =
        ShardList.collect(endpoint, status, spec.commandLine().getErr()).findUnopenedSpace(node);
    if (space.isPresent()) {
      throw new RuntimeFailure.Unavailable(
          "%s has replicas of %s but does not run them; drain it when it is ready"
              .formatted(node, space.get()),
          POLL_INTERVAL);
    }
  }

  private NodeLine findNode(Status status) {
    return status.nodes().stream()
        .filter(each -> each.node().id().value().equals(node))
        .findFirst()
        .orElseThrow(() -> {
          List<String> names =
              status.nodes().stream().map(each -> each.node().id().value()).distinct().toList();
          return new RuntimeFailure.Invalid(
              "there is no node [%s] in cluster %s; there are %s"
                  .formatted(node, status.cluster(), String.join(", ", names)));
        });
  }

  static void print(Drain drain, PrintWriter out) {
    out.printf(
        Locale.ROOT,
        "%s: %d waiting %s, %d running %s, %d submitted by it %s; about %s, at most %s%n",
        drain.begun() ? drain.node() + " drains" : drain.node() + " would drain",
        drain.waiting(),
        drain.begun() ? "move" : "would move",
        drain.running(),
        drain.begun() ? "end or move" : "would end or move",
        drain.submitted(),
        drain.begun() ? "end" : "would end",
        seconds(drain.aboutMillis()),
        seconds(drain.atMostMillis()));
    drain.warnings().forEach(each -> out.println("note: " + each));
    out.flush();
  }

  private static String seconds(long millis) {
    return String.format(Locale.ROOT, "%.1f s", millis / 1e3);
  }

  /**
   * Waits until another node no longer lists the drained one, or, if there is no other, until it
   * stops replying. The timeout starts after the handover, which the node itself limits.
   */
  private boolean awaitLeft(Status status, NodeLine target, Drain drain, PrintWriter out) {
    List<String> others =
        status.nodes().stream()
            .filter(each -> each.node().worker())
            .map(each -> each.node().address())
            .filter(each -> !each.equals(target.node().address()))
            .toList();
    long startNanos = System.nanoTime();
    long timeoutNanos = Duration.ofMillis(drain.atMostMillis()).plus(LEAVE_MARGIN).toNanos();
    long handedOverNanos = startNanos;
    String shown = "";
    while (System.nanoTime() - handedOverNanos < timeoutNanos) {
      String remaining = remainingHandover(target);
      if (!remaining.isEmpty()) {
        handedOverNanos = System.nanoTime();
        if (!remaining.equals(shown)) {
          out.println(remaining);
          out.flush();
        }
        shown = remaining;
      }
      if (remaining.isEmpty() && hasLeft(others, target)) {
        out.printf(
            "%s has left after %s%n",
            node, seconds(Duration.ofNanos(System.nanoTime() - startNanos).toMillis()));
        return force || shown.isEmpty() || confirmHandedOver(status);
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    spec.commandLine()
        .getErr()
        .printf(
            "%s is still a member after %s; check its log and `cusinart tasks %s`%n",
            node, seconds(timeoutNanos / 1_000_000), ShellWords.quote(target.node().address()));
    return false;
  }

  /** Returns the node's remaining handover; empty if there is none, or the node does not say. */
  private String remainingHandover(NodeLine target) {
    try {
      String reply =
          endpoint.askAt(
              target.node().address(),
              client -> client.query(NodeHandover.SERVICE, "progress", "{}", REPLY_TIMEOUT));
      return ShardList.parse(reply, JsonNode.class).asText();
    } catch (RuntimeFailure.Unavailable _) {
      return ""; // The node has stopped, or its release has no handover.
    } catch (RuntimeFailure.Invalid cancelled) {
      if (force) {
        return "";
      }
      throw new RuntimeFailure.Invalid(
          "%s was not drained and keeps running: %s".formatted(node, cancelled.getMessage()));
    }
  }

  /** Returns false if the node has died during its handover, and shards still count on it. */
  private boolean confirmHandedOver(Status before) {
    List<NodeLine> others =
        before.nodes().stream().filter(each -> !each.node().id().value().equals(node)).toList();
    PrintWriter err = spec.commandLine().getErr();
    Optional<String> space =
        ShardList.collect(endpoint, new Status(before.cluster(), before.self(), "", others), err)
            .findUnopenedSpace(node);
    space.ifPresent(each ->
        err.printf(
            "%s has stopped but still has replicas of %s; start it and drain it again%n",
            node, each));
    return space.isEmpty();
  }

  private boolean hasLeft(List<String> others, NodeLine target) {
    for (String other : others) {
      try {
        return endpoint.askAt(other, OperatorClient::status).nodes().stream()
            .noneMatch(each -> each.node().incarnation() == target.node().incarnation());
      } catch (RuntimeFailure.Unavailable _) {
        // This node may be leaving as well; ask the next one.
      }
    }
    return others.isEmpty() && !endpoint.isReachable(target.node().address());
  }
}
