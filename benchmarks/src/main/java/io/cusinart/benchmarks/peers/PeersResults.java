package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.measure.Results;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The results of a comparison: figures, versions and settings of the systems. Not thread-safe. */
public final class PeersResults {

  private final Results<Metric, BenchmarkedSystem> figures = new Results<>();
  private final Map<BenchmarkedSystem, String> versions = new EnumMap<>(BenchmarkedSystem.class);
  private final Map<BenchmarkedSystem, List<String>> settings =
      new EnumMap<>(BenchmarkedSystem.class);
  private final List<String> loads = new ArrayList<>();
  private boolean failed;

  Results<Metric, BenchmarkedSystem> figures() {
    return figures;
  }

  void version(BenchmarkedSystem system, String version) {
    versions.put(system, version);
    settings.put(system, new ArrayList<>());
  }

  void setting(BenchmarkedSystem system, String text) {
    settings.computeIfAbsent(system, _ -> new ArrayList<>()).add(text);
  }

  void load(String line) {
    loads.add(line);
  }

  void fail() {
    failed = true;
  }

  /** Returns true if a measurement failed. */
  public boolean failed() {
    return failed;
  }

  String version(BenchmarkedSystem system) {
    return versions.getOrDefault(system, "unknown, as it did not start");
  }

  List<String> settings(BenchmarkedSystem system) {
    return List.copyOf(settings.getOrDefault(system, List.of()));
  }

  /** Returns the state of the machine before each round. */
  List<String> loads() {
    return List.copyOf(loads);
  }
}
