package io.cusinart.benchmarks.dataflow;

import io.cusinart.benchmarks.measure.ComparisonMethod;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The systems that {@code bench dataflow} compares, in the order of its tables. */
public enum DataflowSystem {
  /** Datasets on the nodes of {@code cusinart up}. */
  CUSINART("Cusinart"),
  /** DuckDB in one process. It runs only TPC-H. */
  DUCKDB("DuckDB"),
  /** Spark's Java RDD API. */
  SPARK_RDD("Spark RDD"),
  /** Spark's DataFrame API, with SQL. It runs only TPC-H. */
  SPARK_DATAFRAME("Spark DataFrame"),
  /** Loops on one thread, which give the expected answers for generated input. */
  PLAIN("plain loops"),
  /** Another build of Cusinart. */
  OTHER_BUILD("other build"),
  /** A second copy of {@link #CUSINART}, which differs from it only by the error of measurement. */
  CONTROL("control");

  private final String title;

  DataflowSystem(String title) {
    this.title = title;
  }

  /** Returns Cusinart, these peers, and the other build and the control if they take part. */
  static List<DataflowSystem> comparedBy(ComparisonMethod method, Set<DataflowSystem> peers) {
    Set<DataflowSystem> systems = EnumSet.of(CUSINART);
    systems.addAll(peers);
    if (method.otherBuild().isPresent()) {
      systems.add(OTHER_BUILD);
    }
    if (method.hasControl(!peers.isEmpty())) {
      systems.add(CONTROL);
    }
    return List.copyOf(systems);
  }

  /** Tests if this is a build of Cusinart. */
  boolean isCusinart() {
    return this == CUSINART || this == OTHER_BUILD || this == CONTROL;
  }

  /** Returns the name in reports. */
  public String title() {
    return title;
  }

  /** Returns the name on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
