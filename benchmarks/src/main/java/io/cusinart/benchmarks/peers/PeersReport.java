package io.cusinart.benchmarks.peers;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.Medians;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the results of a comparison. Stateless. */
public final class PeersReport {

  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private PeersReport() {}

  /** Formats the results for a terminal: the table and its footnotes. */
  public static List<String> lines(PeersPlan plan, PeersResults results) {
    var table = new PeersTable(results.figures(), plan);
    var lines = new ArrayList<>(table.lines());
    lines.addAll(table.notes());
    return lines;
  }

  /**
   * Formats the results for a file, with all details that are needed to verify them.
   *
   * @param environment lines about the machine and the software
   */
  public static List<String> markdown(
      PeersPlan plan, List<String> environment, PeersResults results) {
    var table = new PeersTable(results.figures(), plan);
    var lines = new ArrayList<String>();
    lines.add(
        "# Comparison with other systems: "
            + plan.suite().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    section(lines, "Method");
    bullets(lines, environment);
    bullets(lines, plan.lines());
    bullets(lines, List.of("the machine before " + String.join("; ", results.loads())));
    section(lines, "Figures");
    lines.add("Median of the rounds (least–greatest).");
    lines.add("");
    lines.addAll(table.markdown());
    if (!table.notes().isEmpty()) {
      lines.add("");
      bullets(lines, table.notes());
    }
    if (!results.figures().notes().isEmpty()) {
      section(lines, "Measurements");
      bullets(lines, results.figures().notes());
    }
    section(lines, "What the rows mean");
    for (Metric metric : plan.metrics()) {
      lines.add("* **%s**: %s.".formatted(metric.title().strip(), metric.meaning()));
    }
    section(lines, "The systems");
    plan.systems().forEach(system -> system(lines, system, results));
    return lines;
  }

  private static void section(List<String> lines, String title) {
    lines.addAll(List.of("", "## " + title, ""));
  }

  private static void bullets(List<String> lines, List<String> texts) {
    texts.forEach(text -> lines.add("* " + text));
  }

  private static void system(List<String> lines, BenchmarkedSystem system, PeersResults results) {
    if (system == BenchmarkedSystem.CONTROL || system == BenchmarkedSystem.OTHER_BUILD) {
      String build = system == BenchmarkedSystem.CONTROL ? "a second copy" : "another build";
      lines.add("**%s**: %s of Cusinart, with the same settings".formatted(system.title(), build));
      lines.add("");
      return;
    }
    lines.add("**%s**, %s".formatted(system.title(), results.version(system)));
    lines.add("");
    bullets(lines, results.settings(system));
    if (!system.moreJvmArgs().isEmpty()) {
      lines.add("* JVMs also: `%s`".formatted(String.join(" ", system.moreJvmArgs())));
    }
    lines.add("");
  }

  /** Returns {@code {"made": […], "rows": {METRIC: {"unit": …, SYSTEM: {…}}}}}. */
  public static String json(PeersPlan plan, List<String> environment, PeersResults results) {
    ObjectNode root = MAPPER.createObjectNode();
    environment.forEach(root.putArray("made")::add);
    ObjectNode rows = root.putObject("rows");
    for (Metric metric : plan.metrics()) {
      ObjectNode row = rows.putObject(metric.name());
      row.put("title", metric.title().strip()).put("unit", metric.unit());
      for (BenchmarkedSystem system : plan.systems()) {
        row.set(system.name(), cell(metric, system, results));
      }
    }
    return root.toPrettyString();
  }

  private static ObjectNode cell(Metric metric, BenchmarkedSystem system, PeersResults results) {
    ObjectNode cell = MAPPER.createObjectNode();
    var figures = results.figures();
    figures.median(metric, system).ifPresent(median -> cell.put("median", median));
    Medians.of(figures.ratios(metric, BenchmarkedSystem.CUSINART, system))
        .ifPresent(ratio -> cell.put("ratio", ratio));
    ArrayNode rounds = cell.putArray("rounds");
    figures.figures(metric, system).forEach(rounds::add);
    figures
        .missing(metric, system)
        .ifPresent(missing -> cell.put(missing.kind(), missing.reason()));
    return cell;
  }
}
