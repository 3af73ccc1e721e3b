package io.cusinart.benchmarks.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats numbers, and grids of cells as plain text or Markdown. Stateless. */
public final class Table {

  private Table() {}

  /** Formats a number with about three significant digits and a comma at the thousands. */
  public static String number(double value) {
    boolean whole = Math.abs(value) >= 100 || value == Math.rint(value);
    return String.format(Locale.ROOT, whole ? "%,.0f" : "%.1f", value);
  }

  /** Aligns the first two columns to the left and the others to the right. */
  public static List<String> aligned(List<List<String>> grid) {
    int[] widths =
        IntStream.range(0, grid.getFirst().size())
            .map(column -> grid.stream().mapToInt(row -> row.get(column).length()).max().orElse(0))
            .toArray();
    return grid.stream().map(row -> line(row, widths)).toList();
  }

  /**
   * Formats a grid as Markdown. Its first row is the header.
   *
   * @param textColumns the number of columns before those with numbers, which are right-aligned
   */
  public static List<String> markdown(List<List<String>> grid, int textColumns) {
    var lines = new ArrayList<String>();
    for (List<String> row : grid) {
      lines.add(row.stream().map(String::strip).collect(Collectors.joining(" | ", "| ", " |")));
    }
    lines.add(
        1, "|" + "---|".repeat(textColumns) + "---:|".repeat(grid.getFirst().size() - textColumns));
    return lines;
  }

  private static String line(List<String> row, int[] widths) {
    var line = new StringBuilder();
    for (int column = 0; column < widths.length; column++) {
      String padding = " ".repeat(widths[column] - row.get(column).length());
      line.append(column == 0 ? "" : "  ");
      line.append(column < 2 ? row.get(column) + padding : padding + row.get(column));
    }
    return line.toString().stripTrailing();
  }
}
