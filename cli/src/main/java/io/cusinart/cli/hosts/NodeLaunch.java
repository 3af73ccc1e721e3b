package io.cusinart.cli.hosts;

import io.cusinart.cli.options.DriverMemory;
import io.cusinart.healing.plan.HealingSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line of the node on one host, as the file {@code launch} that {@code supervisor.sh}
 * reads. Immutable.
 *
 * @param fingerprint a digest of all that only a restart can change; seeds and size are not part of
 *     it
 */
record NodeLaunch(String text, String fingerprint) {

  private static final String ALL_ADDRESSES = "0.0.0.0";

  /**
   * Creates the launch of a node.
   *
   * @param libraries the paths of the user's jars in the release
   * @param java the home of the node's Java
   */
  static NodeLaunch of(
      SshHost host,
      HostFacts facts,
      HostedSettings settings,
      String release,
      List<String> libraries,
      String java) {
    // A public address behind NAT is on no interface, and a name may resolve to the loopback.
    String bind = facts.hasAddress(host.address()) ? host.address() : ALL_ADDRESSES;
    var arguments =
        new ArrayList<>(List.of("--name", host.name(), "--host", host.address(), "--bind", bind));
    libraries.forEach(jar -> arguments.addAll(List.of("--lib", "releases/" + release + "/" + jar)));
    var jvm = new ArrayList<String>();
    settings.publishedHostKeys().forEach(key -> jvm.add("-Dcusinart." + key + "=" + bind));
    int heapPercent = heapPercentOf(facts, settings);
    if (heapPercent != DriverMemory.LAUNCHER_PERCENT) {
      // The user's options follow, and so take precedence.
      jvm.add("-XX:MaxRAMPercentage=" + heapPercent);
    }
    jvm.addAll(settings.locale().jvmOptions(settings.options().jvm()));
    jvm.addAll(settings.options().jvm());
    String ports =
        Stream.concat(Stream.of(settings.nodePort()), settings.ports().keySet().stream())
            .distinct()
            .map(String::valueOf)
            .collect(Collectors.joining(" "));
    String command =
        assignment("release", release)
            + assignment("ports", ports)
            + assignment("export CUSINART_OPTS", String.join(" ", jvm))
            + "arguments=(%s)\n".formatted(HostShell.quote(arguments));
    String fingerprint = Sha256.of(command + settings.fixedText());
    return new NodeLaunch(
        command
            + assignment("export JAVA_HOME", java)
            + assignment("heap_percent", String.valueOf(heapPercent))
            + probeOf(bind, settings)
            + assignment("fingerprint", fingerprint),
        fingerprint);
  }

  /** Returns the settings of the liveness check, which a node that accepts a debugger lacks. */
  private static String probeOf(String bind, HostedSettings settings) {
    if (settings.options().jvm().stream().anyMatch(option -> option.contains("jdwp"))) {
      return "";
    }
    HealingSettings healing = settings.healing();
    long interval = Math.ceilDiv(healing.interval().toMillis(), 1_000);
    // The supervisor counts whole seconds, and sees a reply in the second after its probe.
    long silence = Math.max(interval + 2, Math.ceilDiv(healing.silence().toMillis(), 1_000));
    return assignment("probe_host", bind.equals(ALL_ADDRESSES) ? "127.0.0.1" : bind)
        + assignment("probe_port", String.valueOf(settings.nodePort()))
        + assignment("probe_interval", String.valueOf(interval))
        + assignment("max_silence", String.valueOf(silence));
  }

  /**
   * Returns the default heap as a share of the host's memory, which leaves room for programs. It is
   * never lowered for an existing node, whose stored data may need all of it.
   */
  private static int heapPercentOf(HostFacts facts, HostedSettings settings) {
    long memoryMib = facts.number("memory-mib").orElse(0);
    int fitting =
        memoryMib == 0
            ? DriverMemory.LAUNCHER_PERCENT
            : settings.driverMemory().heapPercent(memoryMib);
    return Math.clamp(
        facts.number("heap-percent").orElse(0), fitting, DriverMemory.LAUNCHER_PERCENT);
  }

  private static String assignment(String variable, String value) {
    return variable + "=" + HostShell.quote(List.of(value)) + "\n";
  }
}
