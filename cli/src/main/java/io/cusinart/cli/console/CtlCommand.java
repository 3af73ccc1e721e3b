package io.cusinart.cli.console;

import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.InputLines;
import io.cusinart.cli.terminal.Terminals;
import io.cusinart.core.console.CommandTokenizer;
import io.cusinart.core.console.ConfigurationView;
import io.cusinart.core.console.ConsoleClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows and changes the live settings of a node. */
@Command(
    name = "ctl",
    mixinStandardHelpOptions = true,
    description = "Shows and changes the settings of running nodes.",
    footer = {
      "Without a command it reads commands: get MODULE::KEY, set MODULE::KEY VALUE,",
      "reset MODULE::KEY, list [MODULE], help [MODULE], history [NUMBER].",
      "Words that begin with - go after --, as in `ctl -- set Chat::Offset -1`.",
      "A key of cluster.toml, such as execution.queue-bound, may stand for MODULE::KEY."
    })
public final class CtlCommand implements Callable<Integer> {

  @Mixin private ConsoleOption console = new ConsoleOption();

  @Option(names = "--all-nodes", description = "Applies the command to all nodes of the cluster.")
  private boolean allNodes;

  @Option(names = "--yes", description = "Confirms changes that would need confirmation.")
  private boolean yes;

  @Parameters(
      arity = "0..*",
      paramLabel = "COMMAND",
      description =
          "A single command. Without it, commands are read from the terminal or from stdin.")
  private List<String> command = new ArrayList<>();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    try (ConsoleRouter client = console.router(err)) {
      if (!command.isEmpty()) {
        return run(client, CommandTokenizer.join(withOptions(command)), out, err);
      }
      if (Terminals.interactive()) {
        new InteractiveConsole(client, this::withOptions).run();
        return 0;
      }
      return runLines(client, out, err);
    }
  }

  /**
   * Runs the commands of stdin. A refused command does not stop the following ones, but is
   * reflected in the exit status.
   */
  private int runLines(ConsoleRouter client, PrintWriter out, PrintWriter err) {
    int status = ExitStatus.DONE;
    try {
      var in = InputLines.ofCommands();
      for (String line; (line = in.next().orElse(null)) != null && !isEnd(line); ) {
        status = Math.max(status, run(client, withOptions(line), out, err));
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException("stdin cannot be read", unreadable);
    }
    return status;
  }

  static boolean isEnd(String line) {
    return line.strip().matches("exit|quit");
  }

  private List<String> withOptions(List<String> words) {
    var all = new ArrayList<>(words);
    if (allNodes) {
      all.add("--all-nodes");
    }
    if (yes) {
      all.add("--yes");
    }
    return all;
  }

  private String withOptions(String line) {
    return line + (allNodes ? " --all-nodes" : "") + (yes ? " --yes" : "");
  }

  /**
   * Prints the reply, to stderr unless the command was carried out, and returns the exit status.
   */
  private static int run(ConsoleRouter client, String line, PrintWriter out, PrintWriter err) {
    ConfigurationView view = client.ask(line);
    switch (view.kind()) {
      case DONE -> view.lines().forEach(out::println);
      case REFUSED -> view.lines().forEach(err::println);
      case ASKS -> view.lines().forEach(each -> err.println(each + " (confirm with --yes)"));
    }
    out.flush();
    err.flush();
    return statusOf(line, view);
  }

  /**
   * Returns the exit status for a command and its reply. A node refuses an invalid change in one
   * line, before it forwards it. If several nodes have replied, some may have made the change.
   */
  public static int statusOf(String line, ConfigurationView view) {
    if (view.kind() == ConfigurationView.Kind.DONE) {
      return ExitStatus.DONE;
    }
    boolean forwarded = view.lines().size() > 1 && ConsoleClient.changesAllNodes(line);
    return forwarded ? ExitStatus.MAYBE_CHANGED : ExitStatus.FAILED;
  }
}
