package io.cusinart.cli.hotspots;

import io.cusinart.core.operator.history.InputTime;
import io.cusinart.core.operator.history.RunTimes;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The slowest inputs of a program on all workers, as text. Immutable.
 *
 * @param byNode the reply of each worker, by its name
 */
record SlowestInputTable(Map<String, RunTimes> byNode) {
  private static final int ROWS = 5;

  private record Row(String node, InputTime time) {
    String input() {
      return time.input().isEmpty() ? "-" : time.input();
    }
  }

  /** Returns a heading and the table; nothing if there is no input. */
  List<String> lines() {
    List<Row> rows = slowest();
    if (rows.isEmpty()) {
      return List.of();
    }
    String format =
        "%%9s  %%9s  %%-%ss  %%-%ss  %%-%ss  %%s"
            .formatted(
                widthOf("INPUT", rows.stream().map(Row::input)),
                widthOf("NODE", rows.stream().map(Row::node)),
                widthOf("TASK", rows.stream().map(each -> each.time().task())));
    String header = format.formatted("TIME", "JOB MEAN", "INPUT", "NODE", "TASK", "JOB");
    return Stream.concat(
            Stream.of("slowest inputs:", header), rows.stream().map(each -> lineOf(each, format)))
        .toList();
  }

  /** A task with several attempts is listed with the longest one. */
  private List<Row> slowest() {
    var listed = new HashSet<String>();
    return byNode.entrySet().stream()
        .flatMap(each -> each.getValue().slowest().stream().map(it -> new Row(each.getKey(), it)))
        .sorted(Comparator.comparingLong(each -> -each.time().micros()))
        .filter(each -> listed.add(each.time().task()))
        .limit(ROWS)
        .toList();
  }

  private static int widthOf(String header, Stream<String> cells) {
    return cells.mapToInt(String::length).reduce(header.length(), Math::max);
  }

  private String lineOf(Row row, String format) {
    InputTime time = row.time();
    return format.formatted(
        durationOf((double) time.micros()),
        meanOf(time.job()),
        row.input(),
        row.node(),
        time.task(),
        time.job());
  }

  private String meanOf(String job) {
    List<RunTimes.Total> totals =
        byNode.values().stream()
            .flatMap(each -> each.totals().stream())
            .filter(each -> each.job().equals(job))
            .toList();
    long inputs = totals.stream().mapToLong(RunTimes.Total::inputs).sum();
    double micros = totals.stream().mapToDouble(RunTimes.Total::micros).sum();
    return inputs == 0 ? "-" : durationOf(micros / inputs);
  }

  private static String durationOf(double micros) {
    if (micros >= 1e6) {
      return String.format(Locale.ROOT, "%.1f s", micros / 1e6);
    }
    return String.format(Locale.ROOT, micros >= 1e3 ? "%.1f ms" : "%.3f ms", micros / 1e3);
  }
}
