package io.cusinart.benchmarks;

import io.cusinart.benchmarks.measure.IdleWait;
import io.netty.util.Version;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Describes the machine and the software of a run. Stateless. */
final class Machine {

  private Machine() {}

  /**
   * Waits for an idle machine, and describes it. Each benchmark of time begins with this. Blocks.
   */
  static List<String> lines() {
    String state = IdleWait.await(System.err::println);
    var system = ManagementFactory.getOperatingSystemMXBean();
    String netty = Objects.requireNonNull(Version.identify().get("netty-common")).artifactVersion();
    return List.of(
        String.format(
            Locale.ROOT,
            "machine: %d cores, %s %s %s, %s and load average %.2f at the start",
            system.getAvailableProcessors(),
            system.getName(),
            system.getVersion(),
            system.getArch(),
            state,
            system.getSystemLoadAverage()),
        "software: JDK %s (%s), Pekko %s, Netty %s"
            .formatted(
                Runtime.version(),
                System.getProperty("java.vm.name"),
                org.apache.pekko.Version.current(),
                netty));
  }
}
