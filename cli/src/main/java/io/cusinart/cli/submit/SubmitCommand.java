package io.cusinart.cli.submit;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.driver.DriverProtocol;
import io.cusinart.cli.driver.ProgramLaunch;
import io.cusinart.cli.logging.ProgramLogging;
import io.cusinart.cli.options.ClassPathOption;
import io.cusinart.cli.options.ProgramFailure;
import io.cusinart.cli.options.TlsOption;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.datadir.TemporaryDirectory;
import io.cusinart.core.internal.client.ClientSettings;
import io.cusinart.core.internal.client.ClusterFinder;
import io.cusinart.core.internal.client.UpClusters;
import io.cusinart.core.internal.code.BuildClassLoader;
import io.cusinart.core.internal.code.CodeSettings;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TlsSettings;
import io.cusinart.testkit.process.ParentWatch;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs a source file or a jar in this process, where {@code Cusinart.connect()} finds the cluster,
 * or in a process on a worker, which runs this command in turn.
 */
@Command(
    name = "submit",
    mixinStandardHelpOptions = true,
    preprocessor = SubmitCommand.ExpandedWildcards.class,
    description =
        "Compiles and runs a program that calls Cusinart.connect(). Its code is shipped to the workers. Options must precede FILE.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  cusinart submit examples/App.java",
      "  cusinart submit --lib lib --detach Report.java --month 12"
    })
public final class SubmitCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "A .java file, or a jar with a Main-Class.")
  private Path file = Path.of("");

  @Parameters(index = "1..*", paramLabel = "ARG", description = "The arguments of the program.")
  private List<String> arguments = new ArrayList<>();

  @Option(
      names = "--main",
      paramLabel = "CLASS",
      description = "The class whose main method is run.")
  private @Nullable String mainClass;

  @Option(
      names = "--at",
      paramLabel = "HOST:PORT",
      description = "Address of a node of the cluster.")
  private @Nullable String at;

  @Option(
      names = "--dir",
      description =
          "The --dir of `up`. Default: cusinart-data, or else the profile of `up --hosts`, or else the only `up` on this machine.")
  private @Nullable Path directory;

  @Option(names = "--no-task-output", description = "Does not print the output of tasks.")
  private boolean noTaskOutput;

  @Option(
      names = "--file",
      paramLabel = "PATH",
      description =
          "A file or folder that main needs in its working directory if it runs on a worker; may be repeated.")
  private List<Path> files = new ArrayList<>();

  @Mixin private ProgramPlacement placement = new ProgramPlacement();
  @Mixin private ClassPathOption libraries = new ClassPathOption();
  @Mixin private EnvironmentOptions environment = new EnvironmentOptions();
  @Mixin private TlsOption tls = new TlsOption();
  @Spec private CommandSpec spec;

  /** Gives each jar of a wildcard that the shell has expanded its own {@code --lib}. */
  static final class ExpandedWildcards implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> stack,
        CommandSpec command,
        @Nullable ArgSpec option,
        Map<String, Object> info) {
      List<String> words = List.copyOf(stack).reversed();
      stack.clear();
      stack.addAll(SubmitArguments.of(words).normalize(words).reversed());
      return false;
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    if (isDriver()) {
      ParentWatch.exitWithParent();
      Optional.ofNullable(System.clearProperty(DriverProtocol.OPTIONS_FILE))
          .map(Path::of)
          .ifPresent(TemporaryDirectory::delete);
    }
    placement.check();
    files.forEach(SubmitCommand::requireExists);
    if (!Files.isRegularFile(file) || !(isSource() || hasExtension(".jar"))) {
      throw new IllegalArgumentException(
          "FILE must be a .java file or a jar, but %s %s"
              .formatted(file, Files.exists(file) ? "is neither" : "does not exist"));
    }
    environment.apply(spec.commandLine().getErr());
    configureConnection();
    List<Path> entries = libraries.entries();
    try {
      Path classes =
          isSource()
              ? Files.createDirectory(
                  TemporaryDirectory.deleteOnExit(TemporaryDirectory.create()).resolve("classes"))
              : file.toAbsolutePath();
      List<String> candidates =
          isSource() ? compile(entries, classes) : MainMethod.classNameIn(file).stream().toList();
      List<Path> classPath = Stream.concat(Stream.of(classes), entries.stream()).toList();
      // The loader stays open, because the program's shutdown hooks may still load classes.
      var loader = new BuildClassLoader(classPath, SubmitCommand.class.getClassLoader(), Set.of());
      MainMethod main = findMain(mainClass == null ? candidates : List.of(mainClass), loader);
      // From here on, settings include the program's application.conf.
      Thread.currentThread().setContextClassLoader(loader);
      OptionalInt remote = runInClusterIfNeeded(main, classPath);
      return remote.isPresent() ? remote.getAsInt() : run(main, loader);
    } catch (IOException failed) {
      throw new UncheckedIOException("%s cannot be prepared: %s".formatted(file, failed), failed);
    }
  }

  /** Tests if a worker has started this process. */
  private static boolean isDriver() {
    return System.getProperty(ClientSettings.DRIVER_OF) != null;
  }

  private static void requireExists(Path path) {
    if (!Files.isRegularFile(path) && !Files.isDirectory(path)) {
      throw new IllegalArgumentException(
          "--file must be a file or a folder, but %s %s"
              .formatted(path, Files.exists(path) ? "is neither" : "does not exist"));
    }
  }

  /** Returns the exit status if the program has run on a worker; empty if it is to run here. */
  private OptionalInt runInClusterIfNeeded(MainMethod main, List<Path> classPath)
      throws IOException {
    Optional<ClusterAccess> found = findCluster();
    if (found.isEmpty()) {
      return OptionalInt.empty();
    }
    try (ClusterAccess access = found.get()) {
      var remote =
          new RemoteSubmission(access, spec.commandLine().getOut(), spec.commandLine().getErr());
      Optional<String> obstacle =
          placement.isClusterRequested() || placement.isLocalRequested()
              ? Optional.empty()
              : ProgramPlacement.findObstacle(access);
      if (obstacle.isEmpty() && !placement.isClusterRequested()) {
        prepareLocalRun(access, remote);
        return OptionalInt.empty();
      }
      var contents = new ProgramFiles(remote::notice);
      contents.addClassPath(
          classPath, TemporaryDirectory.deleteOnExit(TemporaryDirectory.create()));
      contents.addFiles(files, Path.of("").toAbsolutePath());
      return OptionalInt.of(
          remote.run(file, launchOf(main, contents), contents, obstacle, placement.detaches()));
    }
  }

  /** Returns the cluster, unless the program runs here without a look at it, as with {@code up}. */
  private Optional<ClusterAccess> findCluster() {
    if (isDriver() || (at == null && directory != null && !placement.isClusterRequested())) {
      return Optional.empty();
    }
    try {
      NodeSettings configured = NodeSettings.defaults();
      if (at == null && directory == null && !configured.seeds().isEmpty()) {
        return Optional.of(ClusterAccess.of(configured.seeds(), configured));
      }
    } catch (IllegalArgumentException | ConfigException invalid) {
      if (placement.isClusterRequested()) {
        throw invalid;
      }
      // The program reports this if it uses these settings.
      return Optional.empty();
    }
    ClusterFinder finder = ClusterFinder.ofUser();
    boolean elsewhere = at != null || finder.findProfile().isPresent();
    return elsewhere || placement.isClusterRequested()
        ? Optional.of(ClusterAccess.of(finder.find(at, directory, null), tls))
        : Optional.empty();
  }

  private void prepareLocalRun(ClusterAccess access, RemoteSubmission remote) {
    TlsSettings certificate = access.settings().kernel().tls();
    // Without an address, the program finds the profile itself.
    if (access.hasProfile() && at != null) {
      System.setProperty(ClientSettings.ADDRESSES, String.join(",", access.addresses()));
      useCertificate(Path.of(certificate.directory()));
      ConfigFactory.invalidateCaches();
    }
    // Without TLS, the cluster is on this machine too.
    if (certificate.enabled() && !placement.isLocalRequested()) {
      remote.notice("main runs on this machine");
    }
  }

  private ProgramLaunch launchOf(MainMethod main, ProgramFiles contents) {
    return new ProgramLaunch(
        main.type().getName(),
        contents.jars(),
        contents.files(),
        arguments,
        environment.variableValues(),
        environment.propertyValues(),
        RemoteSubmission.ownLocale(),
        !noTaskOutput);
  }

  private static void useCertificate(Path certificate) {
    System.setProperty("cusinart.tls.enabled", "on");
    System.setProperty("cusinart.tls.directory", certificate.toString());
  }

  private boolean isSource() {
    return hasExtension(".java");
  }

  private boolean hasExtension(String extension) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(extension);
  }

  private void configureConnection() {
    if (at != null) {
      System.setProperty(ClientSettings.ADDRESSES, HostPort.of(at).toString());
    } else if (directory != null) {
      List<String> seeds = UpClusters.seedsOf(ClusterFinder.ofUser().findUp(directory));
      System.setProperty(ClientSettings.ADDRESSES, String.join(",", seeds));
    }
    Path certificate = tls.directory();
    if (certificate != null) {
      useCertificate(certificate);
    }
    if (noTaskOutput) {
      System.setProperty(CodeSettings.TASK_OUTPUT, "off");
    }
    ConfigFactory.invalidateCaches();
  }

  /** Returns the names of the classes that may have the main method, the most likely one first. */
  private List<String> compile(List<Path> entries, Path classes) throws IOException {
    Optional<List<String>> compiled =
        new SourceCompiler(file, entries, classes, spec.commandLine().getErr()).compile();
    if (compiled.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          file
              + " does not compile"
              + (arguments.contains("--lib") ? "; put --lib before the file" : ""));
    }
    SerializerIndex.write(classes, entries);
    String named = "." + String.valueOf(file.getFileName()).replaceFirst("(?i)\\.java$", "");
    return compiled.get().stream()
        .filter(name -> !name.contains("$"))
        .sorted(
            Comparator.comparing((String name) -> !("." + name).endsWith(named))
                .thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  private MainMethod findMain(List<String> candidates, ClassLoader loader) {
    for (String name : candidates) {
      try {
        Optional<MainMethod> main = MainMethod.of(Class.forName(name, false, loader));
        if (main.isPresent()) {
          return main.get();
        }
      } catch (ClassNotFoundException | LinkageError missing) {
        throw new RuntimeFailure.Invalid(
            "the class %s cannot be loaded (%s); check --main, and pass dependencies with --lib"
                .formatted(name, missing));
      }
    }
    throw new RuntimeFailure.Invalid(
        file + " has no main method; add one, or name its class with --main");
  }

  private int run(MainMethod main, ClassLoader loader) throws InterruptedException {
    environment.exportToTasks();
    ProgramLogging.enable(loader);
    return ProgramThreads.run(() -> invoke(main), spec.commandLine().getErr());
  }

  /** Tests if the JVM is stopping, as after Ctrl-C, which cancels the program's tasks. */
  private static boolean isShuttingDown() {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException _) {
      return true;
    }
  }

  private int invoke(MainMethod main) {
    PrintWriter err = spec.commandLine().getErr();
    try {
      main.invoke(arguments);
      return ExitStatus.DONE;
    } catch (InvocationTargetException | ExceptionInInitializerError failed) {
      Throwable thrown = Objects.requireNonNullElse(failed.getCause(), failed);
      if (thrown instanceof CancellationException && isShuttingDown()) {
        return ExitStatus.FAILED;
      }
      Thread thread = Thread.currentThread();
      // Without a handler of the program, that of a thread is its group.
      if (thread.getUncaughtExceptionHandler() instanceof ThreadGroup
          && Thread.getDefaultUncaughtExceptionHandler() == null) {
        ProgramFailure.print(thrown, err);
      } else {
        thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
      }
      if (thrown instanceof RuntimeFailure.ComputationFailed) {
        err.println(
            "cusinart submit: `cusinart replay` lists the failed tasks and runs them again locally");
      }
      return ExitStatus.FAILED;
    } catch (ReflectiveOperationException unusable) {
      throw new RuntimeFailure.Invalid(
          "%s needs a static main method, or a constructor without parameters"
              .formatted(main.type().getName()));
    }
  }
}
