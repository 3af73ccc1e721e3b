package io.cusinart.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.admin.ShardList.Report;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.operator.OperatorClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Lists the replicas that wait for an operator's decision, and carries it out if confirmed. */
abstract sealed class ReplicaRepairCommand implements Callable<Integer> {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A replica, and the fault that its node reports. */
  record Fault(Report replica, JsonNode details) {

    String shardName() {
      return replica.space() + " shard " + replica.shard().shard();
    }
  }

  /** Skips the commands for which a state machine throws. */
  @Command(
      name = "skip",
      mixinStandardHelpOptions = true,
      description =
          "Shows the commands that make a state machine throw. With --yes all replicas continue without them.")
  static final class Skip extends ReplicaRepairCommand {

    /** Selects one replica of each shard, which can win an election. */
    @Override
    Collection<Fault> select(List<Fault> faults) {
      Comparator<Fault> order =
          Comparator.comparing((Fault each) -> each.details.path("voter").asBoolean())
              .thenComparingLong(each -> each.details.at("/last/term").asLong())
              .thenComparingLong(each -> each.details.at("/last/index").asLong())
              .thenComparingLong(each -> each.details.at("/command/entry").asLong())
              .thenComparingLong(each -> each.details.at("/command/position").asLong());
      var best = new LinkedHashMap<String, Fault>();
      faults.forEach(each ->
          best.merge(each.replica.store() + each.shardName(), each, BinaryOperator.maxBy(order)));
      return best.values();
    }

    @Override
    String warning() {
      return "A skipped command is never applied. To keep it, restart the nodes with corrected code.";
    }

    @Override
    String outcome(Fault fault) {
      return fault.shardName() + " has skipped the command";
    }
  }

  /** Deletes the replicas whose data conflicts with their group's. */
  @Command(
      name = "discard",
      mixinStandardHelpOptions = true,
      description =
          "Shows the replicas that have stopped because their data conflicts with their shard's."
              + " With --yes they are deleted and copied from the others.")
  static final class Discard extends ReplicaRepairCommand {

    @Override
    Collection<Fault> select(List<Fault> faults) {
      return faults;
    }

    @Override
    String warning() {
      return "Writes that only these replicas have are lost if they are discarded.";
    }

    @Override
    String outcome(Fault fault) {
      return "%s has discarded its replica on %s"
          .formatted(fault.shardName(), fault.replica.node());
    }
  }

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--space", paramLabel = "NAME", description = "Only the shards of this service.")
  private @Nullable String space;

  @Option(names = "--shard", paramLabel = "N", description = "Only this shard.")
  private @Nullable Integer shard;

  @Option(names = "--yes", description = "Accepts the loss and makes the change.")
  private boolean confirmed;

  @Spec private CommandSpec spec;

  abstract Collection<Fault> select(List<Fault> faults);

  abstract String warning();

  abstract String outcome(Fault fault);

  @Override
  public Integer call() {
    if (!spec.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "write the options after `" + spec.name() + "`");
    }
    PrintWriter out = spec.commandLine().getOut();
    Collection<Fault> faults = findAndPrint(out);
    if (faults.isEmpty()) {
      out.println("nothing to " + spec.name());
      return ExitStatus.DONE;
    }
    out.println(warning());
    if (!confirmed) {
      out.println("Nothing was changed. To accept the loss, repeat this with --yes.");
      return ExitStatus.FAILED;
    }
    boolean resolved = true;
    for (Fault each : faults) {
      var _ = send(each.replica, spec.name(), each.details.toString());
      out.println(outcome(each));
      for (Fault next : faultsOf(each.replica)) {
        print(next, out);
        resolved = false;
      }
    }
    return resolved ? ExitStatus.DONE : ExitStatus.FAILED;
  }

  private Collection<Fault> findAndPrint(PrintWriter out) {
    PrintWriter err = spec.commandLine().getErr();
    List<Report> replicas =
        ShardList.collect(endpoint, endpoint.ask(OperatorClient::status), err).reports().stream()
            .filter(each -> space == null || space.equals(each.space()))
            .filter(each -> shard == null || shard == each.shard().shard())
            .toList();
    if (replicas.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "no node that is up has such a shard; see `cusinart shards`");
    }
    Collection<Fault> faults =
        select(
            replicas.stream()
                .filter(each -> !each.shard().healthy())
                .flatMap(each -> faultsOf(each).stream())
                .toList());
    faults.forEach(each -> print(each, out));
    return faults;
  }

  private List<Fault> faultsOf(Report replica) {
    var faults = new ArrayList<Fault>();
    try {
      for (JsonNode each :
          ShardList.parse(send(replica, "faults", "{}"), JsonNode.class).path("faults")) {
        if (each.path("shard").asLong() == replica.shard().shard()
            && each.path("action").asText().equals(spec.name())) {
          faults.add(new Fault(replica, each));
        }
      }
    } catch (RuntimeFailure.Invalid ofEarlierRelease) {
      spec.commandLine().getErr().printf("%s: %s%n", replica.node(), ofEarlierRelease.getMessage());
    }
    return faults;
  }

  private static void print(Fault fault, PrintWriter out) {
    out.printf(
        "%s, on %s: %s%n",
        fault.shardName(), fault.replica.node(), fault.details.path("reason").asText());
    if (fault.details.hasNonNull("command")) {
      out.println("  command: " + fault.details.path("preview").asText());
    }
  }

  private String send(Report replica, String verb, String json) {
    return endpoint.askAt(
        replica.address(), client -> client.change(replica.service(), verb, json, TIMEOUT));
  }
}
