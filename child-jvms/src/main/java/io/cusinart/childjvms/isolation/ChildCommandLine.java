package io.cusinart.childjvms.isolation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.cusinart.childjvms.ArgumentFile;
import io.cusinart.childjvms.CommandJvm;
import io.cusinart.childjvms.JvmTuning;
import io.cusinart.core.Cusinart;
import io.cusinart.core.code.BuildClassLoader;
import io.cusinart.core.code.environment.BuildEnvironment;
import io.cusinart.core.code.environment.JdkProperties;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.node.programs.ClientSupport;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.settings.DataSettings;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.files.PrivateFiles;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.process.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts child JVMs with the classes, options and settings of their worker, and finds their crash
 * reports. Thread-safe.
 *
 * @param loader the loader of the worker's own classes
 */
record ChildCommandLine(NodeSettings worker, KernelServices node, ClassLoader loader) {
  private static final int MAX_REPORTS = 100;

  /** The options that change what code does. Other properties stay off the command line. */
  private static final Pattern INHERITED_OPTION =
      Pattern.compile(
          "(-[ed]s?a|-(en|dis)able|-Xss|--add-|--enable-|-D(java|jdk|sun|user|file)\\.).*");

  /** The properties of the worker, except those that configure it as a node or as a process. */
  private static final Pattern INHERITED_PROPERTY =
      Pattern.compile(
          "-D(?=cusinart\\.log\\.|(?!cusinart|config\\.|pekko\\.))([^=]+)=?(.*)", Pattern.DOTALL);

  /** The properties of a program that would configure the child's own client or log. */
  private static final Pattern RUNTIME_PROPERTY =
      Pattern.compile("(cusinart|config|pekko|logback|slf4j)\\..*");

  private static final List<String> INHERITED_SETTINGS =
      List.of(
          "serialization",
          "code.shipping",
          "execution.cpu-threads",
          "cluster.remove-after",
          "shared.max-disk",
          "results",
          "files.lease",
          "kvs.shards",
          "log-service.shards");

  /** Returns the size of the largest value, with room for the rest of its message. */
  int maxMessageBytes() {
    return (int)
        Math.min(Integer.MAX_VALUE, worker.kernel().serialization().maxBytes() + (4L << 20));
  }

  String host() {
    return HostPort.of(address()).host();
  }

  private String address() {
    return node.service(Cusinart.class).self().address();
  }

  /**
   * Starts a child that connects to this socket, and writes to the log of the worker. The caller
   * deletes the folder of the socket, which may get a further file.
   */
  Process start(
      long heapBytes, Path socket, ChildJvms.@Nullable Build build, ProgramEnvironment environment)
      throws IOException {
    ProgramEnvironment passed = passedTo(build, environment);
    var words =
        new ArrayList<>(
            JavaCommand.of(ChildMain.class)
                .unwatched()
                .withClassPath(classPath())
                .plusJvmArgs(JvmTuning.forNode(List.of(), List.of()))
                .withAotCache()
                .plusJvmArgs(optionsFor(passed, socket.resolveSibling("options")))
                .plusJvmArgs("-XX:+UseSerialGC", "-Xmx" + (heapBytes >> 20) + "m")
                .plusJvmArgs(CommandJvm.crashReportOptions())
                .plusJvmArgs(prepareReports())
                .withArgs(socket.toString())
                .commandLine());
    words.add(1, HostMemory.claimOption(heapBytes));
    var command = new ProcessBuilder(words).inheritIO().redirectInput(new File("/dev/null"));
    command.environment().putAll(passed.variables());
    command.environment().keySet().removeAll(CommandJvm.OPTION_VARIABLES);
    Process child = command.start();
    // An earlier process may have had the same id.
    var _ = reportOf(child.pid()).toFile().delete();
    try {
      Files.writeString(Path.of("/proc/" + child.pid() + "/oom_score_adj"), "1000");
    } catch (IOException _) {
      // Only Linux can be told to kill the child before its worker when memory runs out.
    }
    return child;
  }

  /** A build keeps the values of its program, also after that has ended. */
  private static ProgramEnvironment passedTo(
      ChildJvms.@Nullable Build build, ProgramEnvironment environment) {
    return build == null ? environment : BuildEnvironment.of(build.loader()).passed();
  }

  /** Returns the worker's options, and then those for the program's properties of the JDK. */
  private static List<String> optionsFor(ProgramEnvironment passed, Path file) throws IOException {
    var ofJdk = new HashMap<>(passed.properties());
    ofJdk.keySet().removeIf(name -> !JdkProperties.needsOwnJvm(name));
    var options =
        new ArrayList<>(ownOptions().filter(INHERITED_OPTION.asMatchPredicate()).toList());
    // The worker's locale for formats would take precedence over the program's general one.
    ofJdk
        .keySet()
        .forEach(name -> options.removeIf(each -> each.startsWith("-D" + name + ".format=")));
    if (!ofJdk.isEmpty()) {
      options.add(ArgumentFile.write(ofJdk, file));
    }
    return options;
  }

  /**
   * Returns the option that names the folder of reports. If that cannot be made private, there is
   * none, and a report goes where that of the worker would.
   */
  private List<String> prepareReports() {
    var _ = reports().toFile().mkdirs();
    return PrivateFiles.restrict(reports())
        ? List.of("-XX:ErrorFile=" + reports().toString().replace("%", "%%") + "/hs_err_pid%p.log")
        : List.of();
  }

  private static Stream<String> ownOptions() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream();
  }

  /** The jars of {@code --lib} come last, so that the AOT cache still applies. */
  private String classPath() {
    Stream<String> libraries =
        loader instanceof URLClassLoader jars ? pathsOf(jars).stream() : Stream.empty();
    return Stream.concat(Stream.of(System.getProperty("java.class.path", "")), libraries)
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static List<String> pathsOf(URLClassLoader jars) {
    return Stream.of(jars.getURLs())
        .map(url -> Path.of(URI.create(url.toString())).toString())
        .toList();
  }

  /** Returns the first message to a child. The build is null for the worker's own classes. */
  ChildMessage.Setup setupOf(
      ChildJvms.@Nullable Build build, ProgramEnvironment environment, List<String> recordings) {
    var properties = new HashMap<String, String>();
    ownOptions()
        .map(INHERITED_PROPERTY::matcher)
        .filter(Matcher::matches)
        .forEach(each -> properties.put(each.group(1), each.group(2)));
    ProgramEnvironment passed = passedTo(build, environment);
    var overlay = new HashMap<String, String>();
    passed
        .properties()
        .forEach((name, value) ->
            (RUNTIME_PROPERTY.matcher(name).matches() ? overlay : properties).put(name, value));
    Optional<BuildClassLoader> shipped =
        Optional.ofNullable(build).map(each -> (BuildClassLoader) each.loader());
    return new ChildMessage.Setup(
        worker.name().value(),
        clientConfig().root().render(ConfigRenderOptions.concise()),
        properties,
        shipped.map(ChildCommandLine::pathsOf).orElse(List.of()),
        shipped.map(BuildClassLoader::serviceTypes).orElse(Set.of()),
        new ProgramEnvironment(passed.variables(), overlay),
        environment,
        recordings);
  }

  /** Returns the settings of the child's client, which uses the certificate of its worker. */
  private Config clientConfig() {
    Optional<TlsIdentity> tls = node.findService(TlsIdentity.class);
    int random = ThreadLocalRandom.current().nextInt();
    Config config =
        ConfigFactory.parseMap(
            Map.of(
                ClientSupport.CHILD_JVM,
                true,
                "cusinart.node.name",
                tls.map(each -> each.self().clientName(random)).orElse(worker.name()).value(),
                "cusinart.node.seeds",
                List.of(address()),
                "cusinart.node.host",
                worker.host(),
                "cusinart.node.bind",
                worker.bind(),
                "cusinart.tls.enabled",
                tls.isPresent(),
                "cusinart.tls.directory",
                CommandJvm.certificateOf(worker).map(Path::toString).orElse("")));
    for (String key : INHERITED_SETTINGS) {
      config = config.withFallback(node.config().withOnlyPath("cusinart." + key));
    }
    return config;
  }

  private Path reportOf(long pid) {
    return reports().resolve("hs_err_pid" + pid + ".log");
  }

  private Path reports() {
    DataSettings data = worker.kernel().data();
    return Path.of(data.isKept() ? data.directory() : "", "crash-reports").toAbsolutePath();
  }

  /**
   * Returns the report of a child that has exited, and deletes the oldest ones beyond the limit.
   */
  Optional<Path> findCrashReport(long pid) {
    Path report = reportOf(pid);
    File[] all = Files.exists(report) ? reports().toFile().listFiles() : null;
    Stream.ofNullable(all)
        .flatMap(Stream::of)
        .sorted(Comparator.comparingLong(File::lastModified).reversed())
        .skip(MAX_REPORTS)
        .forEach(File::delete);
    return Optional.of(report).filter(_ -> all != null);
  }
}
