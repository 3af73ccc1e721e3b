package io.cusinart.files.internal.text;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** A CSV table with the number of its ranges, which tasks can read in parallel. Immutable. */
record DividedTable(String name, int ranges) {

  /** Returns the table with the most ranges, or a nameless one if no table has several. */
  static DividedTable largestOf(List<CsvRange> ranges) {
    var largest = new DividedTable("", 1);
    int count = 0;
    for (CsvRange each : ranges) {
      count = each.start().offset() == 0 ? 1 : count + 1;
      if (count > largest.ranges) {
        largest = new DividedTable(SplitText.nameOf(each.split()), count);
      }
    }
    return largest;
  }

  /** Returns an action that warns, at most once, that one task reads several ranges. */
  Runnable createWarning() {
    var warning =
        new InputWarning(
            "undivided " + name,
            "One task reads the whole CSV table %s, which %s tasks could share, because mapPartitions, collectPartitions, aggregate, a cache or a write sees its partitions; call repartition(%s) before that operation, or select the table with SplitOptions.withWholeObjects() to keep it in one partition"
                .formatted(name, ranges, ranges));
    var due = new AtomicBoolean(ranges > 1);
    return () -> {
      if (due.getAndSet(false)) {
        warning.log();
      }
    };
  }
}
