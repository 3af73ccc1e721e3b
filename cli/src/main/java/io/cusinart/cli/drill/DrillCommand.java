package io.cusinart.cli.drill;

import io.cusinart.cli.options.TlsOption;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.joining.client.ClusterFinder;
import io.cusinart.core.joining.client.UpClusters;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.NodeSettings;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Injects a fault into a cluster of {@code up} under load and measures the recovery.
 *
 * <p>The drill connects as a client, and submits 60 tasks of 50 ms per second for each node. A
 * partition lasts until the majority has removed the node.
 */
@Command(
    name = "drill",
    mixinStandardHelpOptions = true,
    description = "Breaks a node of a running `up` under load and measures the recovery.")
public final class DrillCommand implements Callable<Integer> {

  private static final int MAX_TIMEOUT_SECONDS = 3_600;

  @Parameters(
      paramLabel = "FAULT",
      description = "kill (SIGKILL), pause (SIGSTOP), or partition, which needs `up --relays`.")
  private String fault = "";

  @Option(
      names = "--node",
      paramLabel = "NAME",
      description = "The node to break; default: the last.")
  private @Nullable String node;

  @Option(
      names = "--dir",
      description = "The --dir of `up`. Default: cusinart-data, or your only running `up`.")
  private @Nullable Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "Time for the recovery; default: ${DEFAULT-VALUE}.")
  private int timeout;

  @Option(names = "--json", description = "Prints one JSON object and nothing else.")
  private boolean json;

  @Mixin private TlsOption tls = new TlsOption();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if (timeout < 1 || timeout > MAX_TIMEOUT_SECONDS) {
      throw new IllegalArgumentException(
          "--timeout must be 1 to %d but is %d".formatted(MAX_TIMEOUT_SECONDS, timeout));
    }
    Path ofUp = ClusterFinder.ofUser().findUp(directory).directory();
    UpClusters.requireNotKilled(ofUp, false);
    var drill = new Drill(ofUp, fault, Optional.ofNullable(node), Duration.ofSeconds(timeout));
    DrillReport report = drill.run(tls.applyTo(NodeSettings.defaults()));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(CommandJson.write(report));
    } else {
      report.lines().forEach(out::println);
    }
    if (!report.passed()) {
      spec.commandLine()
          .getErr()
          .println(
              "cusinart drill: the node is not back, or tasks have no result; see `cusinart heal` and `cusinart events`");
    }
    return report.passed() ? ExitStatus.DONE : ExitStatus.FAILED;
  }
}
