package io.cusinart.cli.admin;

import io.cusinart.cli.node.FilesServeCommand;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.files.internal.objects.LeasedSpace;
import io.cusinart.files.internal.repair.StoreStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The commands of the file store. */
@Command(
    name = "files",
    mixinStandardHelpOptions = true,
    description = "Serves, fills and inspects the replicated file store for S3 clients and tasks.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {FilesServeCommand.class, FilesCopyCommand.class})
public final class FilesCommand implements Runnable {

  static final String DEFAULT_NODE = "127.0.0.1:19000";

  private static final Duration TIMEOUT = Duration.ofSeconds(25);
  private static final String ROW = "%-24s %-10s %10s %10s %12s%s%n";
  private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing");
  }

  @Command(
      name = "status",
      mixinStandardHelpOptions = true,
      description = "Shows space, missing copies and lost keys.")
  void status(
      @Mixin Endpoint endpoint,
      @Option(names = "--json", description = "Prints JSON.") boolean json) {
    String reply =
        endpoint.orPreset(DEFAULT_NODE).ask(node -> node.query("files", "status", "{}", TIMEOUT));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(reply);
    } else {
      print(ShardList.parse(reply, StoreStatus.class), out);
    }
    out.flush();
  }

  private static void print(StoreStatus status, PrintWriter out) {
    out.printf(
        "buckets: %s, objects: %s, size: %s, directory: %s of heap%n",
        status.buckets(), status.objects(), size(status.bytes()), size(status.directoryBytes()));
    out.printf(ROW, "NODE", "STATE", "CHUNKS", "MISSING", "FREE", "");
    for (StoreStatus.NodeLine each : status.nodes()) {
      String free = each.state().equals("down") ? "-" : size(each.freeBytes());
      String foreign =
          each.foreignFiles() == 0
              ? ""
              : "  keeps %s files of another store".formatted(each.foreignFiles());
      String leased =
          each.leasedBytes() == 0
              ? ""
              : "  frees %s when leases end".formatted(size(each.leasedBytes()));
      out.printf(
          ROW, each.name(), each.state(), each.chunks(), each.missing(), free, leased + foreign);
    }
    for (StoreStatus.NodeLine each : status.nodes()) {
      if (!each.shortage().isEmpty()) {
        out.printf(
            "%s is full: %s; %s%n",
            each.name(),
            HealthIssue.oneLine(each.shortage(), 200),
            LeasedSpace.adviseOnFullDisk(each.leasedBytes(), "enlarge its disk"));
      }
    }
    status.lostKeys().forEach(each -> out.println("lost: " + HealthIssue.oneLine(each, 1_100)));
    boolean checking = status.nodes().stream().anyMatch(each -> each.state().equals("checking"));
    out.println(
        status
            .findProblem()
            .orElse(checking ? "nodes are checking their copies" : "no copies are missing"));
  }

  static String size(long bytes) {
    double value = bytes / 1_024.0;
    int unit = 0;
    for (; value >= 1_024 && unit < UNITS.size() - 1; unit++) {
      value /= 1_024;
    }
    return String.format(Locale.ROOT, "%.1f %s", value, UNITS.get(unit));
  }
}
