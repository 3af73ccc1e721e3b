package io.cusinart.benchmarks.chat;

import java.util.Arrays;
import java.util.List;

/** A row of the results: a measured quantity with its unit. */
enum ChatRow {
  RATE_1(
      "room: 1 line in flight",
      "lines/s",
      "lines delivered to all clients together; one client writes"
          + " the next line when it has received its own"),
  RATE_8("room: 8 lines in flight", "lines/s", "the same, with the writer 8 lines ahead"),
  RATE_64("room: 64 lines in flight", "lines/s", "the same, with the writer 64 lines ahead"),
  P50(
      "room, 100 lines/s: p50",
      "ms",
      "from when a line was due until a client has received it,"
          + " over all clients; one client writes"),
  P99("room, 100 lines/s: p99", "ms", "the same"),
  P99_SECOND(
      "  of the median second",
      "ms",
      "the median of the 99th percentiles of each second, which"
          + " excludes pauses of the machine"),
  CROWD_P50(
      "crowd, 5 lines/s: p50",
      "ms",
      "the same in the crowd; the active clients write in" + " turn, the idle ones only read"),
  CROWD_P99("crowd, 5 lines/s: p99", "ms", "the same"),
  CROWD_P99_SECOND("  of the median second", "ms", "as above"),
  CROWD_RESIDENT("crowd: server resident", "MB", "VmRSS of the server after these measurements"),
  CROWD_HEAP(
      "crowd: heap, each idle one",
      "KB",
      "the growth of the live heap with the idle clients," + " divided by their number"),
  CROWD_RESIDENT_EACH("crowd: resident, each idle one", "KB", "the growth of VmRSS, likewise");

  private final String title;
  private final String unit;
  private final String meaning;

  ChatRow(String title, String unit, String meaning) {
    this.title = title;
    this.unit = unit;
    this.meaning = meaning;
  }

  String title() {
    return title;
  }

  String unit() {
    return unit;
  }

  String meaning() {
    return meaning;
  }

  /** Returns true if this row is measured with idle clients, false if without. */
  boolean ofCrowd() {
    return name().startsWith("CROWD");
  }

  static List<ChatRow> of(boolean crowd) {
    return Arrays.stream(values()).filter(row -> row.ofCrowd() == crowd).toList();
  }
}
