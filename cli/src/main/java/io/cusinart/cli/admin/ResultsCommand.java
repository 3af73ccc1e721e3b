package io.cusinart.cli.admin;

import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.internal.results.ResultCommands;
import io.cusinart.core.serialization.json.CommandJson;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Deletes the stored results of resumable jobs. */
@Command(
    name = "results",
    mixinStandardHelpOptions = true,
    description = "Deletes stored results of jobs with keys, so that they are computed again.")
public final class ResultsCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Parameters(index = "0", paramLabel = "ACTION", description = "The only action is delete.")
  private String action = "";

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Deletes the results whose keys begin with this text.")
  private @Nullable String prefix;

  @Option(names = "--all", description = "Deletes the results of all jobs and programs.")
  private boolean all;

  @Mixin private Endpoint endpoint = new Endpoint();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if (!action.equals(ResultCommands.DELETE)) {
      throw new ParameterException(
          spec.commandLine(), "ACTION must be delete but is [" + action + "]");
    }
    // An empty prefix, as from an unset shell variable, must not delete everything.
    if (prefix == null ? !all : all || prefix.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "pass either --prefix with at least one character, or --all");
    }
    String json = CommandJson.write(new ResultCommands.Deletion(all ? "" : prefix));
    String count =
        endpoint.ask(client -> client.change(ResultCommands.SERVICE, action, json, TIMEOUT));
    PrintWriter out = spec.commandLine().getOut();
    out.println("results deleted: " + count);
    out.flush();
    return ExitStatus.DONE;
  }
}
