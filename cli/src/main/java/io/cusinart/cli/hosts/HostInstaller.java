package io.cusinart.cli.hosts;

import io.cusinart.cli.hosts.HostShell.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Brings the release to hosts, and a Java runtime to those that have none. Not thread-safe. */
final class HostInstaller {

  private static final Duration INSTALL_TIME = Duration.ofMinutes(60);

  private final HostShell shell;
  private final HostSurvey survey;
  private final Release release;
  private final JavaPolicy java;
  private final JavaCache cache;
  private final Consumer<String> out;

  HostInstaller(
      HostShell shell,
      HostSurvey survey,
      Release release,
      JavaPolicy java,
      JavaCache cache,
      Consumer<String> out) {
    this.shell = shell;
    this.survey = survey;
    this.release = release;
    this.java = java;
    this.cache = cache;
    this.out = out;
  }

  /** Returns the command line with which the node of a host uses what is installed. */
  NodeLaunch launchOf(SshHost host, HostedSettings settings) {
    return NodeLaunch.of(
        host, survey.factsOf(host), settings, release.id(), release.libraries(), javaOf(host));
  }

  String javaOf(SshHost host) {
    return java.homeOn(survey.factsOf(host));
  }

  String releaseId() {
    return release.id();
  }

  /** Tests if the node of a host was started with what this command would start it with. */
  boolean isCurrent(SshHost host, HostedSettings settings) {
    HostFacts facts = survey.factsOf(host);
    return facts.text("running").equals(launchOf(host, settings).fingerprint())
        && !java.requiresRestart(facts);
  }

  /** Installs what the hosts lack, and tries the Java of each with these JVM options. */
  void install(List<SshHost> hosts, List<String> jvm) throws InterruptedException {
    List<SshHost> lacking = lacking(hosts, release.id());
    if (!lacking.isEmpty()) {
      out.accept(
          "installing %s MiB on %s".formatted(release.bytes() >> 20, SshHost.namesOf(lacking)));
      send(lacking, Step.of("install", "release", release.id()), release.pack());
    }
    for (JavaRuntime runtime :
        hosts.stream().flatMap(host -> runtimeFor(host).stream()).distinct().toList()) {
      List<SshHost> users =
          hosts.stream().filter(host -> runtimeFor(host).equals(Optional.of(runtime))).toList();
      List<SshHost> without = lacking(users, runtime.id());
      if (!without.isEmpty()) {
        out.accept("installing a Java runtime on " + SshHost.namesOf(without));
        send(without, Step.of("install", "java", runtime.id()), cache.fileOf(runtime));
      }
    }
    HostShell.forEach(hosts, host -> tryJava(host, jvm));
  }

  private Optional<JavaRuntime> runtimeFor(SshHost host) {
    return java.runtimeFor(survey.factsOf(host));
  }

  private List<SshHost> lacking(List<SshHost> hosts, String id) {
    return hosts.stream()
        .filter(host -> !survey.factsOf(host).words("installed").contains(id))
        .toList();
  }

  private void send(List<SshHost> hosts, Step step, Path archive) {
    HostShell.forEach(
        hosts, host -> shell.run(host, step.withInput(archive).plusTime(INSTALL_TIME)));
  }

  private void tryJava(SshHost host, List<String> jvm) {
    Stream<String> program = Stream.of(release.id(), javaOf(host), RuntimeTrial.class.getName());
    HostFacts tried =
        shell.run(host, Step.of("try_java", Stream.concat(program, jvm.stream()).toList()));
    JavaPolicy.warningOf(tried).ifPresent(warning -> out.accept(host.name() + ": " + warning));
    Optional<String> failure = JvmFailure.reportedIn(tried);
    if (failure.isPresent()) {
      String remedy =
          survey.factsOf(host).has("java")
              ? "--java-home with another Java"
              : "--java with an archive for this host";
      throw new HostFailureException(
          host,
          "the Java in %s cannot run a node (%s), so no node was stopped or started; give %s%s"
              .formatted(
                  javaOf(host),
                  failure.get(),
                  remedy,
                  jvm.isEmpty() ? "" : ", or check --heap and --jvm-option"));
    }
  }
}
