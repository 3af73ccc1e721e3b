package io.cusinart.benchmarks.chat;

import io.cusinart.benchmarks.measure.Results;
import io.cusinart.benchmarks.measure.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * The results of a chat benchmark. Immutable once the run is over.
 *
 * @param loads the load average of the machine before each measurement
 */
public record ChatReport(ChatPlan plan, Results<ChatRow, ChatSystem> figures, List<String> loads) {

  /** Formats the results for a terminal. */
  public List<String> lines() {
    return Stream.of(Table.aligned(grid()), List.of(""), ratios()).flatMap(List::stream).toList();
  }

  /**
   * Formats the results for a file, with all details that are needed to verify them.
   *
   * @param environment lines about the machine and the software
   */
  public List<String> markdown(List<String> environment) {
    var lines = new ArrayList<>(List.of("# The chat server", "", "## Method", ""));
    Stream.of(
            environment,
            plan.lines(),
            List.of("load average before each: " + String.join("; ", loads)))
        .flatMap(List::stream)
        .forEach(line -> lines.add("* " + line));
    lines.addAll(List.of("", "## Figures", "", "Median of the rounds (least–greatest).", ""));
    lines.addAll(Table.markdown(grid(), 2));
    lines.addAll(List.of("", "## Ratios", ""));
    ratios().forEach(line -> lines.add("* " + line));
    lines.addAll(List.of("", "## What the rows mean", ""));
    rows().forEach(row -> lines.add("* **%s**: %s.".formatted(row.title().strip(), row.meaning())));
    return lines;
  }

  private List<ChatRow> rows() {
    return Stream.of(ChatRow.values()).filter(row -> plan.idle() > 0 || !row.ofCrowd()).toList();
  }

  private List<List<String>> grid() {
    var grid = new ArrayList<List<String>>();
    var head = new ArrayList<>(List.of("", "unit"));
    plan.systems().forEach(system -> head.add(system.title()));
    grid.add(head);
    for (ChatRow row : rows()) {
      var cells = new ArrayList<>(List.of(row.title(), row.unit()));
      plan.systems().forEach(system -> cells.add(cell(row, system)));
      grid.add(cells);
    }
    return grid;
  }

  private String cell(ChatRow row, ChatSystem system) {
    List<Double> rounds = figures.figures(row, system);
    if (rounds.isEmpty()) {
      return "-";
    }
    String median = Table.number(figures.median(row, system).orElseThrow());
    return rounds.size() == 1
        ? median
        : "%s (%s–%s)"
            .formatted(
                median,
                Table.number(Collections.min(rounds)),
                Table.number(Collections.max(rounds)));
  }

  private List<String> ratios() {
    var lines = new ArrayList<String>();
    for (ChatRow row : List.of(ChatRow.RATE_1, ChatRow.RATE_8, ChatRow.RATE_64)) {
      OptionalDouble ours = figures.median(row, ChatSystem.CUSINART);
      OptionalDouble bare = figures.median(row, ChatSystem.BARE);
      if (ours.isPresent() && bare.isPresent()) {
        double ratio = ours.getAsDouble() / bare.getAsDouble();
        lines.add(String.format(Locale.ROOT, "%s: %.2f × bare Netty", row.title(), ratio));
      }
    }
    return lines;
  }
}
