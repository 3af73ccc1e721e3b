package io.cusinart.benchmarks.counts;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.OperationCost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The recorded counts of the operations, which a change may exceed by 5 %. Immutable.
 *
 * @param counts by names such as {@code no-op.bytecodes}
 */
public record CostBudget(Map<String, Long> counts) {

  /** The budget's file in the project. */
  public static final String FILE = "benchmarks/budget.txt";

  private static final int TOLERANCE_PERCENT = 5;
  private static final String RECORD = "`./cusinart bench counts --record`";
  private static final Pattern ENTRY = Pattern.compile("(\\S+) *= *([1-9][0-9]{0,17})");

  /** Makes a defensive copy of the map, in its order. */
  public CostBudget {
    counts = Collections.unmodifiableMap(new LinkedHashMap<>(counts));
  }

  /** Returns the budget that these costs meet exactly. */
  public static CostBudget of(List<OperationCost> costs) {
    var counts = new LinkedHashMap<String, Long>();
    for (OperationCost cost : costs) {
      counts.put(cost.operation() + ".bytecodes", Math.round(cost.bytecodes()));
      counts.put(cost.operation() + ".allocated-bytes", Math.round(cost.allocatedBytes()));
    }
    return new CostBudget(counts);
  }

  /** Parses the lines of the file. */
  public static CostBudget parse(List<String> lines) {
    var counts = new LinkedHashMap<String, Long>();
    for (String line : lines) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      var entry = ENTRY.matcher(line.strip());
      if (!entry.matches()) {
        throw new MeasurementFailure(
            "%s has the line [%s] instead of NAME = COUNT; correct it, or run %s"
                .formatted(FILE, line, RECORD));
      }
      counts.put(entry.group(1), Long.valueOf(entry.group(2)));
    }
    return new CostBudget(counts);
  }

  /** Returns the lines of the file. */
  public List<String> lines() {
    var lines = new ArrayList<String>();
    lines.add(
        "# The cost of one operation. .ci/run fails if a count is more than %s %% higher."
            .formatted(TOLERANCE_PERCENT));
    lines.add("# Written by %s with JDK %s.".formatted(RECORD, Runtime.version().feature()));
    counts.forEach((name, count) -> lines.add(name + " = " + count));
    return lines;
  }

  /** Returns a message for each count that is too high or has no budget. */
  public List<String> violations(List<OperationCost> costs) {
    var messages = new ArrayList<String>();
    of(costs)
        .counts
        .forEach((name, count) -> {
          Long budget = counts.get(name);
          if (budget == null) {
            messages.add("%s has no budget; run %s and commit %s".formatted(name, RECORD, FILE));
          } else if (100 * count > (100 + TOLERANCE_PERCENT) * budget) {
            messages.add(
                String.format(
                    Locale.ROOT,
                    "%s rose by %.1f %% from %,d to %,d, and the limit is %d %%; if that is intended, run %s and commit %s",
                    name,
                    100.0 * count / budget - 100,
                    budget,
                    count,
                    TOLERANCE_PERCENT,
                    RECORD,
                    FILE));
          }
        });
    return messages;
  }

  /** Returns a message for each count that is so low that the budget would hide a later rise. */
  public List<String> savings(List<OperationCost> costs) {
    return of(costs).counts.entrySet().stream()
        .filter(each ->
            100 * each.getValue()
                < (100 - TOLERANCE_PERCENT) * counts.getOrDefault(each.getKey(), 0L))
        .map(each ->
            "%s fell by more than %s %%; run %s to lower its budget"
                .formatted(each.getKey(), TOLERANCE_PERCENT, RECORD))
        .toList();
  }
}
