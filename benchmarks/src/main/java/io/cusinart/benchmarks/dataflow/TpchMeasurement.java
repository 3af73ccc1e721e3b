package io.cusinart.benchmarks.dataflow;

import static io.cusinart.benchmarks.dataflow.DataflowSystem.DUCKDB;

import io.cusinart.benchmarks.harness.TpchFigures;
import io.cusinart.benchmarks.harness.TpchFolder;
import io.cusinart.benchmarks.harness.TpchQuery;
import io.cusinart.benchmarks.measure.ComparisonMethod;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.peers.PeersBuild;
import io.cusinart.process.JavaCommand;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs the queries of TPC-H on each system, in new JVMs. Immutable.
 *
 * @param home the project's directory
 * @param tables keeps a folder of CSV files and DuckDB's answers for each scale, for later runs
 * @param peers the systems that are timed beside Cusinart
 */
public record TpchMeasurement(
    Path home,
    Path tables,
    Set<DataflowSystem> peers,
    ComparisonMethod method,
    int heapMegabytes,
    Consumer<String> progress) {

  private static final String PEERS = "io.cusinart.benchmarks.peers.";

  /** The size of the tables, and the number of passes through the queries. */
  public record ScaleFactor(BigDecimal scale, int passes) {
    String name() {
      return scale.stripTrailingZeros().toPlainString();
    }
  }

  /** Measures each scale in this order. All use the same cluster of Cusinart. Blocks. */
  public List<TpchReport> run(List<ScaleFactor> scales) throws IOException, InterruptedException {
    for (ScaleFactor scale : scales) {
      generateIfMissing(scale);
    }
    var runs = new ArrayList<Map<DataflowSystem, List<TpchFigures>>>();
    scales.forEach(_ -> runs.add(new EnumMap<>(DataflowSystem.class)));
    for (List<DataflowSystem> members : method.groups(DataflowSystem.comparedBy(method, peers))) {
      try (var group = new DataflowGroup(home, method, members, progress)) {
        group.startClusters(heapMegabytes, "--service=files");
        for (int i = 0; i < scales.size(); i++) {
          runs.get(i).putAll(measure(group, scales.get(i)));
        }
      }
    }
    var reports = new ArrayList<TpchReport>();
    for (ScaleFactor scale : scales) {
      reports.add(
          new TpchReport(
              scale.scale(), bytesOf(scale), answersOf(scale), runs.get(reports.size())));
    }
    return reports;
  }

  private Path folderOf(ScaleFactor scale) {
    return tables.resolve(scale.name());
  }

  private long bytesOf(ScaleFactor scale) {
    var folder = new TpchFolder(folderOf(scale));
    return TpchFolder.TABLES.stream()
        .mapToLong(each -> folder.fileOf(each).toFile().length())
        .sum();
  }

  /** The folder gets its name last, so that a later run does not take it for complete. */
  private void generateIfMissing(ScaleFactor scale) throws IOException, InterruptedException {
    if (Files.isDirectory(folderOf(scale))) {
      return;
    }
    String classPath = classPathOf("duckdb");
    progress.accept("generating the tables in " + folderOf(scale));
    Path partial = tables.resolve(scale.name() + ".partial");
    var arguments = new ArrayList<>(List.of(partial.toString(), scale.name()));
    arguments.addAll(TpchFolder.TABLES);
    try (var drivers = new DataflowDrivers(new Launcher(home), progress)) {
      String generator = home.resolve("examples/TpchTables.java").toString();
      drivers.run(drivers.plain(generator, classPath).withArgs(arguments));
    }
    Files.move(partial, folderOf(scale));
  }

  private Map<DataflowSystem, List<TpchFigures>> measure(DataflowGroup group, ScaleFactor scale)
      throws IOException, InterruptedException {
    Map<DataflowSystem, List<TpchFigures>> runs =
        group.measure(
            (system, drivers) -> prepareDriver(system, drivers, scale),
            TpchFigures::parse,
            TpchReport::describe);
    List<TpchFigures> answers = runs.get(DUCKDB);
    if (answers != null) {
      Files.write(answersFileOf(scale), answers.stream().map(TpchFigures::toLine).toList());
    }
    return runs;
  }

  private JavaCommand prepareDriver(
      DataflowSystem system, DataflowDrivers drivers, ScaleFactor scale)
      throws IOException, InterruptedException {
    JavaCommand driver =
        switch (system) {
          case CUSINART, OTHER_BUILD, CONTROL -> drivers.submitted(CusinartTpch.class);
          case DUCKDB -> drivers.plain(PEERS + "DuckDbTpch", classPathOf("duckdb"));
          case SPARK_RDD -> drivers.spark(PEERS + "SparkRddTpch", classPathOf("spark"));
          case SPARK_DATAFRAME -> drivers.spark(PEERS + "SparkDataFrameTpch", classPathOf("spark"));
          case PLAIN -> throw new IllegalArgumentException("plain loops do not run TPC-H");
        };
    String place = system.isCusinart() ? copyTables(drivers, scale) : folderOf(scale).toString();
    return DataflowDrivers.plusArgs(driver, Stream.of(heapMegabytes, place, scale.passes()));
  }

  private String classPathOf(String peer) throws IOException, InterruptedException {
    return PeersBuild.classPathOf(home, peer, progress);
  }

  /** Copies the tables into the file store, and returns the prefix of their keys. */
  private String copyTables(DataflowDrivers drivers, ScaleFactor scale) {
    String prefix = scale.name() + "/";
    String target = "store:" + CusinartTpch.BUCKET + "/" + prefix;
    progress.accept("copying the tables to " + target);
    drivers.run(drivers.cusinart(List.of("files", "copy", folderOf(scale).toString(), target)));
    return prefix;
  }

  /** Returns DuckDB's latest runs at this scale, and makes one pass if there are none. */
  private List<TpchFigures> answersOf(ScaleFactor scale) throws IOException, InterruptedException {
    if (Files.notExists(answersFileOf(scale))) {
      try (var group = new DataflowGroup(home, method, List.of(DUCKDB), progress)) {
        var _ = measure(group, new ScaleFactor(scale.scale(), 1));
      }
    }
    return Files.readAllLines(answersFileOf(scale)).stream()
        .flatMap(line -> TpchFigures.parse(line).stream())
        .toList();
  }

  /** The name changes with the queries, so that the answers to earlier ones are not used. */
  private Path answersFileOf(ScaleFactor scale) {
    int queries = Stream.of(TpchQuery.values()).map(TpchQuery::sql).toList().hashCode();
    return tables.resolve(scale.name() + "-" + Integer.toHexString(queries) + ".answers");
  }
}
