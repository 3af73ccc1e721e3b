package io.cusinart.cli.admin;

import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.sharding.replication.ShardStatus;
import java.io.PrintWriter;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows the leader and the replicas of every shard. */
@Command(
    name = "shards",
    subcommands = {
      ShardsRecoverCommand.class,
      ReplicaRepairCommand.Skip.class,
      ReplicaRepairCommand.Discard.class
    },
    mixinStandardHelpOptions = true,
    description =
        "Shows the shards of the stores and of entities: leaders,"
            + " replicas and how far these are behind.")
public final class ShardsCommand implements Callable<Integer> {

  private static final String ROW = "%-12s %5s  %-16s %s%n";

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--json", description = "Prints JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    ShardList shards =
        ShardList.collect(
            endpoint, endpoint.ask(OperatorClient::status), spec.commandLine().getErr());
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(shards.toJson());
    } else if (shards.all().isEmpty()) {
      out.println("no service of this cluster has shards");
    } else {
      out.printf(ROW, "SPACE", "SHARD", "LEADER", "REPLICAS");
      shards.byStore().forEach((name, held) -> held.forEach(each -> print(name, each, out)));
    }
    out.flush();
    return ExitStatus.DONE;
  }

  private static void print(String space, ShardStatus each, PrintWriter out) {
    var replicas = new StringJoiner(", ");
    each.replicas().forEach(replica -> replicas.add(describe(replica)));
    String leader = each.leader();
    String note = each.note();
    out.printf(
        ROW,
        space,
        each.shard(),
        leader.isEmpty() ? "(none)" : leader,
        replicas + (note.isEmpty() ? "" : "; " + note));
  }

  static String describe(ShardStatus.Replica replica) {
    var details = new StringJoiner(", ", " (", ")").setEmptyValue("");
    String state = replica.state();
    if (!state.equals("leader") && !state.equals("follower")) {
      details.add(state);
    }
    if (replica.lag() > 0) {
      details.add(replica.lag() + " entries behind");
    }
    return replica.node() + details;
  }
}
