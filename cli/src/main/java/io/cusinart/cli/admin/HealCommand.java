package io.cusinart.cli.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.ServiceDirectory;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.healing.HealingStatus;
import io.cusinart.healing.SelfHealingCluster;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows the next step of the reconciler, or why there is none. */
@Command(
    name = "heal",
    mixinStandardHelpOptions = true,
    description = "Shows what the reconciler would do next and why. Changes nothing.")
public final class HealCommand implements Callable<Integer> {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--json", description = "Prints JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    String reply = endpoint.ask(HealCommand::askStatus);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(reply);
    } else {
      print(CommandJson.read(reply, HealingStatus.class), out);
    }
    return ExitStatus.DONE;
  }

  private static String askStatus(OperatorClient client) {
    if (!ServiceDirectory.lists(client.services(), SelfHealingCluster.SERVICE)) {
      throw new RuntimeFailure.Invalid(
          "this node runs no reconciler, because it has no provisioner; start it by `cusinart up`, or set healing.kubernetes.stateful-set");
    }
    return client.query(SelfHealingCluster.SERVICE, "status", "{}", TIMEOUT);
  }

  private static void print(HealingStatus status, PrintWriter out) {
    out.printf("%s reconciles; healing.mode is %s%n", status.leader(), status.mode());
    status.underWay().forEach(step -> out.println("under way: " + step));
    if (status.step().isEmpty()) {
      out.println("does nothing: " + status.reason());
    } else {
      out.printf(
          "%s %s: %s%n", status.acts() ? "next step" : "advises", status.step(), status.reason());
    }
  }
}
