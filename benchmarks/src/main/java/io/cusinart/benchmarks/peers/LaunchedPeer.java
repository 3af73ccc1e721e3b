package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.cluster.ClusterConfig;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.PeerMain;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs this project as its users do: {@code cusinart node} and {@code cusinart submit}. */
final class LaunchedPeer {

  private static final String PROPERTY = "bench.launched";
  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

  private LaunchedPeer() {}

  /** Returns the command that takes the place of {@link PeerMain} with these arguments. */
  static JavaCommand command(Launcher launcher, List<String> words) {
    List<String> arguments =
        words.getFirst().equals("member")
            ? node(Integer.parseInt(words.get(1)), words.get(2))
            : submit(words);
    JavaCommand command = launcher.command(arguments).plusJvmArgs("-D" + PROPERTY + "=true");
    return command.plusJvmArgs(
        ClusterConfig.defaults().entrySet().stream()
            .map(each -> "-D" + each.getKey() + "=" + each.getValue())
            .toList());
  }

  private static List<String> node(int index, String ports) {
    var words = new ArrayList<>(List.of("node", "--name=m" + index));
    words.add("--port=" + ports.split(",", -1)[index]);
    members(ports).forEach(seed -> words.add("--seed=" + seed));
    words.add("--lib=" + Launcher.libraryOf(PeerMain.class));
    words.add("--lib=" + Launcher.libraryOf(CusinartPeer.class));
    return words;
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
    var _ = node.awaitLine(line -> line.contains(" is up at "), "up", START_TIMEOUT);
  }

  /** Tests if {@link #command} has started this process. */
  static boolean isCurrentProcess() {
    return Boolean.getBoolean(PROPERTY);
  }
}
