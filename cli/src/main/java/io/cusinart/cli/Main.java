package io.cusinart.cli;

import com.typesafe.config.ConfigException;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.admin.DrainCommand;
import io.cusinart.cli.admin.EntitiesCommand;
import io.cusinart.cli.admin.EventsCommand;
import io.cusinart.cli.admin.FilesCommand;
import io.cusinart.cli.admin.HealCommand;
import io.cusinart.cli.admin.JobsCommand;
import io.cusinart.cli.admin.LogsCommand;
import io.cusinart.cli.admin.ReplayCommand;
import io.cusinart.cli.admin.RestartCommand;
import io.cusinart.cli.admin.ResultsCommand;
import io.cusinart.cli.admin.RunCommand;
import io.cusinart.cli.admin.ShardsCommand;
import io.cusinart.cli.admin.StackCommand;
import io.cusinart.cli.admin.StateCommand;
import io.cusinart.cli.admin.StatusCommand;
import io.cusinart.cli.admin.TasksCommand;
import io.cusinart.cli.admin.WhyCommand;
import io.cusinart.cli.backup.BackupCommand;
import io.cusinart.cli.backup.RestoreCommand;
import io.cusinart.cli.ca.CaCommand;
import io.cusinart.cli.ca.InviteCommand;
import io.cusinart.cli.ca.JoinCommand;
import io.cusinart.cli.console.CtlCommand;
import io.cusinart.cli.demo.DemoCommand;
import io.cusinart.cli.drill.DrillCommand;
import io.cusinart.cli.hosts.DownCommand;
import io.cusinart.cli.hosts.OpenDashboardCommand;
import io.cusinart.cli.hotspots.HotspotsCommand;
import io.cusinart.cli.kvs.KvsCommand;
import io.cusinart.cli.log.LogCommand;
import io.cusinart.cli.logging.StallTolerantOutput;
import io.cusinart.cli.node.ChatCommand;
import io.cusinart.cli.node.KvsServerCommand;
import io.cusinart.cli.node.NodeCommand;
import io.cusinart.cli.submit.AttachCommand;
import io.cusinart.cli.submit.CancelCommand;
import io.cusinart.cli.submit.FetchCommand;
import io.cusinart.cli.submit.SubmitCommand;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.PlainWriter;
import io.cusinart.cli.terminal.Terminals;
import io.cusinart.cli.up.DirectoryInUseException;
import io.cusinart.cli.up.UpCommand;
import io.cusinart.core.code.CommonPoolThreads;
import io.cusinart.core.operator.debug.TaskStreams;
import io.cusinart.core.settings.WrongSettingsException;
import io.cusinart.core.support.NodeVersion;
import io.cusinart.process.ProcessFailure;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code cusinart} command. Exits with a status of {@link ExitStatus}. An error is printed to
 * stderr as one line that says what to do; invalid settings are one line each.
 */
@Command(
    name = "cusinart",
    mixinStandardHelpOptions = true,
    description = "Runs Java computations on a cluster as if it were one machine.",
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "",
    footerHeading = "%nTo begin, run these in two terminals:%n",
    footer = {"  cusinart up --nodes 3", "  cusinart submit examples/App.java"})
public final class Main implements Runnable {

  private static final List<CommandGroup> GROUPS =
      List.of(
          CommandGroup.of(
              "Start a cluster",
              DemoCommand.class,
              UpCommand.class,
              DownCommand.class,
              NodeCommand.class),
          CommandGroup.of(
              "Run programs",
              SubmitCommand.class,
              AttachCommand.class,
              FetchCommand.class,
              CancelCommand.class,
              RunCommand.class,
              ReplayCommand.class,
              ResultsCommand.class),
          CommandGroup.of(
              "Inspect a cluster",
              StatusCommand.class,
              OpenDashboardCommand.class,
              EventsCommand.class,
              LogsCommand.class,
              JobsCommand.class,
              TasksCommand.class,
              WhyCommand.class,
              StackCommand.class,
              HotspotsCommand.class),
          CommandGroup.of(
              "Use the stores and the chat",
              StateCommand.class,
              EntitiesCommand.class,
              KvsCommand.class,
              KvsServerCommand.class,
              LogCommand.class,
              FilesCommand.class,
              ChatCommand.class),
          CommandGroup.of(
                  "Operate a cluster",
                  CtlCommand.class,
                  ShardsCommand.class,
                  BackupCommand.class,
                  RestoreCommand.class,
                  DrainCommand.class,
                  RestartCommand.class,
                  HealCommand.class,
                  DrillCommand.class)
              // The launcher runs `bench` from its own module, on which this one must not depend.
              .withExternal("bench", "Measures the engine on this machine (in a checkout only)."),
          CommandGroup.of(
              "Manage certificates", CaCommand.class, InviteCommand.class, JoinCommand.class));

  private static final List<Class<?>> SUBCOMMANDS =
      GROUPS.stream().flatMap(group -> group.commands().stream()).toList();

  /** Commands that run a node in this process, and with it the code of users. */
  private static final Set<String> NODE_COMMANDS = Set.of("node", "chat", "kvs-server");

  /** Commands whose subcommand {@code serve} runs a node. */
  private static final Set<String> SERVING_COMMANDS = Set.of("log", "files");

  /** Commands that run the program of a user in this process. */
  private static final Set<String> PROGRAM_COMMANDS = Set.of("submit", "replay");

  @Spec private CommandSpec spec;

  /** Runs a command and exits with its status. */
  public static void main(String[] args) {
    CommonPoolThreads.install();
    // Formats numbers in messages as English text does. Programs that run in a node keep the locale
    // of the system.
    if (args.length > 0 && !runsNode(args) && !PROGRAM_COMMANDS.contains(args[0])) {
      Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
    }
    if (args.length > 0 && runsNode(args)) {
      StallTolerantOutput.install();
      TaskStreams.install();
    }
    // Logging must be initialized before another thread logs: otherwise Logback replays the first
    // lines with a warning.
    LoggerFactory.getILoggerFactory();
    var out = new PrintWriter(System.out, true, Terminals.readable(System.out.charset()));
    var err = new PrintWriter(System.err, true, Terminals.readable(System.err.charset()));
    System.exit(run(args, out, err));
  }

  /**
   * Returns true for the commands that run a node, which include the {@code serve} of a service.
   */
  private static boolean runsNode(String[] args) {
    return NODE_COMMANDS.contains(args[0])
        || (args.length > 1 && args[1].equals("serve") && SERVING_COMMANDS.contains(args[0]));
  }

  static int run(String[] args, PrintWriter out, PrintWriter err) {
    var line = new CommandLine(new Main());
    subcommands(args).forEach(line::addSubcommand);
    configure(line, out, err);
    line.getHelpSectionMap()
        .put(
            UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
            help -> GROUPS.stream().map(group -> group.render(help)).collect(Collectors.joining()));
    // An argument that begins with @ is plain text, or a file that the subcommand itself reads.
    line.setExpandAtFiles(false);
    Optional.ofNullable(line.getSubcommands().get("submit"))
        .ifPresent(submit -> submit.setStopAtPositional(true));
    Optional<String> broken =
        Arrays.stream(args).filter(each -> each.contains("\uFFFD")).findFirst();
    if (broken.isPresent()) {
      line.getErr()
          .printf(
              "cusinart: [%s] contains characters that could not be decoded; set LC_ALL=C.UTF-8 and"
                  + " repeat the command%n",
              broken.get());
      return ExitStatus.MISUSED;
    }
    return line.execute(args);
  }

  /**
   * Returns the requested subcommand, or all if there is none of that name. Inspecting all of them
   * takes longer than running most commands.
   */
  private static List<Class<?>> subcommands(String[] args) {
    return SUBCOMMANDS.stream()
        .filter(each -> args.length > 0 && nameOf(each).equals(args[0]))
        .findFirst()
        .<List<Class<?>>>map(List::of)
        .orElse(SUBCOMMANDS);
  }

  private static String nameOf(Class<?> command) {
    return command.getAnnotation(Command.class).name();
  }

  /** Makes the command and its subcommands print errors in the style of this command. */
  static CommandLine configure(CommandLine line, PrintWriter out, PrintWriter err) {
    provideVersion(line);
    line.setOut(new PlainWriter(out));
    line.setErr(new PlainWriter(err));
    line.setExecutionStrategy(parsed -> {
      if (parsed.asCommandLineList().stream().anyMatch(Main::printsVerbatim)) {
        line.setOut(out);
      }
      return new CommandLine.RunLast().execute(parsed);
    });
    line.setParameterExceptionHandler((misuse, _) -> reportMisuse(misuse));
    line.setExecutionExceptionHandler((thrown, failing, _) -> reportFailure(thrown, failing));
    return line;
  }

  /** Tests if the output is JSON, which is data, or the help, which has colors of its own. */
  private static boolean printsVerbatim(CommandLine command) {
    return command.isUsageHelpRequested() || command.getParseResult().hasMatchedOption("--json");
  }

  /** Gives the option {@code --version} of a command and its subcommands its text. */
  private static void provideVersion(CommandLine line) {
    line.getCommandSpec().versionProvider(() -> new String[] {"cusinart " + NodeVersion.current()});
    line.getSubcommands().values().forEach(Main::provideVersion);
  }

  /** Reports that a subcommand is missing. */
  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing");
  }

  private static int reportMisuse(ParameterException misuse) {
    CommandLine command = misuse.getCommandLine();
    command
        .getErr()
        .printf(
            "%s: %s; see `%s --help`%n",
            command.getCommandSpec().qualifiedName(),
            misuse.getMessage(),
            command.getCommandSpec().qualifiedName());
    return ExitStatus.MISUSED;
  }

  private static int reportFailure(Exception thrown, CommandLine command) {
    String name = command.getCommandSpec().qualifiedName();
    LoggerFactory.getLogger(Main.class).debug("{} failed", name, thrown);
    describe(thrown).forEach(line -> command.getErr().printf("%s: %s%n", name, line));
    return switch (thrown) {
      case IllegalArgumentException _, ConfigException _ -> ExitStatus.MISUSED;
      case RuntimeFailure.Indeterminate _ -> ExitStatus.MAYBE_CHANGED;
      default -> ExitStatus.FAILED;
    };
  }

  /** Returns one line, or one for each setting that is invalid. */
  private static List<String> describe(Exception thrown) {
    return thrown instanceof WrongSettingsException wrong
        ? wrong.refusals()
        : List.of(messageOf(thrown));
  }

  private static String messageOf(Exception thrown) {
    String message = oneLine(String.valueOf(thrown.getMessage()));
    return switch (thrown) {
      // The following lines are the last output of the process, which shows the reason.
      case ProcessFailure failure -> String.valueOf(failure.getMessage());
      case ConfigException _ -> message + "; correct that setting in CUSINART_OPTS";
      case IllegalArgumentException _,
          RuntimeFailure _,
          DirectoryInUseException _,
          UncheckedIOException _ ->
          message;
      default ->
          "unexpected %s: %s; set CUSINART_OPTS=-Dcusinart.log.level=DEBUG for details"
              .formatted(thrown.getClass().getSimpleName(), message);
    };
  }

  /** Joins the lines of a message, which may contain text of libraries and users. */
  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
