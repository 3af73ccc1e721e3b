package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.measure.ComparisonMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The processes of a comparison with other systems. Immutable.
 *
 * @param members of each system, in addition to the driver
 * @param tuning JVM options of all processes, such as the heap and the collector
 */
public record PeersSetup(ComparisonMethod method, int members, List<String> tuning) {

  /** Makes a defensive copy of the list. */
  public PeersSetup {
    tuning = List.copyOf(tuning);
  }

  /** Returns three members with equal heaps and collectors. */
  public static PeersSetup standard(ComparisonMethod method) {
    return new PeersSetup(method, PeersPlan.MEMBERS, BenchmarkedSystem.MEMORY_ARGS);
  }

  /** Returns three members without options for their heaps and collectors. */
  public static PeersSetup untuned(ComparisonMethod method) {
    return new PeersSetup(method, PeersPlan.MEMBERS, List.of());
  }

  /**
   * Returns the selected systems, followed by the other build and the control if they take part.
   */
  public List<BenchmarkedSystem> columns(List<BenchmarkedSystem> selected) {
    var systems = new ArrayList<>(selected);
    if (method.otherBuild().isPresent()) {
      systems.add(BenchmarkedSystem.OTHER_BUILD);
    }
    if (selected.contains(BenchmarkedSystem.CUSINART) && method.hasControl(selected.size() > 1)) {
      systems.add(BenchmarkedSystem.CONTROL);
    }
    return systems;
  }

  /** Returns the options that the JVMs of all systems have. */
  List<String> jvmArgs() {
    return Stream.concat(tuning.stream(), BenchmarkedSystem.JVM_ARGS.stream()).toList();
  }
}
