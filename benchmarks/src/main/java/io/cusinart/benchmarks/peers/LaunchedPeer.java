package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.cluster.ClusterConfig;
import io.cusinart.benchmarks.harness.Job;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.PeerMain;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.node.restarts.SupervisedProcess;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs this project as its users do: {@code cusinart node} and {@code cusinart submit}. */
final class LaunchedPeer {

  /** Describes the nodes, for readers of the results. */
  static final String NODES =
      "`cusinart node` with the defaults of `up`: the launcher's JVM options and AOT caches, child JVMs, code shipping and a data directory";

  private static final String PROPERTY = "bench.launched";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private LaunchedPeer() {}

  /** Returns the command that takes the place of {@link PeerMain} with these arguments. */
  static JavaCommand command(Launcher launcher, List<String> words) {
    JavaCommand command =
        switch (words.getFirst()) {
          case "member" -> node(launcher, words);
          case "worker" ->
              node(launcher, words)
                  .plusJvmArgs(
                      "-D%s=%s".formatted(Job.WORKER, words.get(1)),
                      "-D%s=%s".formatted(CusinartJobs.THREADS, JobScenario.THREADS));
          default -> launcher.command(submit(words));
        };
    return command
        .plusJvmArgs("-D" + PROPERTY + "=true")
        .plusJvmArgs(
            ClusterConfig.defaults().entrySet().stream()
                .map(each -> "-D" + each.getKey() + "=" + each.getValue())
                .toList());
  }

  /**
   * Returns a node with the settings that {@code up} gives its nodes; the launcher adds the same
   * JVM options. {@code up} itself would restart a killed node.
   */
  private static JavaCommand node(Launcher launcher, List<String> arguments) {
    int index = Integer.parseInt(arguments.get(1));
    String ports = arguments.get(2);
    var words = new ArrayList<>(List.of("node", "--name=m" + index));
    words.add("--data=" + Path.of(arguments.get(3), "data"));
    words.add("--port=" + ports.split(",", -1)[index]);
    members(ports).forEach(seed -> words.add("--seed=" + seed));
    words.add("--lib=" + Launcher.libraryOf(PeerMain.class));
    words.add("--lib=" + Launcher.libraryOf(CusinartPeer.class));
    return launcher
        .command(words)
        .plusJvmArgs(
            "-Dcusinart.cluster.size=" + members(ports).size(),
            "-D" + CodeSettings.SHIPPING + "=true",
            "-D" + SupervisedProcess.PROPERTY);
  }

  private static List<String> submit(List<String> arguments) {
    var words = new ArrayList<>(List.of("submit", "--local"));
    words.add("--at=" + members(arguments.get(1)).getFirst());
    words.add("--lib=" + Launcher.libraryOf(PeerMain.class));
    words.add("--main=" + PeerMain.class.getName());
    words.add(Launcher.libraryOf(CusinartPeer.class));
    words.addAll(arguments);
    return words;
  }

  /** The first port is that of the driver. */
  private static List<String> members(String ports) {
    return Stream.of(ports.split(",", -1))
        .skip(1)
        .map(port -> MemberAddress.HOST + ":" + port)
        .toList();
  }

  /** Waits until a node has joined its cluster, which {@code submit} requires. Blocks. */
  static void awaitUp(JavaProcess node) {
    var _ = node.awaitLine(line -> line.contains(" is up at "), "up", TIMEOUT);
  }

  /** Lets a node leave its cluster, and waits until its process has ended. */
  static void stop(JavaProcess node) {
    node.terminate();
    var _ = node.awaitExit(TIMEOUT);
  }

  /** Tests if {@link #command} has started this process. */
  static boolean isCurrentProcess() {
    return Boolean.getBoolean(PROPERTY);
  }
}
