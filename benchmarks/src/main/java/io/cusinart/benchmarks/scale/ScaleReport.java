package io.cusinart.benchmarks.scale;

import io.cusinart.benchmarks.measure.Cell;
import io.cusinart.benchmarks.measure.Results;
import io.cusinart.benchmarks.measure.Table;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.function.Function;

/** Collects and formats the results of {@code bench scale}. Not thread-safe. */
public final class ScaleReport {

  private static final BenchmarkedSystem BASELINE = BenchmarkedSystem.PEKKO;
  private static final String NONE = "-";

  private final Map<Integer, Results<ScaleRow, BenchmarkedSystem>> bySize = new HashMap<>();
  private final List<String> descriptions = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private final ScalePlan plan;
  private final Consumer<String> progress;
  private boolean anyRemoved;

  /** Creates an empty report, which passes a line about each result to {@code progress}. */
  public ScaleReport(ScalePlan plan, Consumer<String> progress) {
    this.plan = plan;
    this.progress = progress;
  }

  void put(int size, ScaleRow row, BenchmarkedSystem system, double value) {
    // Adding zero turns a rounded -0.0 into 0.0.
    double figure = value + 0.0;
    resultsAt(size).put(row, system, figure);
    anyRemoved |= row == ScaleRow.REMOVED && figure > 0;
    String text = row.title() + " " + Table.number(figure) + " " + row.unit();
    progress.accept(subject(size, system) + text.strip());
  }

  /** Records why a system has no further figures. */
  void fail(int size, BenchmarkedSystem system, String reason) {
    resultsAt(size).put(ScaleRow.FORMED, system, new Cell.Missing("not formed", reason));
    failures.add("! " + subject(size, system) + reason);
    progress.accept(failures.getLast());
  }

  void describe(BenchmarkedSystem system, String description) {
    descriptions.add(ScalePlan.titleOf(system) + ": " + description);
  }

  /** Returns true if a figure is missing or a live node was removed. */
  public boolean failed() {
    return anyRemoved || !failures.isEmpty();
  }

  /** Returns the report as plain text. */
  public List<String> text() {
    return lines(Table::aligned);
  }

  /** Returns the report as Markdown. */
  public List<String> markdown() {
    return lines(grid -> Table.markdown(grid, 2));
  }

  private List<String> lines(Function<List<List<String>>, List<String>> format) {
    var lines = new ArrayList<String>();
    for (int size : plan.sizes()) {
      lines.addAll(format.apply(grid(size)));
      lines.add("");
    }
    failures.forEach(failure -> lines.addAll(List.of(failure, "")));
    descriptions.forEach(description -> lines.add("* " + description));
    lines.addAll(definitions());
    return lines;
  }

  private List<List<String>> grid(int size) {
    List<BenchmarkedSystem> compared =
        plan.systems().contains(BASELINE)
            ? plan.systems().stream().filter(each -> each != BASELINE).toList()
            : List.of();
    var head = new ArrayList<>(List.of(size + " nodes", "unit"));
    plan.systems().forEach(system -> head.add(ScalePlan.titleOf(system)));
    compared.forEach(system -> head.add(ScalePlan.titleOf(system) + "/Pekko"));
    var grid = new ArrayList<List<String>>(List.of(head));
    for (ScaleRow row : ScaleRow.values()) {
      var cells = new ArrayList<>(List.of(row.title(), row.unit()));
      plan.systems().forEach(system -> cells.add(cell(size, row, system)));
      compared.forEach(system -> cells.add(ratio(size, row, system)));
      grid.add(cells);
    }
    return grid;
  }

  private String cell(int size, ScaleRow row, BenchmarkedSystem system) {
    OptionalDouble figure = resultsAt(size).median(row, system);
    return figure.isPresent()
        ? Table.number(figure.getAsDouble())
        : resultsAt(size).missing(row, system).map(Cell.Missing::kind).orElse(NONE);
  }

  private String ratio(int size, ScaleRow row, BenchmarkedSystem system) {
    double figure = resultsAt(size).median(row, system).orElse(-1);
    double baseline = resultsAt(size).median(row, BASELINE).orElse(-1);
    return figure >= 0 && baseline > 0
        ? String.format(Locale.ROOT, "%.2f", figure / baseline)
        : NONE;
  }

  private List<String> definitions() {
    return String.format(
            Locale.ROOT,
            """
            * Each node is a process with %s and no AOT cache. The first node is the only seed.
            * Time to form: from the start of the first process until every node sees all as up, \
            without the time spent measuring smaller sizes. Nodes start %d at a time, when those \
            before them are up.
            * Idle: the mean of all nodes over %d s, beginning %4$s s after the cluster has formed, \
            or up to %5$d times that much later while its message rate is still falling.
            * Messages are TCP segments with data, and new connections are accepted TCP \
            connections. Both are counted by the kernel for the whole machine. A segment can \
            carry several messages. A connection of a node is an established socket of its process.
            * One join: one more node starts, and leaves again before the cluster grows. The time \
            ends when every node sees it. The costs are counted for %4$s s longer, extended up to \
            %5$d times while the message rate is well above the idle rate. The idle rate before \
            the join is subtracted, so noise can make them negative. The CPU time is the mean of \
            the earlier members.
            * Removed or exited: all nodes so far whose process ended, that reported their own \
            removal, or that most other nodes dropped.
            """,
            String.join(" ", ScaleCluster.JVM.jvmArgs()),
            ScalePlan.GROUP,
            plan.sample().toSeconds(),
            Table.number(plan.settling().toMillis() / 1e3),
            ScalePlan.MAX_EXTENSIONS)
        .lines()
        .toList();
  }

  private Results<ScaleRow, BenchmarkedSystem> resultsAt(int size) {
    return bySize.computeIfAbsent(size, _ -> new Results<>());
  }

  private static String subject(int size, BenchmarkedSystem system) {
    return ScalePlan.titleOf(system) + ", " + size + " nodes: ";
  }
}
