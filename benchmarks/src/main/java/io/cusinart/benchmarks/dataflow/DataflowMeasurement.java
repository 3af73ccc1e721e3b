package io.cusinart.benchmarks.dataflow;

import static io.cusinart.benchmarks.harness.DataflowWorkload.KMEANS;
import static io.cusinart.benchmarks.harness.DataflowWorkload.LARGE;
import static io.cusinart.benchmarks.harness.DataflowWorkload.SMALL;

import io.cusinart.benchmarks.harness.DataflowFigures;
import io.cusinart.benchmarks.harness.DataflowWorkload;
import io.cusinart.benchmarks.harness.PlainDataflow;
import io.cusinart.benchmarks.measure.ComparisonMethod;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.peers.PeersBuild;
import io.cusinart.process.JavaCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the workloads with generated input on each system, in new JVMs. Immutable.
 *
 * @param home the project's directory
 * @param percent the size of the inputs
 * @param laterRuns the number of runs of a workload after its first
 */
public record DataflowMeasurement(
    Path home,
    List<DataflowWorkload> workloads,
    int heapMegabytes,
    int percent,
    int laterRuns,
    Consumer<String> progress) {

  static final int SMALL_HEAP_MEGABYTES = 256;

  /** Runs the plain loops, Cusinart and optionally Spark. Blocks. */
  public DataflowReport run(boolean withSpark, ComparisonMethod method)
      throws IOException, InterruptedException {
    Map<Boolean, List<DataflowWorkload>> bySmallHeap =
        workloads.stream()
            .collect(
                Collectors.groupingBy(
                    each -> each == SMALL || each == LARGE, TreeMap::new, Collectors.toList()));
    var runs = new EnumMap<DataflowSystem, List<DataflowFigures>>(DataflowSystem.class);
    for (var part : bySmallHeap.entrySet()) {
      boolean smallHeap = part.getKey();
      Set<DataflowSystem> peers =
          withSpark && !smallHeap ? Set.of(DataflowSystem.SPARK_RDD) : Set.of();
      var systems = new ArrayList<>(DataflowSystem.comparedBy(method, peers));
      systems.addFirst(DataflowSystem.PLAIN);
      for (List<DataflowSystem> members : method.groups(systems)) {
        try (var group = new DataflowGroup(home, method, members, progress)) {
          group.startClusters(smallHeap ? SMALL_HEAP_MEGABYTES : heapMegabytes);
          group
              .measure(
                  (system, drivers) -> driverOf(system, drivers, part.getValue()),
                  DataflowFigures::parse,
                  DataflowReport::describe)
              .forEach((system, figures) ->
                  runs.computeIfAbsent(system, _ -> new ArrayList<>()).addAll(figures));
        }
      }
    }
    return new DataflowReport(percent, runs);
  }

  private JavaCommand driverOf(
      DataflowSystem system, DataflowDrivers drivers, List<DataflowWorkload> selected)
      throws IOException, InterruptedException {
    JavaCommand driver =
        switch (system) {
          case CUSINART, OTHER_BUILD, CONTROL -> drivers.submitted(CusinartDataflow.class);
          case PLAIN ->
              drivers.plain(PlainDataflow.class.getName(), Launcher.libraryOf(PlainDataflow.class));
          case SPARK_RDD ->
              drivers.spark(
                  "io.cusinart.benchmarks.peers.SparkDataflow",
                  PeersBuild.classPathOf(home, "spark", progress));
          case DUCKDB, SPARK_DATAFRAME ->
              throw new IllegalArgumentException(system.title() + " runs only TPC-H");
        };
    Stream<DataflowWorkload> runs =
        selected.stream()
            .flatMap(each -> Collections.nCopies(countRuns(system, each), each).stream());
    return DataflowDrivers.plusArgs(driver, Stream.concat(Stream.of(heapMegabytes, percent), runs));
  }

  /** The plain loops run k-means repeatedly, and the others once for their answers. */
  private int countRuns(DataflowSystem system, DataflowWorkload workload) {
    boolean once = system == DataflowSystem.PLAIN ? workload != KMEANS : workload == LARGE;
    return once ? 1 : 1 + laterRuns;
  }
}
