package io.cusinart.benchmarks;

import io.cusinart.benchmarks.dataflow.DataflowMeasurement;
import io.cusinart.benchmarks.dataflow.DataflowReport;
import io.cusinart.benchmarks.dataflow.DataflowSystem;
import io.cusinart.benchmarks.dataflow.TpchMeasurement;
import io.cusinart.benchmarks.dataflow.TpchMeasurement.ScaleFactor;
import io.cusinart.benchmarks.dataflow.TpchReport;
import io.cusinart.benchmarks.harness.DataflowWorkload;
import io.cusinart.benchmarks.measure.ComparisonMethod;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench dataflow}: compares datasets with Apache Spark, DuckDB and plain loops. */
@Command(
    name = "dataflow",
    mixinStandardHelpOptions = true,
    description =
        "Measures k-means, reduce by key, a join and five queries of TPC-H as datasets, and with Apache Spark and DuckDB.")
final class DataflowBenchCommand implements Callable<Integer> {

  private static final List<String> WORKLOADS =
      List.of("kmeans", "totals", "join", "small-heaps", "tpch");
  private static final List<String> PEERS = List.of("duckdb", "spark-rdd", "spark-dataframe");
  private static final BigDecimal FULL_SCALE = new BigDecimal("0.5");
  private static final BigDecimal MIN_SCALE = new BigDecimal("0.005");
  private static final BigDecimal MAX_SCALE = BigDecimal.valueOf(100);

  /** Spark refuses a smaller heap than 450 MiB, and does not count a survivor space. */
  private static final int MIN_SPARK_HEAP = 512;

  @Option(
      names = "--workloads",
      split = ",",
      paramLabel = "NAME",
      description = "Of kmeans, totals, join, small-heaps and tpch. Default: all.")
  private @Nullable List<String> workloads;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "NAME",
      description = "Of duckdb, spark-rdd and spark-dataframe. Default: all.")
  private @Nullable List<String> peers;

  @Option(names = "--alone", description = "Times no peer. The answers are still checked.")
  private boolean alone;

  @Option(
      names = "--heap",
      paramLabel = "MIB",
      description = "The heap of each worker, except in small-heaps. Default: ${DEFAULT-VALUE}.")
  private int heap = 1_536;

  @Option(
      names = "--size",
      paramLabel = "PERCENT",
      description = "Size of the inputs. Default: ${DEFAULT-VALUE}.")
  private int percent = 100;

  @Option(
      names = "--rounds",
      description = "Runs after the first of each workload but tpch. Default: ${DEFAULT-VALUE}.")
  private int rounds = 3;

  @Option(
      names = "--scale",
      split = ",",
      paramLabel = "FACTOR",
      description = "The scales of tpch; 1 is about 1 GB. Default: 0.5 at a --size of 100.")
  private @Nullable List<BigDecimal> scales;

  @Option(
      names = "--passes",
      split = ",",
      paramLabel = "N",
      description = "Runs of each query of tpch: one number, or one for each scale. Default: 3.")
  private @Nullable List<Integer> passes;

  @Option(
      names = "--tables",
      paramLabel = "DIR",
      description =
          "Keeps the files of tpch and DuckDB's answers for later runs. Default: benchmarks/target/tpch.")
  private Path tables = ResultsFile.home().resolve("benchmarks/target/tpch");

  @Mixin private final ComparisonOptions comparison = new ComparisonOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Arguments.checkRange("--size", percent, 1, 200);
    Arguments.checkRange("--rounds", rounds, 1, 20);
    Arguments.checkRange("--heap", heap, 128, 65_536);
    List<String> names = select("--workloads", workloads, WORKLOADS);
    Set<DataflowSystem> systems = selectPeers();
    List<ScaleFactor> factors = scaleFactors();
    ComparisonMethod method = comparison.method();
    Path home = ResultsFile.home();
    Consumer<String> progress = spec.commandLine().getErr()::println;
    Machine.lines().forEach(each -> spec.commandLine().getOut().println("* " + each));
    spec.commandLine().getOut().println("* " + method.description());
    var wrong = new ArrayList<String>();
    List<DataflowWorkload> generated =
        names.stream().flatMap(DataflowBenchCommand::generatedOf).toList();
    if (!generated.isEmpty()) {
      DataflowReport report =
          new DataflowMeasurement(home, generated, heap, percent, rounds, progress)
              .run(systems.contains(DataflowSystem.SPARK_RDD), method);
      print(report.lines());
      wrong.addAll(report.wrongAnswers());
    }
    if (names.contains("tpch")) {
      List<TpchReport> reports =
          new TpchMeasurement(home, tables.toAbsolutePath(), systems, method, heap, progress)
              .run(factors);
      for (TpchReport report : reports) {
        print(report.lines());
        wrong.addAll(report.wrongAnswers());
      }
      reports.stream()
          .skip(1)
          .forEach(each -> print(List.of(each.growthSince(reports.getFirst()))));
    }
    return wrong.isEmpty() ? 0 : 1;
  }

  private void print(List<String> lines) {
    PrintWriter out = spec.commandLine().getOut();
    out.println();
    lines.forEach(out::println);
  }

  /** Returns the given names in the order of all names. */
  private static List<String> select(
      String option, @Nullable List<String> given, List<String> all) {
    if (given != null && !all.containsAll(given)) {
      throw new IllegalArgumentException(
          "%s must be of %s but is %s".formatted(option, String.join(", ", all), given));
    }
    return given == null ? all : all.stream().filter(given::contains).toList();
  }

  private static Stream<DataflowWorkload> generatedOf(String name) {
    return switch (name) {
      case "kmeans" -> Stream.of(DataflowWorkload.KMEANS);
      case "totals" -> Stream.of(DataflowWorkload.TOTALS);
      case "join" -> Stream.of(DataflowWorkload.JOIN);
      case "small-heaps" -> Stream.of(DataflowWorkload.SMALL, DataflowWorkload.LARGE);
      default -> Stream.of();
    };
  }

  private Set<DataflowSystem> selectPeers() {
    List<String> names = select("--peers", peers, PEERS);
    Set<DataflowSystem> systems = EnumSet.allOf(DataflowSystem.class);
    systems.removeIf(each -> alone || !names.contains(each.word()));
    if (heap < MIN_SPARK_HEAP && systems.stream().anyMatch(each -> each != DataflowSystem.DUCKDB)) {
      throw new IllegalArgumentException(
          "--heap must be %s or more for Spark but is %s; give --alone or --peers duckdb"
              .formatted(MIN_SPARK_HEAP, heap));
    }
    return systems;
  }

  private List<ScaleFactor> scaleFactors() {
    List<BigDecimal> all =
        scales != null ? scales : List.of(FULL_SCALE.multiply(BigDecimal.valueOf(percent, 2)));
    List<Integer> counts = passes != null ? passes : List.of(3);
    if (counts.size() != 1 && counts.size() != all.size()) {
      throw new IllegalArgumentException(
          "--passes must be one number, or one for each scale, but is " + counts);
    }
    var factors = new ArrayList<ScaleFactor>();
    for (BigDecimal scale : all) {
      if (scale.compareTo(MIN_SCALE) < 0 || scale.compareTo(MAX_SCALE) > 0) {
        throw new IllegalArgumentException(
            "--scale must be %s to %s but is %s".formatted(MIN_SCALE, MAX_SCALE, scale));
      }
      int count = counts.get(factors.size() % counts.size());
      Arguments.checkRange("--passes", count, 1, 20);
      factors.add(new ScaleFactor(scale.stripTrailingZeros(), count));
    }
    return factors;
  }
}
