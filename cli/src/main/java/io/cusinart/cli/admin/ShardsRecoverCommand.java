package io.cusinart.cli.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.sharding.replication.ShardStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Forms the groups of shards anew that have lost a majority of their disks. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description =
        "Forms shards anew from what is left, when a majority of their disks is lost for good."
            + " Without --yes it only says what may be lost.")
final class ShardsRecoverCommand implements Callable<Integer> {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--space", paramLabel = "NAME", description = "Only the shards of this service.")
  private @Nullable String space;

  @Option(names = "--shard", paramLabel = "N", description = "Only this shard.")
  private @Nullable Integer shard;

  @Option(names = "--yes", description = "Accepts the loss and carries the recovery out.")
  private boolean confirmed;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    List<ShardList.Report> survivors =
        collect().survivors().stream().filter(each -> isSelected(each.shard())).toList();
    if (survivors.isEmpty()) {
      out.println("nothing to recover: no shard has lost its majority");
      return ExitStatus.DONE;
    }
    survivors.forEach(each -> out.println(describeLoss(each)));
    out.println(
        "A missing disk that comes back after the recovery has its replicas of these shards deleted.");
    if (!confirmed) {
      out.println("Nothing was changed. If those disks are lost for good, repeat this with --yes.");
      return ExitStatus.FAILED;
    }
    survivors.forEach(each -> recover(each, out));
    return ExitStatus.DONE;
  }

  private ShardList collect() {
    if (!spec.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
      throw new ParameterException(spec.commandLine(), "write the options after `recover`");
    }
    var shards =
        ShardList.collect(
            endpoint, endpoint.ask(OperatorClient::status), spec.commandLine().getErr());
    if (!shards.silentNodes().isEmpty()) {
      throw new RuntimeFailure.Unavailable(
          "%s did not reply and may have later data; try again".formatted(shards.silentNodes()),
          Duration.ofSeconds(1));
    }
    if (shards.all().stream().noneMatch(this::isSelected)) {
      throw new RuntimeFailure.Invalid(
          "no node that is up has such a shard; see `cusinart shards`, and start new nodes in place of the lost ones first");
    }
    return shards;
  }

  private boolean isSelected(ShardStatus each) {
    return (space == null || space.equals(each.space()))
        && (shard == null || shard == each.shard());
  }

  static String describeLoss(ShardList.Report survivor) {
    var members = new StringJoiner(", ");
    survivor.shard().replicas().forEach(each -> members.add(ShardsCommand.describe(each)));
    long entries = survivor.shard().last().index();
    String loss =
        entries == 0
            ? "no replica is left, so it begins EMPTY"
            : "goes on from entry %s of %s; later writes, if any, are lost even if they were acknowledged"
                .formatted(entries, survivor.node());
    return "%s shard %s, on %s: %s"
        .formatted(survivor.space(), survivor.shard().shard(), members, loss);
  }

  private void recover(ShardList.Report survivor, PrintWriter out) {
    String request = "{\"shard\":" + survivor.shard().shard() + "}";
    endpoint.askAt(
        survivor.address(),
        client -> client.change(survivor.service(), "recover", request, TIMEOUT));
    out.printf(
        "%s shard %s is led by %s, and is copied to the others%n",
        survivor.space(), survivor.shard().shard(), survivor.node());
  }
}
