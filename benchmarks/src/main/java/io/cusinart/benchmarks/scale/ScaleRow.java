package io.cusinart.benchmarks.scale;

/** A quantity that is measured at each size of a cluster. */
enum ScaleRow {
  FORMED("time to form", "s"),
  IDLE_CPU("idle: CPU time of a node", "ms/s"),
  IDLE_SEGMENTS("idle: messages of a node", "1/s"),
  CONNECTIONS("idle: connections of a node", ""),
  REMOVED("live nodes removed or exited", ""),
  JOIN_TIME("one join: time", "s"),
  JOIN_SEGMENTS("one join: messages", ""),
  JOIN_CONNECTIONS("one join: new connections", ""),
  JOIN_CPU("one join: CPU time of each member", "ms");

  private final String title;
  private final String unit;

  ScaleRow(String title, String unit) {
    this.title = title;
    this.unit = unit;
  }

  String title() {
    return title;
  }

  String unit() {
    return unit;
  }
}
