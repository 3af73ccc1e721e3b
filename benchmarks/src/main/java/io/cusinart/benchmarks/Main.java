package io.cusinart.benchmarks;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.measure.IdleWait;
import io.cusinart.process.ProcessFailure;
import java.io.PrintWriter;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code cusinart bench} command. Exit status 0: measured, and no task was lost; 1: failed, or
 * tasks were lost; 2: wrong arguments.
 */
@Command(
    name = "cusinart bench",
    mixinStandardHelpOptions = true,
    description = "Measures Cusinart on this machine.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      OverloadCommand.class,
      CodeCommand.class,
      CountsCommand.class,
      FeaturesBenchCommand.class,
      TasksBenchCommand.class,
      PeersCommand.class,
      ClientsBenchCommand.class,
      GranularityBenchCommand.class,
      JobsBenchCommand.class,
      DataflowBenchCommand.class,
      ScaleBenchCommand.class,
      StateBenchCommand.class,
      CrawlerBenchCommand.class,
      ActorsBenchCommand.class,
      FilesBenchCommand.class,
      RaftBenchCommand.class,
      KvsBenchCommand.class,
      LogBenchCommand.class,
      ChatBenchCommand.class
    })
public final class Main implements Runnable {

  private static final int FAILED = 1;
  private static final int USAGE_ERROR = 2;
  private static final String IDLE_WAIT_SECONDS = "300";

  @Spec private CommandSpec spec;

  @Option(
      names = "--idle-wait",
      paramLabel = "SECONDS",
      scope = CommandLine.ScopeType.INHERIT,
      description =
          "The longest wait for an idle machine before times are measured. Default: "
              + IDLE_WAIT_SECONDS
              + ".")
  void setIdleWait(int seconds) {
    if (seconds < 0) {
      throw new ParameterException(
          spec.commandLine(), "--idle-wait must be 0 or more but is " + seconds);
    }
    System.setProperty(IdleWait.DEADLINE, Integer.toString(seconds));
  }

  /** Runs one command and ends the JVM with its status. */
  public static void main(String[] args) {
    // Initializes logging before other threads use it; otherwise the first lines are replayed with
    // a warning.
    LoggerFactory.getILoggerFactory();
    var out = new PrintWriter(System.out, true, System.out.charset());
    var err = new PrintWriter(System.err, true, System.err.charset());
    System.setProperty(IdleWait.DEADLINE, IDLE_WAIT_SECONDS);
    System.exit(run(args, out, err));
  }

  static int run(String[] args, PrintWriter out, PrintWriter err) {
    var line = new CommandLine(new Main());
    line.setOut(out);
    line.setErr(err);
    line.setParameterExceptionHandler((wrong, _) -> reportUsageError(wrong));
    line.setExecutionExceptionHandler((thrown, failing, _) -> reportFailure(thrown, failing));
    return line.execute(args);
  }

  /** Reports that a subcommand is missing. */
  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing");
  }

  private static int reportUsageError(ParameterException wrong) {
    String name = wrong.getCommandLine().getCommandSpec().qualifiedName();
    wrong
        .getCommandLine()
        .getErr()
        .printf("%s: %s; see `%s --help`%n", name, wrong.getMessage(), name);
    return USAGE_ERROR;
  }

  private static int reportFailure(Exception thrown, CommandLine command) {
    String name = command.getCommandSpec().qualifiedName();
    LoggerFactory.getLogger(Main.class).debug("{} ended with", name, thrown);
    String text =
        switch (thrown) {
          case MeasurementFailure _, ProcessFailure _, IllegalArgumentException _ ->
              thrown.getMessage();
          default -> thrown.toString();
        };
    command.getErr().printf("%s: %s%n", name, text);
    return thrown instanceof IllegalArgumentException ? USAGE_ERROR : FAILED;
  }
}
