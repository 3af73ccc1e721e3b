package io.cusinart.cli.admin;

import io.cusinart.core.health.LoadReport;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.services.HealthIssue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and their health issues as {@code status} prints them, for clusters of any size.
 * Workers come before clients, and node-2 before node-10. Immutable.
 */
final class NodeTable {

  private static final List<String> HEADER =
      List.of(
          "NODE", "ADDRESS", "STATE", "CPU", "HEAP", "QUEUED", "RUNNING", "DONE", "FAILED",
          "VERSION", "");
  private static final int TEXT_COLUMNS = 3;
  private static final int NOTES_COLUMN = HEADER.size() - 1;

  /** Number of nodes for which the issue of one check is printed in full. */
  private static final int ISSUES_SHOWN = 3;

  private static final Comparator<String> BY_NAME =
      Comparator.comparing((String name) -> name.replaceFirst("[0-9]+$", ""))
          .thenComparingInt(String::length)
          .thenComparing(Comparator.naturalOrder());

  private final List<NodeLine> nodes;
  private final String leader;
  private final FailureList failures;

  NodeTable(Status status, FailureList failures) {
    this.failures = failures;
    this.nodes =
        status.nodes().stream()
            .sorted(
                Comparator.comparing((NodeLine line) -> !line.node().worker())
                    .thenComparing(line -> line.node().id().value(), BY_NAME))
            .toList();
    this.leader = status.leader();
  }

  /** Returns the header and a line for each node. Each column is as wide as its longest cell. */
  List<String> rows() {
    var rows = new ArrayList<>(List.of(HEADER));
    nodes.forEach(line -> rows.add(cellsOf(line)));
    int[] widths =
        IntStream.range(0, NOTES_COLUMN)
            .map(column -> rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0))
            .toArray();
    return rows.stream().map(row -> align(row, widths)).toList();
  }

  private static String align(List<String> cells, int[] widths) {
    var line = new StringJoiner("  ");
    for (int column = 0; column < widths.length; column++) {
      String cell = cells.get(column);
      String padding = " ".repeat(widths[column] - cell.length());
      line.add(column < TEXT_COLUMNS ? cell + padding : padding + cell);
    }
    return line.add(cells.get(NOTES_COLUMN)).toString().stripTrailing();
  }

  private List<String> cellsOf(NodeLine line) {
    @Nullable LoadReport load = line.load();
    String notes =
        (line.node().worker() ? "" : "client ")
            + (line.node().address().equals(leader) ? "leads membership " : "")
            + (load == null || load.stuck() == 0 ? "" : "stuck tasks: " + load.stuck() + " ")
            + String.join(" ", line.node().labels().stream().sorted().toList());
    return List.of(
        line.node().id().value(),
        line.node().address(),
        line.node().state().toString().toLowerCase(Locale.ROOT),
        load == null || load.cpuLoad() < 0 ? "-" : Math.round(load.cpuLoad() * 100) + "%",
        load == null
            ? "-"
            : (load.heapUsedBytes() >> 20) + "/" + (load.heapMaxBytes() >> 20) + " MB",
        load == null ? "-" : Integer.toString(load.queued()),
        load == null ? "-" : Integer.toString(load.running()),
        load == null ? "-" : Long.toString(load.completed()),
        load == null ? "-" : failures.failedOn(line.node().id()).map(String::valueOf).orElse("-"),
        Objects.requireNonNullElse(line.version(), "unknown"),
        notes);
  }

  /**
   * Returns a line for each health issue. If one check has an issue on many nodes, as on a full
   * disk that they share, one line names the nodes after the first few.
   */
  List<String> issues() {
    var lines = new ArrayList<String>();
    Map<String, List<String>> nodesByKind = new LinkedHashMap<>();
    for (NodeLine line : nodes) {
      for (HealthIssue issue : line.reasons()) {
        String kind = (issue.blocking() ? "is not ready" : "warns") + ": " + issue.check();
        List<String> names = nodesByKind.computeIfAbsent(kind, _ -> new ArrayList<>());
        if (!names.contains(line.node().id().value())) {
          names.add(line.node().id().value());
        }
        if (names.size() <= ISSUES_SHOWN) {
          lines.add("%s %s: %s".formatted(line.node().id(), kind, issue.text()));
        }
      }
    }
    nodesByKind.forEach((kind, names) -> {
      if (names.size() > ISSUES_SHOWN) {
        String others = String.join(", ", names.subList(ISSUES_SHOWN, names.size()));
        lines.add("each of %s also %s; --json has the details".formatted(others, kind));
      }
    });
    return lines;
  }
}
