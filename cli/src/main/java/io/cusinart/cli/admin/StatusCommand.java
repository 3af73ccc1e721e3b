package io.cusinart.cli.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.isolation.ChildReport;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows the nodes of the cluster with their health and load, as one node sees them. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = "Shows the nodes of the cluster with their health and load.")
public final class StatusCommand implements Callable<Integer> {

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--json", description = "Prints JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws JsonProcessingException {
    PrintWriter out = spec.commandLine().getOut();
    try (OperatorClient client = endpoint.openClient()) {
      Status status = client.status();
      MemoryList memory = MemoryList.collect(client);
      SharedResultList results = SharedResultList.collect(client);
      FailureList failures = FailureList.collect(client);
      List<ChildReport> children =
          WorkerQueries.listOrEmpty(client, ChildReport.SERVICE, ChildReport[].class);
      if (json) {
        out.println(
            StatusJson.of(
                status, shardsOf(client, status).all(), memory, results, failures, children));
      } else {
        print(status, failures, out);
        memory.summary().forEach(out::println);
        memory.actors().forEach(out::println);
        results.summary().forEach(out::println);
        children.forEach(each -> each.describe().ifPresent(out::println));
        shardsOf(client, status).summary().forEach(out::println);
      }
    }
    return 0;
  }

  /** Collects the shards from all workers if the asked node has any; else no other is contacted. */
  private ShardList shardsOf(OperatorClient client, Status status) {
    try {
      return !ShardList.servicesOf(client).isEmpty()
          ? ShardList.collect(endpoint, status, spec.commandLine().getErr())
          : new ShardList();
    } catch (RuntimeFailure _) {
      // A node that is not a member tells its status but refuses other requests.
      return new ShardList();
    }
  }

  public static void print(Status status, PrintWriter out) {
    print(status, FailureList.UNKNOWN, out);
  }

  private static void print(Status status, FailureList failures, PrintWriter out) {
    out.printf("cluster %s, seen from %s: %s%n", status.cluster(), status.self(), workers(status));
    var table = new NodeTable(status, failures);
    table.rows().forEach(out::println);
    if (status.nodes().isEmpty()) {
      out.printf(
          "%s is still starting and not a member yet; try again in a few seconds%n", status.self());
    }
    table.issues().forEach(out::println);
    out.flush();
  }

  /** Returns the number of workers that are up, of those that are known or configured. */
  private static String workers(Status status) {
    List<NodeInfo> workers =
        status.nodes().stream().map(NodeLine::node).filter(NodeInfo::worker).toList();
    long up = workers.stream().filter(each -> each.state() == NodeState.UP).count();
    long known = workers.stream().map(NodeInfo::id).distinct().count();
    return up + " of " + Math.max(known, status.expectedWorkers()) + " workers";
  }
}
