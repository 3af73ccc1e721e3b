package io.cusinart.cli.admin;

import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.PlainWriter;
import io.cusinart.cli.terminal.TextInput;
import io.cusinart.core.operator.OperatorReply.RunReply;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs one computation by its class name and prints its result as JSON. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = "Runs a computation from the nodes' class path.")
public final class RunCommand implements Callable<Integer> {

  /** Outcome of a request whose class name or input is invalid; the detail has the reason. */
  private static final String INVALID = "Invalid";

  // Timeout of the request, longer than the engine's own limit of 5 minutes, so that it applies
  // only if the node has died.
  private static final Duration TIMEOUT = Duration.ofSeconds(310);

  @Parameters(
      paramLabel = "COMPUTATION",
      description = "Class name, such as io.cusinart.samples.primes.CountPrimes.")
  private String computation = "";

  @Option(
      names = "--input",
      paramLabel = "JSON",
      defaultValue = "null",
      description = "The input as JSON, - for stdin, or @FILE; default: null.")
  private String input = "null";

  @Mixin private Endpoint endpoint = new Endpoint();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    String json = TextInput.ofArgument(input);
    RunReply reply = endpoint.ask(client -> client.run(computation, json, TIMEOUT));
    if (reply.outcome().equals("Completed")) {
      PlainWriter.verbatim(spec.commandLine().getOut()).println(reply.resultJson());
      return ExitStatus.DONE;
    }
    String prefix = reply.outcome().equals(INVALID) ? "" : reply.outcome() + ": ";
    spec.commandLine().getErr().printf("cusinart run: %s%s%n", prefix, reply.detail());
    return statusOf(reply.outcome());
  }

  /**
   * Returns the exit status for an outcome. A task that was cancelled, or whose outcome is unknown,
   * may have run and may still be running.
   */
  public static int statusOf(String outcome) {
    return switch (outcome) {
      case "Completed" -> ExitStatus.DONE;
      case INVALID, "Rejected", "Failed" -> ExitStatus.FAILED;
      default -> ExitStatus.MAYBE_CHANGED;
    };
  }
}
