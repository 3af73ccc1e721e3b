package io.cusinart.cli.submit;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.cusinart.childjvms.driver.DriverProtocol;
import io.cusinart.childjvms.driver.DriverWatch;
import io.cusinart.childjvms.driver.ProgramLaunch;
import io.cusinart.cli.hotspots.ProgramHotspots;
import io.cusinart.cli.options.ClassPathOption;
import io.cusinart.cli.options.TlsOption;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.joining.client.ClientSettings;
import io.cusinart.core.joining.client.ClusterFinder;
import io.cusinart.core.joining.client.UpClusters;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TlsSettings;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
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
      description =
          "Address of a node of the cluster, which is also the first choice for running main.")
  private @Nullable String at;

  @Option(
      names = "--dir",
      description =
          "The --dir of `up`. Default: cusinart-data, or else the profile of `up --hosts`, or else the only `up` on this machine.")
  private @Nullable Path directory;

  @Option(names = "--no-task-output", description = "Does not print the output of tasks.")
  private boolean noTaskOutput;

  @Option(
      names = "--isolate",
      description =
          "Runs all tasks in child JVMs of the workers, so that a crash or a full heap fails only its input.")
  private boolean isolate;

  @Option(
      names = "--hotspots",
      description =
          "Profiles the workers while the program runs, as `cusinart hotspots` does, and lists its slowest inputs.")
  private boolean hotspots;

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
      DriverWatch.start(spec.commandLine().getErr());
      Optional.ofNullable(System.clearProperty(DriverProtocol.OPTIONS_FILE))
          .map(Path::of)
          .ifPresent(TemporaryDirectory::delete);
    }
    placement.check();
    if (hotspots && placement.detaches()) {
      throw new IllegalArgumentException(
          "--hotspots waits for the program, and --detach does not; run `cusinart hotspots` while it runs");
    }
    files.forEach(SubmitCommand::requireExists);
    LocalProgram.checkFile(file);
    PrintWriter err = spec.commandLine().getErr();
    if (isolate) {
      // As a property, it also reaches a main that runs on a worker.
      environment.addProperty(CodeSettings.ISOLATE_ALL + "=on");
    }
    Optional<ProgramHotspots> profiler =
        hotspots ? Optional.of(new ProgramHotspots()) : Optional.empty();
    profiler.ifPresent(each -> environment.addProperty(each.property()));
    environment.apply(err);
    configureConnection();
    try {
      LocalProgram program =
          LocalProgram.load(file, libraries.entries(), mainClass, arguments, err);
      // From here on, settings include the program's application.conf.
      Thread.currentThread().setContextClassLoader(program.loader());
      profiler.ifPresent(each -> each.recordUntilExit(endpoint(), err));
      OptionalInt remote = runInClusterIfNeeded(program);
      if (remote.isPresent()) {
        return remote.getAsInt();
      }
      environment.exportToTasks();
      return program.run(arguments, err);
    } catch (IOException failed) {
      throw new UncheckedIOException("%s cannot be prepared: %s".formatted(file, failed), failed);
    }
  }

  private Endpoint endpoint() {
    List<String> seeds = NodeSettings.defaults().seeds();
    String node = at == null && directory == null && !seeds.isEmpty() ? seeds.getFirst() : at;
    return new Endpoint(node, directory, tls);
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
  private OptionalInt runInClusterIfNeeded(LocalProgram program) throws IOException {
    Optional<ClusterAccess> found = findCluster();
    if (found.isEmpty()) {
      return OptionalInt.empty();
    }
    try (ClusterAccess access = found.get()) {
      var remote =
          new RemoteSubmission(
              access,
              at != null,
              placement.restarts(),
              spec.commandLine().getOut(),
              spec.commandLine().getErr());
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
          program.classPath(), TemporaryDirectory.deleteOnExit(TemporaryDirectory.create()));
      contents.addFiles(files, Path.of("").toAbsolutePath());
      return OptionalInt.of(
          remote.run(
              file, launchOf(program.main(), contents), contents, obstacle, placement.detaches()));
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
      // This access is never closed, so that a tunnel lasts as long as the program.
      ClusterAccess lasting = ClusterAccess.of(ClusterFinder.ofUser().find(at, null, null), tls);
      System.setProperty(ClientSettings.ADDRESSES, lasting.routeTo(access.addresses().getFirst()));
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
}
