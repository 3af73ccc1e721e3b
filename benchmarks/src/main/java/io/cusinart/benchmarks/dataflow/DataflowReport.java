package io.cusinart.benchmarks.dataflow;

import static io.cusinart.benchmarks.dataflow.DataflowSystem.CUSINART;
import static io.cusinart.benchmarks.dataflow.DataflowSystem.PLAIN;
import static io.cusinart.benchmarks.harness.DataflowWorkload.JOIN;
import static io.cusinart.benchmarks.harness.DataflowWorkload.KMEANS;
import static io.cusinart.benchmarks.harness.DataflowWorkload.LARGE;
import static io.cusinart.benchmarks.harness.DataflowWorkload.SMALL;
import static io.cusinart.benchmarks.harness.DataflowWorkload.TOTALS;

import io.cusinart.benchmarks.harness.DataflowFigures;
import io.cusinart.benchmarks.harness.DataflowWorkload;
import io.cusinart.benchmarks.measure.Medians;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The results of the workloads of {@code bench dataflow} that generate their input. Immutable.
 *
 * @param percent the size of the inputs
 * @param bySystem the runs of Cusinart, of the plain loops, and of the other measured systems
 */
public record DataflowReport(int percent, Map<DataflowSystem, List<DataflowFigures>> bySystem) {

  static String describe(DataflowSystem system, DataflowFigures run) {
    return format(
        "%s, %s: %.1f s, %.1f s of CPU time",
        system.title(), run.workload().title(), run.seconds(), run.cpuSeconds());
  }

  /** Returns a line for each run whose answer is not that of the plain loop. */
  public List<String> wrongAnswers() {
    return Stream.of(DataflowSystem.values())
        .flatMap(system -> wrongAnswers(system.title(), figuresOf(system)))
        .toList();
  }

  private Stream<String> wrongAnswers(String system, List<DataflowFigures> runs) {
    return runs.stream()
        .filter(run -> !run.answer().equals(first(figuresOf(PLAIN), run.workload()).answer()))
        .map(run ->
            format(
                "! %s, %s: the answer is %s instead of %s",
                system,
                run.workload().title(),
                run.answer(),
                first(figuresOf(PLAIN), run.workload()).answer()));
  }

  /** Returns the tables in Markdown. */
  public List<String> lines() {
    var lines = new ArrayList<String>();
    List<DataflowWorkload> compared = Stream.of(KMEANS, TOTALS, JOIN).filter(this::hasRun).toList();
    if (!compared.isEmpty()) {
      lines.addAll(comparison(DataflowSystem.SPARK_RDD, compared));
    }
    for (DataflowSystem copy : List.of(DataflowSystem.OTHER_BUILD, DataflowSystem.CONTROL)) {
      if (bySystem.containsKey(copy)) {
        lines.addAll(
            comparison(
                copy, figuresOf(copy).stream().map(DataflowFigures::workload).distinct().toList()));
      }
    }
    lines.addAll(List.of("| Cusinart | figure |", "|---|---:|"));
    lines.addAll(hasRun(KMEANS) ? kMeansRows() : List.of());
    Stream.of(KMEANS, TOTALS, JOIN, LARGE)
        .filter(this::hasRun)
        .map(this::trafficRow)
        .forEach(lines::add);
    lines.addAll(hasRun(LARGE) ? scalingRows() : List.of());
    lines.add("");
    lines.addAll(
        wrongAnswers().isEmpty()
            ? List.of("All answers agree with those of the plain loops.")
            : wrongAnswers());
    return lines;
  }

  private List<String> comparison(DataflowSystem other, List<DataflowWorkload> workloads) {
    var lines = new ArrayList<String>();
    lines.add("| elapsed time | Cusinart | " + other.title() + " | ratio |");
    lines.add("|---|---:|---:|---:|");
    for (DataflowWorkload each : workloads) {
      lines.add(compare(other, each, "first run", runs -> first(runs, each).seconds()));
      if (each != LARGE) {
        lines.add(
            compare(
                other, each, "later runs", runs -> later(runs, each, DataflowFigures::seconds)));
      }
    }
    lines.add("");
    return lines;
  }

  private List<DataflowFigures> figuresOf(DataflowSystem system) {
    return bySystem.getOrDefault(system, List.of());
  }

  private boolean hasRun(DataflowWorkload workload) {
    return !runsOf(figuresOf(CUSINART), workload).isEmpty();
  }

  private String compare(
      DataflowSystem other,
      DataflowWorkload workload,
      String run,
      ToDoubleFunction<List<DataflowFigures>> seconds) {
    double ours = seconds.applyAsDouble(figuresOf(CUSINART));
    String start = format("| %s, %s, %s | %.1f s |", workload.title(), sizeOf(workload), run, ours);
    if (figuresOf(other).isEmpty()) {
      return start + " – | – |";
    }
    double theirs = seconds.applyAsDouble(figuresOf(other));
    return start + format(" %.1f s | %.2f |", theirs, ours / theirs);
  }

  private List<String> kMeansRows() {
    double ours = later(figuresOf(CUSINART), KMEANS, DataflowFigures::cpuSeconds);
    double loop = later(figuresOf(PLAIN), KMEANS, DataflowFigures::cpuSeconds);
    int moved =
        runsOf(figuresOf(CUSINART), KMEANS).stream()
            .mapToInt(DataflowFigures::moved)
            .max()
            .orElseThrow();
    return List.of(
        format(
            "| CPU time of later runs of k-means, %.1f s, relative to a plain loop's %.1f s | %.2f |",
            ours, loop, ours / loop),
        format("| cached partitions moved after the first round, worst run | %d |", moved));
  }

  private String trafficRow(DataflowWorkload workload) {
    long bytes =
        runsOf(figuresOf(CUSINART), workload).stream()
            .mapToLong(DataflowFigures::clientBytes)
            .max()
            .orElseThrow();
    double share = 100.0 * bytes / workload.bytes(percent);
    String start =
        format(
            "| the client's traffic in %% of the input, %s of %s, worst run |",
            (workload == LARGE ? SMALL : workload).title(), sizeOf(workload));
    return start + (bytes < 0 ? " needs the program ss |" : format(" %.2f |", share));
  }

  private List<String> scalingRows() {
    double small = later(figuresOf(CUSINART), SMALL, DataflowFigures::seconds);
    double large = first(figuresOf(CUSINART), LARGE).seconds();
    return List.of(
        format(
            "| %s of %d MiB, %s, first run / later runs | %.1f s / %.1f s |",
            SMALL.title(),
            DataflowMeasurement.SMALL_HEAP_MEGABYTES,
            sizeOf(SMALL),
            first(figuresOf(CUSINART), SMALL).seconds(),
            small),
        format("| the same with %s | %.1f s |", sizeOf(LARGE), large),
        format("| the same, relative to the later runs | %.1f |", large / small));
  }

  private String sizeOf(DataflowWorkload workload) {
    return format("%,.0f MB", workload.bytes(percent) / 1e6);
  }

  private static List<DataflowFigures> runsOf(
      List<DataflowFigures> runs, DataflowWorkload workload) {
    return runs.stream().filter(each -> each.workload() == workload).toList();
  }

  private static DataflowFigures first(List<DataflowFigures> runs, DataflowWorkload workload) {
    return runsOf(runs, workload).getFirst();
  }

  /** Returns the median of the runs after the first. */
  private static double later(
      List<DataflowFigures> runs,
      DataflowWorkload workload,
      ToDoubleFunction<DataflowFigures> figure) {
    return Medians.of(runsOf(runs, workload).stream().skip(1).map(figure::applyAsDouble).toList())
        .orElseThrow();
  }

  @SuppressWarnings("AnnotateFormatMethod") // The module does not have Error Prone's annotations.
  static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
