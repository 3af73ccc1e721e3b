package io.cusinart.cli.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.childjvms.CommandJvm;
import io.cusinart.childjvms.JvmTuning;
import io.cusinart.cli.logging.ProgramLogging;
import io.cusinart.cli.options.ClassPathOption;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.Replay;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.operator.debug.FailedTask;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.operator.debug.TaskRecording;
import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.storage.files.OutputFile;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.ShutdownGuard;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Stack;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists failed tasks, or runs one again on this machine. */
@Command(
    name = "replay",
    mixinStandardHelpOptions = true,
    preprocessor = ReplayCommand.ExpandedWildcards.class,
    description =
        "Runs a failed or running task again on this machine, with its exact input. To test a fix, pass the edited .java file with --lib. Without TASK, lists the latest failed tasks.")
public final class ReplayCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "TASK",
      description = "Id of the task, such as t-1f2e3d-42, or a file of --out.")
  private @Nullable String task;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Saves the task for Replay.of(path).run() instead of running it.")
  private @Nullable Path saved;

  @Option(
      names = "--debug",
      paramLabel = "PORT",
      description =
          "Waits for a Java debugger at this loopback port before it runs the task; 0 picks a free one.")
  private @Nullable Integer debugPort;

  @Option(
      names = "-D",
      paramLabel = "KEY=VALUE",
      mapFallbackValue = "",
      description = "A system property for the task; may be repeated.")
  private Map<String, String> properties = new LinkedHashMap<>();

  /**
   * The build with which the task of a file ran, as this command passes it on to a debugged JVM.
   */
  @Option(names = "--original-build", hidden = true)
  private List<Path> originalBuild = new ArrayList<>();

  @Mixin private ClassPathOption libraries = new ClassPathOption();
  @Mixin private Endpoint endpoint = new Endpoint();
  @Spec private CommandSpec spec;

  /** Gives each jar of a wildcard that the shell has expanded its own {@code --lib}. */
  static final class ExpandedWildcards implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> stack,
        CommandSpec command,
        @Nullable ArgSpec option,
        Map<String, Object> info) {
      var words = new ArrayList<String>();
      while (!stack.isEmpty()) {
        String word = stack.pop();
        boolean afterLibrary = words.size() >= 2 && words.get(words.size() - 2).equals("--lib");
        if (afterLibrary
            && !word.startsWith("-")
            && word.toLowerCase(Locale.ROOT).endsWith(".jar")) {
          words.add("--lib");
        }
        words.add(word);
      }
      stack.addAll(words.reversed());
      return false;
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    if (debugPort != null && (debugPort < 0 || debugPort > 65_535)) {
      throw new IllegalArgumentException("--debug must be 0 to 65535 but is " + debugPort);
    }
    if (properties.containsKey("")) {
      throw new IllegalArgumentException("-D needs the name of a property, as in -Dkey=value");
    }
    if (task == null) {
      return listFailures();
    }
    try {
      boolean isId = task.startsWith("t-") && !Files.exists(Path.of(task));
      Path directory = TemporaryDirectory.deleteOnExit(TemporaryDirectory.create());
      return isId
          ? fetch(TaskId.parse(task), directory)
          : run(Path.of(task), originalBuild, directory);
    } catch (IOException failed) {
      throw new UncheckedIOException("the task cannot be saved or started: " + failed, failed);
    }
  }

  private int listFailures() {
    PrintWriter out = spec.commandLine().getOut();
    List<FailedTask> failures =
        new WorkerQueries(endpoint, spec.commandLine().getErr())
                .askAll(ReplayCommands.SERVICE, ReplayCommands.LIST, Map.of(), FailedTask[].class)
                .stream()
                .flatMap(answer -> Arrays.stream(answer.reply()))
                .sorted(Comparator.comparingLong(each -> -each.summary().epochMillis()))
                .limit(ReplayCommands.MAX_LISTED)
                .toList();
    new FailedTaskTable(failures, System.currentTimeMillis()).lines().forEach(out::println);
    return ExitStatus.DONE;
  }

  private int fetch(TaskId id, Path directory) throws IOException, InterruptedException {
    TaskDownload download = TaskDownload.find(endpoint, id, spec.commandLine().getErr());
    Path file = download.saveRecording(directory.resolve(id + ".cusinart"));
    List<CodeFile> build = TaskRecording.read(file).code().files();
    if (saved != null) {
      save(file, OutputFile.of(saved));
      spec.commandLine()
          .getOut()
          .printf("saved %s; run it with Replay.of(Path.of(\"%s\")).run()%n", id, saved);
      return ExitStatus.DONE;
    }
    return run(file, saveBuild(download, build, directory), directory);
  }

  /** The input may be secret, so the copy is private, whatever mode an earlier file had. */
  private static void save(Path recording, OutputFile target) throws IOException {
    if (target.stream()) {
      try (OutputStream out = target.openStream()) {
        Files.copy(recording, out);
      }
    } else {
      new AtomicFile(target.path()).replace(Files.readAllBytes(recording));
    }
  }

  /** A build that {@code --lib} replaces serves only for comparison, so it may be gone. */
  private List<Path> saveBuild(TaskDownload download, List<CodeFile> build, Path directory)
      throws IOException {
    boolean replaced = !libraries.entriesWithoutSources().isEmpty();
    try {
      return download.saveBuild(build, directory);
    } catch (RuntimeFailure gone) {
      if (replaced) {
        return List.of();
      }
      throw gone;
    }
  }

  private int run(Path file, List<Path> build, Path directory)
      throws IOException, InterruptedException {
    TaskRecording recording = TaskRecording.read(file);
    PrintWriter err = spec.commandLine().getErr();
    ReplayClassPath classPath = ReplayClassPath.of(build, libraries, directory, err);
    if (debugPort != null) {
      return runUnderDebugger(file, classPath, debugPort);
    }
    properties.forEach(System::setProperty);
    ClassLoader loader = classPath.createLoader(!recording.code().files().isEmpty());
    Thread.currentThread().setContextClassLoader(loader);
    ProgramLogging.enable(loader);
    return new ReplayRun(recording.summary(), spec.commandLine().getOut(), err)
        .run(Replay.of(file), classPath);
  }

  /** Runs this command again in a JVM with a JDWP agent, which prints its port and waits. */
  private int runUnderDebugger(Path file, ReplayClassPath classPath, int port)
      throws IOException, InterruptedException {
    var arguments = new ArrayList<>(List.of("replay", file.toAbsolutePath().toString()));
    classPath.entries().forEach(entry -> arguments.addAll(List.of("--lib", entry.toString())));
    classPath.original().forEach(entry -> arguments.add("--original-build=" + entry));
    properties.forEach((key, value) -> arguments.add("-D" + key + "=" + value));
    JavaCommand command =
        CommandJvm.create()
            .unwatched()
            .plusJvmArgs(JvmTuning.permissions())
            .plusJvmArgs(
                "-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:" + port)
            .withArgs(arguments);
    Process child = new ProcessBuilder(command.commandLine()).inheritIO().start();
    ShutdownGuard guard = ShutdownGuard.run("stop the replay", child::destroyForcibly);
    try {
      return child.waitFor();
    } finally {
      guard.remove();
    }
  }
}
